package io.raftlessons.membership.sim;

import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.course.Section;
import io.raftlessons.election.ElectionParts;
import io.raftlessons.membership.MembershipParts;
import io.raftlessons.replication.ReplicationParts;
import io.raftlessons.sim.Scenario;
import io.raftlessons.sim.SimulationSuite;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the simulation of lesson 3. */
public class MembershipSimulationTest extends SimulationSuite {
  /** Whether {@link #gradedSeeds} is running. */
  private boolean grading;

  @Override
  protected Scenario scenario() {
    MembershipScenario graded =
        new MembershipScenario(
            ElectionParts.ELECTION,
            ReplicationParts.REPLICATION,
            MembershipParts.READS,
            MembershipParts.MEMBERSHIP);
    return grading ? graded : graded.withTransferResults();
  }

  /**
   * In this seed, a server catches up on a new disk. The log of this server reaches a configuration
   * in which the server was the only member.
   */
  @Test
  void serverThatCatchesUpDoesNotLeadFormerGroup() {
    runPinnedSeed(
        2_010_858, "new disk reached a configuration with its former disk as the only voter");
  }

  /**
   * In these seeds, only one server is bootstrapped. This server then leaves the group, so another
   * server has to lead.
   */
  @ParameterizedTest
  @ValueSource(longs = {4, 2_004_033})
  void groupDoesNotDependOnOnlyBootstrappedServer(long seed) {
    runPinnedSeed(seed, "group works without its only bootstrapped server");
  }

  @Points(value = 30, section = Section.SIMULATION)
  @Exercise({"3.8", "3.1", "3.2", "3.3", "3.4", "3.5", "3.6", "3.7"})
  @Rule("MC-1")
  @Bugs("M02")
  @Test
  void gradedSeeds(TestReporter reporter) {
    grading = true;
    try {
      grade(reporter, 40);
    } finally {
      grading = false;
    }
  }

  @Override
  protected String module() {
    return "lesson-03-membership";
  }

  /** These runs are long, so the suite has fewer of them. */
  @Override
  protected long seeds() {
    return 500;
  }

  @Override
  protected List<String> mustReachSoon() {
    List<String> counters = new ArrayList<>(mustReach());
    // Only about one seed in 250 has a change that fails in this way.
    counters.remove("change failed, reached: PROMOTION_LOGGED");
    return counters;
  }

  @Override
  protected List<String> mustReach() {
    return List.of(
        "election won",
        "fault: a minority stays down",
        "fault: a minority receives no messages",
        "fault: a minority cannot send messages",
        "lasting fault of the leader",
        "commit without a minority",
        "two candidates in a term",
        "entry committed",
        "truncation of one entry",
        "truncation of two and more entries",
        "change committed: nonvoter added",
        "change committed: nonvoter promoted",
        "change committed: voter demoted",
        "change committed: server removed",
        "change committed: address changed",
        "change committed: disk recorded",
        "change done",
        "change done: compared and set",
        "change done: nothing to change",
        "change failed: NotLeader",
        "change failed: TransferInProgress",
        "change failed: Busy",
        "change failed: LEADERSHIP_LOST",
        "change failed: INVALID",
        "change failed: CONFLICT",
        "change failed: TIMEOUT",
        "change failed: TOO_SLOW",
        "change failed, reached: NOTHING",
        "change failed, reached: LOGGED",
        "change failed, reached: NONVOTER",
        "change failed, reached: PROMOTION_LOGGED",
        "promotion refused: CONFLICT",
        "promotion refused: LEADERSHIP_LOST",
        "promotion refused: TIMEOUT",
        "promotion refused: TOO_SLOW",
        "configuration rolled back",
        "leader removed itself",
        "leader demoted itself",
        "server removed while it was down",
        "member has another disk than before",
        "transfer done",
        "transfer failed: TIMEOUT",
        "transfer failed: LEADERSHIP_LOST",
        "transfer failed: INVALID",
        "transfer failed: TransferInProgress",
        "fault: late TimeoutNow",
        "fault: disk of a member emptied",
        "fault: disk of a removed server emptied",
        "disk refused",
        "restored disk refused",
        "write acknowledged",
        "write failed: TransferInProgress",
        "read confirmed",
        "read by lease",
        "key read without a log entry",
        "call made again",
        "history: answered",
        "history: failed",
        "history: unknown outcome",
        "history: read answered");
  }
}
