package io.raftlessons.cluster.operator;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftlessons.cluster.operator.wire.Member;
import io.raftlessons.cluster.operator.wire.OperatorGrpc;
import io.raftlessons.cluster.operator.wire.Question;
import io.raftlessons.cluster.partition.PartitionStatus;
import io.raftlessons.membership.Change;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks before a removal that the remaining members have the records of all partitions. A new or
 * restarted node votes before it has fetched older records, and cannot ask a removed node for them.
 *
 * @param cluster the cluster's fingerprint
 */
public record RecordCheck(long cluster, NodeCalls calls) {
  /** Time between two rounds of questions. */
  private static final long PAUSE_MILLIS = 100;

  /**
   * Waits until, for each partition, a remaining member has applied the committed records.
   *
   * @throws OperatorException if that takes longer than the timeout
   */
  public void await(
      String leaving, List<Member> members, List<PartitionStatus> partitions, Duration timeout)
      throws InterruptedException {
    long start = System.nanoTime();
    Map<Integer, Long> missing = new TreeMap<>();
    for (PartitionStatus partition : partitions) {
      partition
          .last()
          .map(last -> Math.max(last.firstLsn() - 1, partition.committedLsn()))
          .ifPresent(lsn -> missing.put(partition.id(), lsn));
    }
    // A frozen member comes last, so that it rarely delays the check.
    List<Member> others =
        members.stream()
            .filter(member -> !member.getId().equals(leaving))
            .sorted(Comparator.comparingLong(Member::getLastContactMillis))
            .toList();
    Set<String> failures = new TreeSet<>();
    do {
      failures.clear();
      for (Member member : others) {
        try {
          Map<Integer, Long> applied = applied(member, timeout.dividedBy(members.size()));
          missing.entrySet().removeIf(e -> applied.getOrDefault(e.getKey(), 0L) >= e.getValue());
        } catch (StatusRuntimeException e) {
          if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
            return; // Versions up to 0.9 cannot tell, and removals must work during an upgrade.
          }
          failures.add(member.getId() + " does not answer. ");
        }
        if (missing.isEmpty()) {
          return;
        }
      }
      Thread.sleep(PAUSE_MILLIS);
    } while (System.nanoTime() - start < timeout.toNanos());
    throw OperatorException.wouldStopCluster(
        new Change.RemoveServer(leaving),
        "no other node has all records of the partitions %s. %sKeep %s running until 'cluster partitions' shows that another node has caught up"
            .formatted(missing.keySet(), String.join("", failures), leaving));
  }

  private Map<Integer, Long> applied(Member member, Duration limit) {
    Question question = Question.newBuilder().setCluster(cluster).build();
    return calls
        .call(member.getAddress(), OperatorGrpc.getAppliedMethod(), question, limit)
        .next()
        .getByPartitionMap();
  }
}
