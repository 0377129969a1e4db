package io.raftlessons.membership.sim;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.Violation;
import io.raftlessons.wire.AppendEntries;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.TimeoutNow;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class LeaseChecksTest {
  private static final long TIMEOUT = RaftConfig.defaults("a").electionTimeoutNanos();
  private static final long TERM = 5;

  private final Set<String> voters = new TreeSet<>(List.of("a", "b", "leader"));
  private long now = 7;
  private final LeaseChecks checks =
      new LeaseChecks(new ReachCounters(), () -> now, id -> Set.copyOf(voters), 0.001);

  private static Envelope.Builder toA(long term) {
    return Envelope.newBuilder().setFrom("leader").setTo("a").setTerm(term);
  }

  /**
   * @param sent the term of the message
   * @param term the term of the server that receives it
   */
  private void heartbeat(long sent, long term) {
    checks.received(toA(sent).setAppendEntries(AppendEntries.getDefaultInstance()).build(), term);
  }

  private void leaderEndsStep() {
    checks.stepped("leader", null, "time", null);
  }

  private void isBroken() {
    assertThatThrownBy(() -> checks.checkLeaseRead("leader", TERM))
        .isInstanceOf(Violation.class)
        .hasMessageStartingWith("LeaseHolds: leader answers a read by its lease of term 5, ");
  }

  @Test
  void leaseHoldsForElectionTimeoutByFastestClock() {
    isBroken();
    heartbeat(TERM, TERM);
    now += (long) (TIMEOUT / 1.001) - 1;
    checks.checkLeaseRead("leader", TERM);
    now += 2;
    isBroken();
  }

  @Test
  void lateMessageOfEarlierTermChangesNothing() {
    heartbeat(TERM, TERM);
    heartbeat(TERM - 2, TERM);
    checks.checkLeaseRead("leader", TERM);
  }

  @Test
  void voterInHigherTermDoesNotCount() {
    heartbeat(TERM, TERM + 1);
    isBroken();
  }

  @Test
  void leaseIsBrokenAfterTimeoutNow() {
    heartbeat(TERM, TERM);
    checks.sent(toA(TERM).setTimeoutNow(TimeoutNow.getDefaultInstance()).build());
    isBroken();
  }

  @Test
  void removedVoterCountsOnlyInTheStepThatRemovesIt() {
    heartbeat(TERM, TERM);
    leaderEndsStep();
    voters.remove("a");
    checks.checkLeaseRead("leader", TERM);
    leaderEndsStep();
    isBroken();
  }

  @Test
  void removalInTheSameStepDoesNotExcuseAReadWithoutALease() {
    voters.remove("b");
    leaderEndsStep();
    voters.remove("a");
    isBroken();
  }

  @Test
  void singleVoterAlwaysHasLease() {
    voters.removeAll(List.of("a", "b"));
    checks.checkLeaseRead("leader", TERM);
  }
}
