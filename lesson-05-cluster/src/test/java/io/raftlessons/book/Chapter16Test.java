package io.raftlessons.book;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.cluster.log.script.PartitionPlay;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.compiler.MutantLoader;
import io.raftlessons.script.CommandRun;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Plays the runs of chapter 16 on the log of a partition, with the commands of the scenario
 * scripts. The traces call the segments A and B "seg1" and "seg2", and the list of segments
 * "chain". {@code RegisteredServicesTest} kills a leader during a payment, which then runs again.
 */
class Chapter16Test {
  /** The picture of segment A. The messages with Bob's record are still on their way. */
  private static final String SEGMENT_A =
      """
      cluster node2 node1 node3; lead node2
      append node2 first; append node2 second; append node2 third; deliver all
      heartbeat node2; deliver all
      append node2 Ada; drop node2 > node3; deliver all
      wait 1; append node2 Bob
      """;

  private static final String CLEO_BUYS_AND_BOBS_RECORD_ARRIVES =
      """
      open node3 node1; append node3 Cleo; deliver node3 <> node1; state
      deliver node2 > node1; deliver node1 > node2
      """;

  private static final String UNFINISHED_SEAL =
      """
      drop node2 > *; timeout node3; deliver node3 <> raft
      deliver node3 > node1; deliver node1 > node3
      drop node3 > *; cut node3 <> *; state
      """;

  @Test
  void returningNodeHelpsToCommitInANewSegmentBeforeItHasTheOldRecords() {
    // The leader keeps 4 MiB in memory. A node that has missed less catches up in the old segment.
    String largeSale = "append node2 " + "x".repeat(1 << 20) + "; deliver all\n";
    // The leader waits until node1 has answered for a second. The old records are lost on the way.
    String heartbeat =
        "heartbeat node2; deliver node2 > node1; deliver node1 > node2; drop node2 > *\n";
    String script =
        "cluster node2 node1 node3; lead node2; crash node1\n"
            + largeSale.repeat(6)
            + "restart node1; deliver node1 <> raft; crash node3; append node2 Ada\n"
            + heartbeat.repeat(16)
            + """
        heartbeat node2; deliver node2 > node1; deliver node1 > node2
        deliver node2 <> raft; deliver node2 <> node1; timeout node2; deliver node2 <> raft
        append node2 Bob; deliver node2 > node1; deliver node1 > node2
        """
            + "deliver all; heartbeat node2\n".repeat(20);
    List<String> trace =
        play(script).stream().map(line -> line.replaceAll("x{2,}", "old")).toList();

    assertThat(trace)
        .containsSubsequence(
            "tells the client of Ada: LeadershipLost",
            "leads with seg2 from record 7",
            "tells the client of Bob: applied at 8",
            "node1 < node2  Records 1..6 of seg1");
    assertThat(trace).containsOnlyOnce("node1 < node2  Records 1..6 of seg1");
  }

  @Test
  void adasRecordIsOnTwoReplicasAndBobsOnOne() {
    assertThat(play(SEGMENT_A + "state"))
        .contains(
            "tells the client of Ada: applied at 4",
            "node1: role=FOLLOWER leader=node2 commitIndex=3 seg1=1..4",
            "node2: role=LEADER leader=node2 commitIndex=4 seg1=1..5",
            "node3: role=FOLLOWER leader=node2 commitIndex=3 seg1=1..3");
  }

