package io.raftlessons.cluster.log.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.course.Section;
import io.raftlessons.script.Commands;
import io.raftlessons.script.Script;
import io.raftlessons.script.ScriptSuite;
import io.raftlessons.script.Server;
import io.raftlessons.script.Wording;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The scripts of lesson 5. */
class PartitionScriptsTest extends ScriptSuite {
  @Override
  public String lesson() {
    return "lesson-05-cluster";
  }

  @Override
  protected Server.Factory servers() {
    return PartitionServer.factory();
  }

  @Override
  protected Commands commands() {
    return PartitionCommands.all();
  }

  @Override
  protected Wording wording() {
    return new PartitionWording();
  }

  @Points(value = 4, section = Section.SCENARIOS)
  @Exercise({"5.2", "5.1", "5.3"})
  @Rule("LS-3")
  @Bugs("P13")
  @Test
  void oldLeader() throws IOException {
    replay("old-leader");
  }

  @Points(value = 4, section = Section.SCENARIOS)
  @Exercise({"5.4", "5.1", "5.2", "5.3"})
  @Rule("SQ-7")
  @Bugs("P23")
  @Test
  void readConfirmation() throws IOException {
    replay("read-confirmation");
  }

  @Points(value = 4, section = Section.SCENARIOS)
  @Exercise({"5.3", "5.1", "5.2"})
  @Rule("SW-1")
  @Bugs("P01")
  @Test
  void sealedSegment() throws IOException {
    replay("sealed-segment");
    replay("two-openers");
  }

  @Points(value = 4, section = Section.SCENARIOS)
  @Exercise({"5.3", "5.1", "5.2"})
  @Rule("SO-3")
  @Bugs("P05")
  @Test
  void segmentOpening() throws IOException {
    replay("segment-opening");
  }

  @Test
  void twoOpeners() throws IOException {
    replay("two-openers");
  }

  private List<String> play(String... commands) {
    String text = "# Title\n# What it shows.\n\n" + String.join("\n", commands) + "\n----\n";
    return play(Script.parse("x.script", text)).get(0);
  }

  @Test
  void recordIsAcknowledgedWhenASlowDiskHasWrittenIt() {
    assertThat(play("cluster a b", "lead a", "slow b", "append a x", "deliver a > b", "sync b"))
        .containsSubsequence(
            "b < a  Store 1 of seg1 (commit 1)",
            "  writes seg1: 1 (x)",
            "b: sync",
            "  > a  Stored seg1 (tail 2)");
  }

  @Test
  void crashLosesRecordsThatWereNotSynced() {
    assertThat(
            play(
                "cluster a b",
                "lead a",
                "slow b",
                "append a x",
                "deliver a > b",
                "crash b",
                "restart b",
                "state b"))
        .endsWith("b: role=FOLLOWER leader=- commitIndex=0 seg1=empty");
  }

  @Test
  void leadershipCanBeTransferred() {
    assertThat(play("cluster a b c", "lead a", "transfer b c", "transfer a c", "deliver all"))
        .contains("  tells the operator who wants to transfer to c: NotLeader")
        .contains("  leads with seg2 from record 1");
  }
}
