package io.raftlessons.cluster.launcher;

import static io.raftlessons.cluster.launcher.Commands.assertFails;
import static io.raftlessons.cluster.launcher.ScriptedCluster.changed;
import static io.raftlessons.cluster.launcher.ScriptedCluster.failed;
import static io.raftlessons.cluster.launcher.ScriptedCluster.leaderLost;
import static io.raftlessons.cluster.launcher.ScriptedCluster.membersWith;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.raftlessons.cluster.http.LocalHttp;
import io.raftlessons.cluster.launcher.Commands.Result;
import io.raftlessons.cluster.operator.wire.AddServerRequest;
import io.raftlessons.cluster.operator.wire.Answer;
import io.raftlessons.cluster.operator.wire.ChangeServerRequest;
import io.raftlessons.cluster.operator.wire.Changed.Standing;
import io.raftlessons.runtime.FreePorts;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the output of the commands that change the membership, for all answers of the cluster. */
@Tag("slow")
@Tag("cluster")
@Tag("release")
class ChangeCommandsTest {
  private static final String CONFLICT =
      "the configuration is that of index 9 and no longer that of index 7";

  @TempDir Path data;

  private Commands commands;
  private ScriptedCluster cluster;

  @BeforeEach
  void start() throws IOException {
    commands = new Commands(data);
    cluster = new ScriptedCluster(new ClusterDirectory(data));
  }

  @AfterEach
  void stop() throws IOException {
    cluster.close();
  }

  private static void assertDone(Result result, String message) {
    assertThat(result.err()).isEmpty();
    assertThat(result.code()).isZero();
    assertThat(result.out()).contains(message);
  }

  @Test
  void transferToTheCurrentLeaderSucceeds() {
    cluster.members = membersWith(true, 1, 0);
    assertDone(commands.run("transfer", "1"), "node-1 is the leader, term 3");
  }

  @Test
  void memberThatNeverAnsweredHasNoLastContact() {
    cluster.members = membersWith(true, 0, 7);
    assertThat(commands.run("members").out()).contains("none yet").doesNotContain("ms ago");
  }

  private static void awaitLine(StringWriter out, String line) {
    await().atMost(Duration.ofSeconds(60)).until(() -> out.toString().contains(line));
  }

  @Test
  void addShowsItsProgressAndWaitsForALeader() {
    cluster.members = membersWith(false, 10, 30);
    StringWriter out = new StringWriter();
    CompletableFuture<Result> adding =
        CompletableFuture.supplyAsync(
            () -> commands.printingTo(out, "add", "4"), Thread.ofPlatform().daemon()::start);
    awaitLine(out, "node-4 has 10 of 40 entries");
    cluster.members = ScriptedCluster.NOBODY_LEADS;
    awaitLine(out, "no leader answers; waiting for one, for at most 60 s in total");
    cluster.members = membersWith(false, 35, 5);
    awaitLine(out, "node-4 has 35 of 40 entries");
    assertThat(adding).isNotDone();
    cluster.thenSays(changed(12, true, Standing.VOTER));
    assertDone(adding.join(), "node-4 is a voter (configuration 12)");
    assertThat(cluster.launched).containsExactly("add 4");
    assertThat(cluster.asked).hasSize(1);
  }

  @Test
  void membersShowsTheRecordsThatAMemberWithTheWholeRaftLogLacks() {
    cluster.letNode4Lag(40);
    assertThat(commands.run("members").out())
        .containsPattern("node-1 .* 7 +0 +leader +0\\s")
        .containsPattern("node-4 .* 7 +0 +0 ms ago +60\\s");
  }

  @Test
  void addEndsWhenTheNewVoterHasTheRecords() {
    cluster.letNode4Lag(40);
    cluster.thenSays(changed(12, true, Standing.VOTER));
    StringWriter out = new StringWriter();
    CompletableFuture<Result> adding =
        CompletableFuture.supplyAsync(
            () -> commands.printingTo(out, "add", "4"), Thread.ofPlatform().daemon()::start);
    awaitLine(out, "node-4 lacks 60 records");
    assertThat(adding).isNotDone();
    cluster.appliedByNode4 = 100;
    assertDone(adding.join(), "node-4 is a voter");
    assertThat(out.toString()).doesNotContain("warning");
  }

  @Test
  void addFailsIfTheNewVoterStillLacksRecordsAtItsTimeLimit() {
    cluster.letNode4Lag(40);
    cluster.thenSays(changed(12, true, Standing.VOTER));
    Result result = commands.run("add", "4", "--seconds", "1");
    assertThat(result.out()).contains("node-4 is a voter");
    assertFails(result, "node-4 still lacks 60 records", "'cluster add 4'");
  }

  @Test
  void addWithAnAddressStartsNoProcess() {
    cluster.thenSays(changed(12, true, Standing.VOTER));
    assertDone(commands.run("add", "4", "--address", "raft-4:5122"), "node-4 is a voter");
    assertThat(cluster.launched).isEmpty();
    assertThat(((AddServerRequest) cluster.asked.get(0)).getAddress()).isEqualTo("raft-4:5122");
  }

