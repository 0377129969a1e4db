package io.raftlessons.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.config.Reads;
import io.raftlessons.replication.history.Budget;
import io.raftlessons.replication.history.KeyValueModel;
import io.raftlessons.replication.history.Linearizability;
import io.raftlessons.replication.history.Operation;
import io.raftlessons.replication.history.Operation.Kind;
import io.raftlessons.replication.history.Operation.Status;
import io.raftlessons.replication.history.Verdict;
import io.raftlessons.replication.sim.HistoryCheck;
import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.SeededRuns;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * Simulates clients of nodes that answer reads by lease, as followers, or from stale state, with
 * random faults.
 */
@Tag("slow")
@Tag("simulation")
@Tag(SeededRuns.TAG)
class ReadsSimulationTest {
  private static void simulate(TestInfo test, ClusterScenario scenario, String... mustReach) {
    SeededRuns.simulate(test, scenario, 100)
        .ifPresent(reach -> assertThat(mustReach).allMatch(counter -> reach.of(counter) > 0));
  }

  @Test
  void leaseReadsAreLinearizable(TestInfo test) {
    simulate(
        test,
        new ClusterScenario("cluster-lease", List.of(Reads.LEASE), HistoryCheck::check),
        "history: read answered",
        "leadership handed over");
  }

  @Test
  void followerReadsAreLinearizable(TestInfo test) {
    simulate(
        test,
        new ClusterScenario("cluster-follower", List.of(Reads.FOLLOWER), HistoryCheck::check),
        "history: read answered",
        "leadership handed over");
  }

  @Test
  void nonvotersAnswerReadsAndKeepAllWritesAsLastSurvivors(TestInfo test) {
    simulate(
        test,
        ClusterScenario.withNonvoters(),
        "nonvoter: demoted",
        "nonvoter: promoted",
        "nonvoter: copy begun after a snapshot",
        "nonvoter: recovery",
        "nonvoter: recovery from a demoted voter");
  }

  @Test
  void staleReadsAreOnlyAsOldAsAllowed(TestInfo test) {
    simulate(
        test,
        new ClusterScenario(
            "cluster-stale", List.of(Reads.STALE), ReadsSimulationTest::checkBounded),
        "not linearizable");
  }

  /** A call that asks for a linearizable read gets one, even if all other reads may be stale. */
  @Test
  void eachReadIsAsRecentAsItsCallerWants(TestInfo test) {
    simulate(
        test,
        new ClusterScenario(
            "cluster-mixed", List.of(Reads.values()), ReadsSimulationTest::checkBounded),
        "not linearizable");
  }

  /**
   * Checks a history in which some reads may be stale by {@link ClusterScenario#MAX_STALENESS}. If
   * the start of such a read is moved back by this time, the history must be linearizable. Also
   * counts histories that are not linearizable, to show that stale reads really occur.
   */
  private static void checkBounded(List<Operation> history, ReachCounters reach) {
    long bound = (long) (ClusterScenario.MAX_STALENESS.toNanos() * (1 + ClusterScenario.DRIFT));
    List<Operation> earlier =
        history.stream().map(operation -> begunEarlier(operation, bound)).toList();
    HistoryCheck.check(earlier, reach);
    Budget budget = Budget.ofSteps(1_000_000);
    Verdict verdict = Linearizability.check(history, new KeyValueModel(), budget);
    if (verdict.outcome() == Verdict.Outcome.VIOLATION) {
      reach.count("not linearizable");
    }
  }

  private static Operation begunEarlier(Operation of, long nanos) {
    return of.kind() == Kind.GET
            && of.status() == Status.OK
            && of.client().endsWith(Reads.STALE.label())
        ? new Operation(
            of.client(),
            of.kind(),
            of.key(),
            of.expect(),
            of.value(),
            of.output(),
            Math.max(0, of.callNanos() - nanos),
            of.returnNanos(),
            of.status())
        : of;
  }
}
