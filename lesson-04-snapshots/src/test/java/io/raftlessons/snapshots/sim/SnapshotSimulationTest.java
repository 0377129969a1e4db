package io.raftlessons.snapshots.sim;

import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.course.Section;
import io.raftlessons.sim.Scenario;
import io.raftlessons.sim.SimulationSuite;
import io.raftlessons.snapshots.SnapshotParts;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;

/** Runs the simulation of lesson 4. */
public class SnapshotSimulationTest extends SimulationSuite {
  @Override
  protected Scenario scenario() {
    return new SnapshotScenario(SnapshotParts.all());
  }

  @Points(value = 30, section = Section.SIMULATION)
  @Exercise({"4.5", "4.1", "4.2", "4.3", "4.4"})
  @Rule("SN-7")
  @Bugs("S04-kept")
  @Test
  void gradedSeeds(TestReporter reporter) {
    grade(reporter, 20);
  }

  /**
   * In this seed, a server is down and should crash at its next disk operation. Then the simulation
   * changes a byte of its snapshot. The change is not an operation of the server, so it must not
   * cause the crash.
   */
  @Test
  void damageDoesNotTriggerPlannedCrash() {
    runPinnedSeed(3_127_470, "snapshot damaged while a crash was planned");
  }

  @Override
  protected String module() {
    return "lesson-04-snapshots";
  }

  @Override
  protected long seeds() {
    return 120;
  }

  @Override
  protected List<String> mustReachSoon() {
    return List.of(
        "commit without a minority",
        "lasting fault of the leader",
        "snapshot taken",
        "snapshot taken while another one is received",
        "snapshot on demand",
        "snapshot received",
        "log shortened",
        "install started",
        "install restored",
        "install finished",
        "install over a shorter log",
        "install resumed",
        "install replaced by another snapshot",
        "configuration received in a snapshot",
        "leader crashed while it sent a snapshot",
        "server crashed while it received a snapshot",
        "crash after a snapshot, before the log was shortened",
        "restart from a snapshot",
        "damaged snapshot skipped",
        "server stopped because a snapshot is missing",
        "snapshot could not be read for a follower",
        "late member received a snapshot",
        "restore done",
        "restore failed: NotLeader",
        "restore failed: RestoreException",
        "session lost by a restore");
  }

  @Override
  protected List<String> mustReach() {
    return List.of(
        "install restarted after it was abandoned",
        "install resumed by another leader",
        "install over a conflicting log",
        "install over another entry at its end",
        "older install ignored",
        "server crashed while it restored a snapshot",
        "snapshot refused: IOException",
        "snapshot refused: Shutdown",
        "fault: crash of a server that sends",
        "fault: crash of a server that receives",
        "fault: crash of a server that cuts",
        "fault: crash of a server that restores",
        "fault: crash of a server that has_received",
        "fault: server kept away",
        "fault: snapshot damaged",
        "election won",
        "entry committed",
        "truncation of one entry",
        "truncation of two and more entries",
        "change committed: nonvoter added",
        "change committed: nonvoter promoted",
        "change committed: voter demoted",
        "change committed: server removed",
        "change committed: disk recorded",
        "change done: compared and set",
        "change failed: TOO_SLOW",
        "change failed, reached: PROMOTION_LOGGED",
        "configuration rolled back",
        "leader removed itself",
        "member has another disk than before",
        "transfer done",
        "disk refused",
        "restored disk refused",
        "write acknowledged",
        "read confirmed",
        "key read without a log entry",
        "call made again",
        "history: answered",
        "history: unknown outcome",
        "history: read answered");
  }
}