  @Test
  void takeoverKeepsAdasTicketAndRefusesBobsRecord() {
    assertThat(play(SEGMENT_A + CLEO_BUYS_AND_BOBS_RECORD_ARRIVES))
        .containsSubsequence(
            "node3: leads. The chain is seg1 from 1 on node1 node2 node3, seg2 from 4 on node1 node3",
            "applies Ada",
            "tells the client of Cleo: applied at 5",
            "node2: role=LEADER leader=node2 commitIndex=4 seg1=1..5",
            "node1: role=FOLLOWER leader=node3 commitIndex=4 seg1=1..4,sealed seg2=4..5",
            "node3: role=LEADER leader=node3 commitIndex=5 seg1=1..3,sealed seg2=4..5",
            "node2 < node1  Refused, seg1 is sealed",
            "tells the client of Bob: LeadershipLost");
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void replicasThatAcceptTheOldLeaderLetBothLeadersSell() {
    assertThatThrownBy(
            () ->
                playChanged(
                    "ReferenceLogServer",
                    "if (copy.sealed()) {",
                    "if (false) {",
                    SEGMENT_A + CLEO_BUYS_AND_BOBS_RECORD_ARRIVES))
        .rootCause()
        .hasMessageContaining("record 5 is Cleo, but node2 applies Bob");
  }

  @Test
  void nodeThatReachesNoOtherReplicaLeavesItsOwnOpen() {
    String attempt = "drop node2 > *; timeout node3; deliver node3 <> raft; drop node3 > *; state";
    assertThat(play(SEGMENT_A + attempt))
        .contains("node3: role=CANDIDATE leader=node2 commitIndex=3 seg1=1..3");
  }

  @Test
  void raftAcceptsOnlyTheFirstOfTwoTakeovers() {
    String both =
        """
        drop node2 > *; crash node2; timeout node3; timeout node1
        deliver * <> raft; deliver node1 <> node3; timeout node3; timeout node1
        deliver node3 > raft; deliver node1 > raft; deliver raft > *
        """;
    assertThat(play(SEGMENT_A + both))
        .containsSubsequence(
            "raft < node3  Replace the chain seg1 by seg1 seg2",
            "raft < node1  Replace the chain seg1 by seg1 seg3",
            "> node1  Refused, the chain is seg1 seg2",
            "leads with seg2 from record 4");
  }

  @Test
  void anotherNodeTakesOverAfterAnUnfinishedSeal() {
    String takeover = "open node1 node2; append node1 Cleo; deliver all";
    assertThat(play(SEGMENT_A + UNFINISHED_SEAL + takeover))
        .containsSubsequence(
            "node2: role=LEADER leader=node2 commitIndex=4 seg1=1..5",
            "node1: role=FOLLOWER leader=node2 commitIndex=3 seg1=1..4,sealed",
            "node3: role=CANDIDATE leader=node2 commitIndex=3 seg1=1..3,sealed",
            "raft: leader=node2 chain=seg1 from 1 on node1 node2 node3",
            "tells the client of Cleo: applied at 6");
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void nodeThatWaitsForAnUnfinishedSealStaysStuckInAHealedNetwork() {
    String check = "!chainKnown || !voters.contains(self)";
    String sealed =
        "chain.last().flatMap(last -> copies.copy(last.id())).filter(c -> c.sealed()).isPresent()";
    String script = SEGMENT_A + UNFINISHED_SEAL + "heal; timeout node1";
    assertThatThrownBy(() -> playChanged("PartitionLog", check, check + " || " + sealed, script))
        .rootCause()
        .hasMessageContaining("node1 opens no segment");
  }

  // The problems, in their order

  @Test
  void partitionWithALeaderSellsWithoutNode1AndWithoutRaft() {
    String script =
        """
        cluster node2 node1 node3; lead node2; crash node1; crash raft
        append node2 Ada; deliver all
        """;
    assertThat(play(script)).contains("tells the client of Ada: applied at 1");
  }

  @Test
  void partitionOfTheDeadNodeWaitsForRaft() {
    String script =
        """
        cluster node1 node2 node3; lead node1; crash node1; crash raft
        timeout node2; deliver all; append node2 Ada
        restart raft; open node2; append node2 Ada; deliver all
        """;
    assertThat(play(script))
        .containsSubsequence(
            "raft < node2  Read the chain (lost: raft is down)",
            "tells the client of Ada: NotLeader",
            "tells the client of Ada: applied at 1");
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void sealOfTheOwnReplicaAloneLosesAdasTicketAndLetsBobBuy() throws Exception {
    String rule = "segment.disks().size() - segment.copiesToCommit() + 1";
    String takeover =
        SEGMENT_A + "timeout node3; deliver node3 <> raft; drop node3 > *; open node3 node1\n";
    String cleoBuys = takeover + "append node3 Cleo; deliver node3 <> node1";
    String bobBuys = takeover + "deliver node2 > node1; deliver node1 > node2";

    assertThatThrownBy(() -> playChanged("ReferenceChainRules", rule, "1", cleoBuys))
        .rootCause()
        .hasMessageContaining("record 4 is Ada, but node3 applies Cleo");
    assertThat(playChanged("ReferenceChainRules", rule, "1", bobBuys))
        .contains("tells the client of Bob: applied at 5");
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void commitOnTwoOfFiveReplicasNeedsFourNodesForATakeover() throws Exception {
    String majority = "nodes / 2 + 1";
    String sale =
        """
        cluster node2 node1 node3 node4 node5; lead node2
        append node2 Ada; deliver node2 <> node1; drop node2 > *; crash node2
        """;
    assertThat(
            playChanged(
                "ReferenceChainRules",
                majority,
                "2",
                sale + "open node3; append node3 Bob; deliver all"))
        .contains("tells the client of Ada: applied at 1", "tells the client of Bob: applied at 2");
    assertThatThrownBy(
            () ->
                playChanged("ReferenceChainRules", majority, "2", sale + "crash node1; open node3"))
        .rootCause()
        .hasMessageContaining("node3 does not lead");
  }

  @Test
  void bobsRecordSurvivesIfItReachesNode1JustBeforeTheSeal() {
    String takeover = "deliver node2 > node1; drop node1 > *; open node3 node1; state";
    assertThat(play(SEGMENT_A + takeover))
        .contains(
            "node2: role=LEADER leader=node2 commitIndex=4 seg1=1..5",
            "node3: role=LEADER leader=node3 commitIndex=5 seg1=1..3,sealed seg2=5");
  }

  @Test
  void bobsRecordSurvivesIfItsOnlyReplicaIsSealed() {
    String takeover =
        """
        drop node2 > *; timeout node3; deliver node3 <> raft; drop node3 > node1
        wait 10; deliver node3 <> node2; timeout node3; deliver node3 <> raft
        """;
    assertThat(play(SEGMENT_A + takeover))
        .containsSubsequence(
            "writes seg1: sealed (tail 6)",
            "writes seg1: sealed (tail 4)",
            "writes seg2: 5 (Bob)",
            "leads with seg2 from record 5");
  }

  /** Runs commands, which semicolons or line breaks separate, and returns their trace. */
  private static List<String> play(String script) {
    PartitionPlay log = new PartitionPlay();
    CommandRun run = new CommandRun(log.servers(), log.commands(), log.wording(), log.checks());
    List<String> trace = new ArrayList<>();
    for (String command : script.split("; |\n")) {
      run.run(command).forEach(line -> trace.add(line.strip()));
    }
    return trace;
  }

  /** Calls {@link #play} in a class loader in which one class of the log is changed. */
  private static List<String> playChanged(String type, String find, String replace, String script)
      throws IOException, ReflectiveOperationException {
    String file = type + ".java";
    String source = Files.readString(Path.of("src/main/java/io/raftlessons/cluster/log", file));
    assertThat(source).containsOnlyOnce(find);
    try (MutantCompiler compiler = new MutantCompiler()) {
      var classes =
          compiler.compile(Map.of(file, source.replace(find, replace)), IllegalStateException::new);
      ClassLoader loader = new MutantLoader(classes, Chapter16Test.class.getClassLoader());
      Method play =
          loader.loadClass(Chapter16Test.class.getName()).getDeclaredMethod("play", String.class);
      play.setAccessible(true);
      return ((List<?>) play.invoke(null, script)).stream().map(String::valueOf).toList();
    }
  }
}
