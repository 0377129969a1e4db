package io.raftlessons.cluster.operator;

import com.google.common.collect.Maps;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the members which records they have applied.
 *
 * <p>Checks before a removal that the remaining voters have the records of all partitions. A new or
 * restarted node votes before it has fetched older records, and cannot ask a removed node for them.
 * The records of a nonvoter do not count, because no node fetches records from a nonvoter.
 *
 * @param cluster the cluster's fingerprint
 */
public record RecordCheck(long cluster, NodeCalls calls) {
  /** Time between two rounds of questions. */
  private static final long PAUSE_MILLIS = 100;

  /** The time in which a healthy member learns of a commit, applies it, and publishes that. */
  private static final Duration USUAL_DELAY = Duration.ofMillis(500);

  /** How long a frozen member may delay the list of members. */
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);

  private static final ThreadFactory THREADS =
      new ThreadFactoryBuilder().setDaemon(true).setNameFormat("record-check").build();

  private static final Logger log = LoggerFactory.getLogger(RecordCheck.class);

  /**
   * Waits until, for each partition, a remaining voter has applied the committed records.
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
            .filter(member -> member.getVoter() && !member.getId().equals(leaving))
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
        "no other voter has all records of the partitions %s. %sKeep %s running until 'cluster partitions' shows that another voter has caught up"
            .formatted(missing.keySet(), String.join("", failures), leaving));
  }

  /**
   * Returns how many records each member lacks that another one has applied. Leaves out the members
   * that do not answer, or are starting.
   */
  public Map<String, Long> lags(List<Member> members) throws InterruptedException {
    Map<String, Map<Integer, Long>> first = askAll(members);
    RecordLags lags = new RecordLags(first);
    lags.await(
        first.keySet(),
        names -> askAll(members.stream().filter(one -> names.contains(one.getId())).toList()),
        USUAL_DELAY);
    return Maps.toMap(first.keySet(), lags::total);
  }

  /** Asks all members at the same time, so that their answers can be compared. */
  private Map<String, Map<Integer, Long>> askAll(List<Member> members) {
    Map<String, CompletableFuture<Map<Integer, Long>>> questions = new TreeMap<>();
    for (Member member : members) {
      questions.put(
          member.getId(),
          CompletableFuture.supplyAsync(
              () -> appliedOrNothing(member), task -> THREADS.newThread(task).start()));
    }
    Map<String, Map<Integer, Long>> answers =
        new TreeMap<>(Maps.transformValues(questions, CompletableFuture::join));
    answers.values().removeIf(Map::isEmpty);
    return answers;
  }

  private Map<Integer, Long> appliedOrNothing(Member member) {
    try {
      return applied(member, ANSWER_LIMIT);
    } catch (StatusRuntimeException e) {
      log.debug("{} has not said which records it has applied", member.getId(), e);
      return Map.of();
    }
  }

  private Map<Integer, Long> applied(Member member, Duration limit) {
    Question question = Question.newBuilder().setCluster(cluster).build();
    return calls
        .call(member.getAddress(), OperatorGrpc.getAppliedMethod(), question, limit)
        .next()
        .getByPartitionMap();
  }
}
