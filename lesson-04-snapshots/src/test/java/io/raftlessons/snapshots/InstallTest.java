package io.raftlessons.snapshots;

import static io.raftlessons.course.Expectations.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.course.Section;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/**
 * Tests that a server gets the snapshot that it needs, even if servers crash during the transfer.
 */
class InstallTest {
  /** A group in which one server lacks entries that the others have only in their snapshots. */
  private static final class Behind {
    final ManualCluster group = ManualCluster.running(3);
    final String id = group.follower();

    Behind() throws IOException {
      group.kill(id);
      snapshotWithoutIt();
      group.start(id);
    }

    /** Commits twenty commands. All running servers then have these commands only in a snapshot. */
    private void snapshotWithoutIt() throws IOException {
      takeSnapshots(group, id);
    }

    /**
     * Lets time pass until this many chunks have arrived.
     *
     * @return false if the snapshot has fewer chunks
     */
    boolean runToChunk(int number) {
      for (int i = 0; i < 2_000 && group.chunks < number; i++) {
        group.run(1);
      }
      return group.chunks >= number;
    }
  }

  private static void takeSnapshots(ManualCluster group, String but) throws IOException {
    group.write(1, 20);
    group.run(100);
    for (Raft raft : group.rafts.values()) {
      if (!raft.id().equals(but)) {
        group.await(raft.snapshot());
      }
    }
    group.run(10);
  }

  private static void assertAllHaveAll(ManualCluster group, String what) {
    group.write(21, 21);
    group.run(500);
    String text = group.text(group.leader().id());
    String situation = what + " Then the group committed command 21.";
    List<String> lines = text.lines().toList();
    expect(
        situation,
        "The first command of the leader",
        lines.subList(0, Math.min(1, lines.size())),
        List.of("command 1"));
    expect(
        situation,
        "The end of the leader's commands",
        lines.subList(Math.max(0, lines.size() - 2), lines.size()),
        List.of("command 20", "command 21"));
    for (String id : group.rafts.keySet()) {
      String own = group.text(id);
      HarmlessFailure.throwIf(
          !own.equals(text) && text.startsWith(own),
          "%s %s is still behind the leader, but should have caught up.".formatted(what, id));
      group.expectText(situation, id, text);
    }
  }

  @Test
  void serverThatWasDownGetsSnapshot() throws IOException {
    Behind behind = new Behind();
    behind.group.run(2_000);
    assertAllHaveAll(behind.group, "A server was down while the others took snapshots.");
    assertThat(behind.group.chunks).isPositive();
    assertThat(behind.group.stores(behind.id).snapshots.list()).isNotEmpty();
  }

  /**
   * Figure 13, step 7: the former leader has entries at the end of its log that no other server
   * has.
   */
  @Points(value = 4, section = Section.SCENARIOS)
  @Exercise({"4.5", "4.1", "4.2", "4.3", "4.4"})
  @Rule("SN-7")
  @Bugs("S04-kept")
  @Test
  void snapshotReplacesConflictingLog() throws IOException {
    ManualCluster group = ManualCluster.running(3);
    Raft deposed = group.leader();
    group.cutOff.add(deposed.id());
    for (int i = 0; i < 3; i++) {
      deposed.apply("lost".getBytes(StandardCharsets.UTF_8));
    }
    group.run(1_500);
    takeSnapshots(group, deposed.id());
    group.cutOff.clear();
    group.run(3_000);
    assertAllHaveAll(group, "A former leader with uncommitted entries needed a snapshot.");
    HarmlessFailure.throwIf(
        group.chunks == 0,
        "The former leader needs deleted entries, so it should get a snapshot. It received no chunk.");
  }

  @Points(value = 4, section = Section.SCENARIOS)
  @Exercise({"4.5", "4.1", "4.2", "4.3", "4.4"})
  @Rule({"SN-4", "SN-7"})
  @Bugs("S04-kept")
  @Test
  void nextLeaderCompletesTransfer() throws IOException {
    Behind behind = new Behind();
    ManualCluster group = behind.group;
    HarmlessFailure.throwIf(
        !behind.runToChunk(5),
        "A follower needs a snapshot of many chunks, but the leader sent fewer than five. It should send all.");
    String first = group.leader().id();
    group.kill(first);
    group.run(4_000);
    String own = group.text(behind.id);
    String leaders = group.text(group.leader().id());
    HarmlessFailure.throwIf(
        !own.equals(leaders) && leaders.startsWith(own),
        "The leader crashed during a transfer. The follower is still behind, but should have caught up with the next leader.");
    group.expectText("The leader crashed while it sent a snapshot.", behind.id, leaders);
    group.start(first);
    group.run(2_000);
    assertAllHaveAll(group, "The leader crashed while it sent a snapshot, and restarted.");
  }

  /** Crashes the sender or the receiver at each chunk, and starts it again with its stores. */
  @Points(value = 10, section = Section.EXPLORATION)
  @Exercise({"4.5", "4.1", "4.2", "4.3", "4.4"})
  @Rule({"SN-4", "SN-7"})
  @Bugs("S04-kept")
  @Test
  void transferSurvivesCrashAtEveryChunk() throws IOException {
    int deaths = 0;
    for (boolean leaderDies : new boolean[] {true, false}) {
      boolean more = true;
      for (int chunk = 1; more; chunk++) {
        Behind behind = new Behind();
        ManualCluster group = behind.group;
        more = behind.runToChunk(chunk);
        String dies = leaderDies ? group.leader().id() : behind.id;
        group.kill(dies);
        group.run(50);
        group.start(dies);
        group.run(4_000);
        assertAllHaveAll(
            group, dies + " crashed at chunk " + chunk + " of a snapshot, and restarted.");
        deaths++;
      }
    }
    HarmlessFailure.throwIf(
        deaths <= 20,
        String.format(
            Locale.ROOT,
            "The transfers had chunks for only %d crashes, but should have them for more than 20.",
            deaths));
  }
}
