package io.raftlessons.cluster.services.monitor;

import com.google.common.collect.ImmutableMap;
import io.raftlessons.cluster.capacity.WorkflowRoom;
import io.raftlessons.cluster.services.machine.ServiceMachine;
import io.raftlessons.cluster.text.DurationText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How much of its room the state of all workflows uses. Immutable.
 *
 * @param finished the heap of the finished workflows of each service that has any, in bytes
 * @param unfinished the same for the other workflows
 * @param retentions the retention of each service in {@code finished}
 * @param roomBytes the size of the room; at least 1
 */
public record WorkflowReport(
    Map<String, Long> finished,
    Map<String, Long> unfinished,
    Map<String, Duration> retentions,
    long roomBytes) {
  public static final WorkflowReport EMPTY = new WorkflowReport(Map.of(), Map.of(), Map.of(), 1);

  /** Adds up all partitions. The cost does not depend on the number of workflows. */
  static WorkflowReport of(List<ServiceMachine> machines, long roomBytes) {
    Map<String, Long> finished = new TreeMap<>();
    Map<String, Long> unfinished = new TreeMap<>();
    Map<String, Duration> retentions = new TreeMap<>();
    for (ServiceMachine machine : machines) {
      machine
          .unfinishedBytesByService()
          .forEach((service, bytes) -> unfinished.merge(service, bytes, Long::sum));
      machine
          .finishedBytesByService()
          .forEach(
              (service, bytes) -> {
                finished.merge(service, bytes, Long::sum);
                retentions.put(
                    service, Duration.ofMillis(machine.workflowRetentionMillis(service)));
              });
    }
    return new WorkflowReport(
        ImmutableMap.copyOf(finished),
        ImmutableMap.copyOf(unfinished),
        ImmutableMap.copyOf(retentions),
        roomBytes);
  }

  /** Returns how full the room is. At 1, workflows that add state wait. */
  public double ratio() {
    return (double) (sum(finished) + sum(unfinished)) / roomBytes;
  }

  /** Returns how full the finished workflows' part of the room is. From 1 on, none starts. */
  public double finishedRatio() {
    return sum(finished) / (WorkflowRoom.FINISHED_SHARE * roomBytes);
  }

  private static long sum(Map<String, Long> bytesByService) {
    return bytesByService.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Returns the text for {@code GET /health}, in the manner of {@link StateReport#problem}. */
  Optional<String> problem() {
    if (100 * Math.max(ratio(), finishedRatio()) < StateReport.WARNING_PERCENT) {
      return Optional.empty();
    }
    return Optional.of(
        String.format(
            Locale.ROOT,
            "the room for workflows is at least %d %% full. It has %d MiB, of which finished workflows fill at least %d %%. While they fill 80 %%, no workflow starts, and at 100 %% a workflow that adds state waits. %s. Or restart all nodes, one at a time, with a larger 'heap'",
            percent(sum(finished) + sum(unfinished)),
            roomBytes >> 20,
            percent(sum(finished)),
            describeHolders()));
  }

  private long percent(long bytes) {
    return 20 * bytes / roomBytes * 5;
  }

  /** Returns sentences that name the largest services and the commands that free their room. */
  String describeHolders() {
    List<String> sentences = new ArrayList<>();
    if (LargestHolders.isNamedBeside(sum(finished), sum(unfinished))) {
      Map<String, Long> holders = new TreeMap<>();
      retentions.forEach(
          (service, retention) ->
              holders.put(
                  service + " (retention " + DurationText.format(retention) + ")",
                  finished.getOrDefault(service, 0L)));
      sentences.add(
          "The finished workflows are mostly those of %s. Let later runs clear large values before they end, or give them a shorter 'workflowRetention' in the SDK. If you no longer need their state, delete it with 'cluster services state SERVICE --clear-finished'"
              .formatted(LargestHolders.names(holders)));
    }
    if (LargestHolders.isNamedBeside(sum(unfinished), sum(finished))) {
      sentences.add(
          "The unfinished workflows are mostly those of %s; 'cluster services state SERVICE' lists their sizes. If they cannot finish, end some with 'cluster invocations SERVICE/KEY --kill', or all with 'cluster invocations SERVICE --kill', and then run 'cluster services state SERVICE --clear-finished'. A workflow that has promises but has not started has no call to kill; delete its promises with 'cluster services state SERVICE KEY --clear'"
              .formatted(LargestHolders.names(unfinished)));
    }
    return String.join(". ", sentences);
  }
}
