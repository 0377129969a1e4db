package io.raftlessons.cluster.services.monitor;

import com.google.common.collect.ImmutableMap;
import io.raftlessons.cluster.services.machine.ServiceMachine;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How much of its limit the state of all objects and workflows uses. Immutable.
 *
 * @param bytesByService the size of the state of the objects of each service that has any
 * @param limitBytes the total size from which calls that add state wait
 * @param workflows the workflows, which have a room of their own
 */
public record StateReport(
    Map<String, Long> bytesByService, long limitBytes, WorkflowReport workflows) {
  public static final StateReport EMPTY = new StateReport(Map.of(), 0, WorkflowReport.EMPTY);

  static final int WARNING_PERCENT = 80;

  private static final String WORKFLOWS = "the state of workflows";

  /**
   * Adds up the state of all partitions. The cost does not depend on the number of objects.
   *
   * @param workflowRoom the heap for the state of all workflows, in bytes
   */
  static StateReport of(List<ServiceMachine> machines, long workflowRoom) {
    Map<String, Long> sums = new TreeMap<>();
    for (ServiceMachine machine : machines) {
      machine
          .stateBytesByService()
          .forEach((service, bytes) -> sums.merge(service, bytes, Long::sum));
    }
    // A partition learns of a larger heap only with the next command of its leader.
    long limit = machines.stream().mapToLong(ServiceMachine::stateLimit).max().orElseThrow();
    return new StateReport(
        ImmutableMap.copyOf(sums), limit, WorkflowReport.of(machines, workflowRoom));
  }

  public long usedBytes() {
    return bytesByService.values().stream().mapToLong(Long::longValue).sum();
  }

  /**
   * Returns the text for {@code GET /health}; empty below 80 %. The percentage is a multiple of 5,
   * because the page lists each new text as an event.
   */
  Optional<String> problem() {
    long percent = limitBytes == 0 ? 0 : 20 * usedBytes() / limitBytes * 5;
    if (percent < WARNING_PERCENT) {
      return Optional.empty();
    }
    return Optional.of(
        String.format(
            Locale.ROOT,
            "the state of all objects is at least %d %% full. At its limit of %d MiB, all calls that add state to an object wait. The most state is held by %s. 'cluster services state SERVICE' lists the keys. Delete state that you no longer need with 'cluster services state SERVICE KEY --clear', or that of all keys with 'cluster services state SERVICE --clear' while no call uses that state. Or restart all nodes, one at a time, with a larger 'heap': each GiB that you set holds about 185 MiB",
            percent,
            limitBytes >> 20,
            LargestHolders.names(bytesByService)));
  }

  /**
   * Returns the names of the largest holders of the room for data, and the remedy for workflows.
   *
   * @param builtInBytes the data of the built-in services
   * @param callBytes the journals and outputs that share the room with the data
   * @param workflowBytes the state of workflows that shares the room with the data
   */
  public String dataHolders(long builtInBytes, long callBytes, long workflowBytes) {
    Map<String, Long> all = new TreeMap<>(bytesByService);
    all.put(WORKFLOWS, workflowBytes);
    all.put("the built-in services", builtInBytes);
    all.put("the journals and outputs of calls", callBytes);
    String names = LargestHolders.names(all);
    return names.contains(WORKFLOWS) ? names + ". " + workflows.describeHolders() : names;
  }
}