  @Test
  void addIsRepeatedAtTheNextLeaderIfTheLeaderIsLost() {
    cluster.thenSays(leaderLost()).thenNobodyLeads().thenIsGone();
    cluster.thenSays(changed(12, false, Standing.VOTER));
    assertDone(commands.run("add", "4", "--seconds", "30"), "node-4 is already a voter");
    assertThat(cluster.asked).hasSize(4);
    long first = ((AddServerRequest) cluster.asked.get(0)).getTimeoutMillis();
    long last = ((AddServerRequest) cluster.asked.get(3)).getTimeoutMillis();
    assertThat(first).isBetween(1L, 30_000L);
    assertThat(last).as("the remaining time").isLessThan(first);
  }

  @Test
  void addWithUnknownOutcomeReportsTheLastProgress() {
    cluster.members = membersWith(false, 10, 30);
    cluster.thenIsGone();
    for (int asked = 0; asked < 100; asked++) {
      cluster.thenNobodyLeads();
    }
    assertFails(
        commands.run("add", "4", "--seconds", "1"),
        "no leader was found within 1 s. Last answer: 127.0.0.1:",
        ". An earlier attempt may have succeeded or may still be running: check 'cluster members'",
        "node-4 was last seen as a nonvoter with 10 of 40 entries (configuration 8)",
        "'cluster add 4' continues, 'cluster remove 4' removes the node");
  }

  @Test
  void addThatNoLeaderReceivedMentionsNoEarlierAttempt() {
    for (int asked = 0; asked < 100; asked++) {
      cluster.thenNobodyLeads();
    }
    Result result = commands.run("add", "4", "--nonvoter", "--seconds", "1");
    assertFails(
        result,
        "no leader was found within 1 s",
        ". node-4 was not seen. ",
        "'cluster add 4 --nonvoter' continues");
    assertThat(result.err()).doesNotContain("An earlier attempt");
  }

  @Test
  void addRefusedByTheLeaderIsNotRepeated() {
    cluster.thenSays(failed("node-4 is no voter yet (reached: NONVOTER at 8)"));
    assertFails(
        commands.run("add", "4"),
        "error: node-4 is no voter yet (reached: NONVOTER at 8). node-4 was ",
        "'cluster add 4' continues");
    assertThat(cluster.asked).hasSize(1);
  }

  @Test
  void refusedAddOfACopiedNameDoesNotAdviseRemovingTheMember() {
    cluster.members = membersWith(true, 1, 0);
    cluster.thenSays(failed("the id node-4 already belongs to the member"));
    Result result = commands.run("add", "4", "--address", "127.0.0.1:1");
    assertFails(result, "the id node-4 already belongs", "node-4 is a member at another address");
    assertThat(result.err()).doesNotContain("cluster remove");
  }

  @Test
  void nonvoterFlagAddsANodeWithoutAVote() {
    cluster.members = membersWith(false, 1, 0);
    cluster.thenSays(changed(12, true, Standing.NONVOTER));
    assertDone(
        commands.run("add", "4", "--nonvoter", "--if-index", "8"),
        "node-4 is a nonvoter (configuration 12)");
    AddServerRequest request = (AddServerRequest) cluster.asked.get(0);
    assertThat(request.getId()).isEqualTo("node-4");
    assertThat(request.getPrevIndex()).isEqualTo(8);
    cluster.thenSays(changed(12, false, Standing.NONVOTER));
    assertDone(commands.run("add", "4", "--nonvoter"), "node-4 is already a nonvoter");
    assertThat(((AddServerRequest) cluster.asked.get(1)).getPrevIndex()).isZero();
    cluster.thenSays(changed(12, false, Standing.VOTER));
    assertFails(
        commands.run("add", "4", "--nonvoter"),
        "node-4 is a voter and keeps its vote; 'cluster demote 4' removes the vote");
  }

  @Test
  void demoteRemovesTheVoteOfANode() {
    cluster.thenSays(changed(12, true, Standing.NONVOTER));
    assertDone(
        commands.run("demote", "4", "--if-index=7"), "node-4 is now a nonvoter (configuration 12)");
    ChangeServerRequest request = (ChangeServerRequest) cluster.asked.get(0);
    assertThat(request.getId()).isEqualTo("node-4");
    assertThat(request.getPrevIndex()).isEqualTo(7);
    cluster.thenSays(changed(12, false, Standing.NONVOTER));
    assertDone(commands.run("demote", "4"), "node-4 is already a nonvoter");
    cluster.thenSays(changed(12, false, Standing.NO_MEMBER));
    assertFails(commands.run("demote", "4"), "node-4 does not belong to the cluster");
    assertThat(cluster.launched).isEmpty();
  }

