package io.raftlessons.cluster.services.monitor;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.raftlessons.cluster.services.machine.ServiceMachine;
import io.raftlessons.cluster.text.DurationText;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How much of its limit the state of finished workflows uses. Immutable.
 *
 * @param bytesByService the part of each workflow service that has any
 * @param retentions the retention of each of these services
 * @param limitBytes the total size from which clients can start no workflow
 * @param starters the handlers that have started workflows beyond that limit
 */
public record WorkflowReport(
    Map<String, Long> bytesByService,
    Map<String, Duration> retentions,
    long limitBytes,
    List<String> starters) {
  public static final WorkflowReport EMPTY = new WorkflowReport(Map.of(), Map.of(), 0, List.of());

  /**
   * Adds up all partitions. The cost does not depend on the number of workflows.
   *
   * @param heapRatio how full the heap for finished workflows is. It may be used up before the
   *     limit of the machines
   */
  static WorkflowReport of(List<ServiceMachine> machines, double heapRatio) {
    Map<String, Long> sums = new TreeMap<>();
    Map<String, Duration> retentions = new TreeMap<>();
    for (ServiceMachine machine : machines) {
      machine
          .finishedBytesByService()
          .forEach(
              (service, bytes) -> {
                sums.merge(service, bytes, Long::sum);
                retentions.put(
                    service, Duration.ofMillis(machine.workflowRetentionMillis(service)));
              });
    }
    long limit = machines.stream().mapToLong(ServiceMachine::finishedLimit).max().orElseThrow();
    long used = sums.values().stream().mapToLong(Long::longValue).sum();
    if (used > 0 && used < heapRatio * limit) {
      limit = (long) (used / heapRatio);
    }
    return new WorkflowReport(
        ImmutableMap.copyOf(sums),
        ImmutableMap.copyOf(retentions),
        limit,
        machines.get(0).workflowStarters());
  }

  /** Returns how full the room is. From 1 on, new workflows of clients are refused. */
  public double ratio() {
    long used = bytesByService.values().stream().mapToLong(Long::longValue).sum();
    return limitBytes == 0 ? 0 : (double) used / limitBytes;
  }

  /** Returns the text for {@code GET /health}, in the manner of {@link StateReport#problem}. */
  Optional<String> problem() {
    long percent = (long) (20 * ratio()) * 5;
    if (percent < StateReport.WARNING_PERCENT) {
      return Optional.empty();
    }
    Map<String, Long> holders = new TreeMap<>();
    retentions.forEach(
        (service, retention) ->
            holders.put(
                service + " (retention " + DurationText.format(retention) + ")",
                bytesByService.getOrDefault(service, 0L)));
    return Optional.of(
        String.format(
            Locale.ROOT,
            "the room for the state of finished workflows is at least %d %% full. At its limit of %d MiB, new workflows get status 429 until earlier ones expire.%s The most room is held by %s. Let later runs clear large values before they end, or give them a shorter 'workflowRetention' in the SDK. To get room at once, delete state that you no longer need with 'cluster services state SERVICE KEY --clear', or restart all nodes, one at a time, with a larger 'heap'. If the heap has a size or the machine is small, less other data also leaves more room",
            percent,
            limitBytes >> 20,
            describeStarters(),
            LargestHolders.names(holders)));
  }

  private String describeStarters() {
    return starters.isEmpty()
        ? ""
        : " From 110 % on, so do new calls of "
            + LargestHolders.names(Maps.toMap(starters, handler -> 1L))
            + ", which have started workflows beyond the limit.";
  }
}