  @Test
  void removeDeletesNothingIfTheConfigurationHasChanged() {
    cluster.thenSays(failed(CONFLICT));
    assertFails(commands.run("remove", "4", "--if-index=7"), CONFLICT);
    assertThat(((ChangeServerRequest) cluster.asked.get(0)).getPrevIndex()).isEqualTo(7);
    assertThat(cluster.launched).isEmpty();
    cluster.thenSays(changed(12, true, Standing.NO_MEMBER));
    assertDone(commands.run("remove", "4", "--if-index=9"), "node-4 is removed (configuration 12)");
    assertThat(cluster.launched).containsExactly("remove 4");
  }

  /** The command reads the field {@code warning} of the admin port's answer. */
  @Test
  void removalWithAWarningFailsAndKeepsTheNodeAndItsData() {
    Answer.Builder answer = changed(12, true, Standing.NO_MEMBER);
    answer.getChangedBuilder().setWarning("too few voters");
    cluster.thenSays(answer);
    Result result = commands.run("remove", "4");
    assertThat(result.out()).contains("node-4 is removed", "warning: too few voters");
    assertFails(result, "its data was not deleted");
    assertThat(cluster.launched).isEmpty();
  }

  /** A node that is cut off, or that has too many requests, answers 503. */
  @Test
  void nextNodeIsAskedAfterOneThatCannotAnswerNow() throws IOException {
    HttpServer busy = LocalHttp.server();
    busy.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(503, -1);
          exchange.close();
        });
    busy.start();
    cluster.adminOfNode4 = OptionalInt.of(busy.getAddress().getPort());
    cluster.thenSays(changed(12, true, Standing.NONVOTER));
    assertDone(commands.run("demote", "4"), "node-4 is now a nonvoter");
    busy.stop(0);
  }

  /** A node looks for a leader for 5 seconds, and asks at most ten times per second. */
  @Test
  void commandIsRepeatedUntilThereIsALeader() {
    cluster.adminOfNode4 = OptionalInt.of(FreePorts.next()); // Only node 5 answers.
    cluster.thenIsGone();
    for (int asked = 0; asked < 60; asked++) {
      cluster.thenNobodyLeads();
    }
    cluster.thenSays(failed(CONFLICT));
    assertFails(
        commands.run("demote", "4", "--if-index=7"),
        CONFLICT
            + ". An earlier attempt may have succeeded or may still be running: check 'cluster members'");
  }

  /**
   * The first attempt may have changed the configuration, so that the second one conflicts with it.
   */
  @Test
  void conflictAfterALostAnswerMentionsTheEarlierAttempt() {
    cluster.thenSays(leaderLost()).thenSays(failed(CONFLICT));
    assertFails(
        commands.run("demote", "4", "--if-index=7"),
        CONFLICT
            + ". An earlier attempt may have succeeded or may still be running: check 'cluster members'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"demote", "remove"})
  void partitionsAreHandedOverOnlyIfTheLeaderWillAcceptTheChange(String command) {
    cluster.letNode4Lead("node-1", "node-4");
    cluster.thenSays(failed(CONFLICT));
    assertFails(commands.run(command, "4", "--if-index=7"), CONFLICT);
    assertThat(cluster.handovers).hasValue(0);

    cluster.letNode4Lead("node-4");
    cluster.thenSays(failed("at least one voter is needed"));
    assertFails(commands.run(command, "4"), "at least one voter is needed");
    assertThat(cluster.handovers).hasValue(0);

    cluster.letNode4Lead("node-1", "node-4");
    cluster.thenSays(changed(12, true, Standing.NONVOTER));
    assertDone(commands.run(command, "4", "--if-index=8"), "(configuration 12)");
    assertThat(cluster.handovers).hasValue(1);
    // The limit is 17 s with an election timeout of 1 s, and the request has used a part of it.
    assertThat(cluster.handoverSeconds).isGreaterThan(12);
  }

  @Test
  void removalThatWouldStopTheClusterHasNoEffectUnlessItIsForced() {
    cluster.letNode4Lead("node-1", "node-4");
    cluster.removalCheck = failed("node-1 does not answer").build();
    cluster.thenSays(changed(12, true, Standing.NO_MEMBER));
    assertFails(commands.run("remove", "4"), "node-1 does not answer");
    assertThat(cluster.handovers).hasValue(0);
    assertThat(cluster.launched).isEmpty();

    assertDone(commands.run("remove", "4", "--force"), "node-4 is removed");
    assertThat(((ChangeServerRequest) cluster.asked.get(0)).getForce()).isTrue();
  }

  @Test
  void addWithAStaleIndexStartsNoProcess() {
    cluster.members = membersWith(false, 1, 0);
    assertFails(commands.run("add", "4", "--if-index=7"), "index 8 and no longer that of index 7");
    assertThat(cluster.launched).isEmpty();
  }

  /** The name is too long for the temporary file. Permissions would not stop the user root. */
  @Test
  void backupThatCannotBeWrittenBlamesThisMachine() {
    Result result = commands.run("backup", data.resolve("x".repeat(254)).toString());
    assertFails(result, "no backup was made: " + data, " on this machine: ");
  }
}
