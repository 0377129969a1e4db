package io.raftlessons.emptypage.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.check.Entries;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.lesson2.PlainRaft;
import io.raftlessons.emptypage.storage.SavedState;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Runs three servers with {@link PlainRaft} on one thread. */
class LabServerTest {
  private final OneThreadCluster cluster = start(PlainRaft::new);
  private final int leader = cluster.leader();
  private final int follower = cluster.follower();

  LabServerTest() throws IOException {}

  static OneThreadCluster start(RaftServer.Factory factory) throws IOException {
    return new OneThreadCluster(new Program(2, true), Implementation.of(factory));
  }

  private CompletableFuture<Answer> request(int server, String method, String value) {
    return cluster.request(server, method, "k", value);
  }

  @Test
  void everyServerAcceptsWritesAndReads() {
    assertThat(request(0, "PUT", "two words")).isCompletedWithValue(Answer.OK);
    assertThat(request(1, "GET", "")).isCompletedWithValue(new Answer(200, "two words"));
    assertThat(request(2, "DELETE", "")).isCompletedWithValue(Answer.OK);
    assertThat(request(0, "GET", "")).isCompletedWithValue(new Answer(404, "k has no value"));
  }

  @Test
  void isolatedLeaderAnswersAReadOnlyAfterItHasRejoined() {
    assertThat(request(leader, "PUT", "old")).isCompletedWithValue(Answer.OK);
    cluster.isolated = leader;
    assertThat(request(follower, "PUT", "new")).isCompletedWithValue(Answer.OK);
    CompletableFuture<Answer> read = request(leader, "GET", "");
    assertThat(read).isNotDone();
    assertThat(cluster.server(leader).disk().saved().log())
        .filteredOn(entry -> entry.command().contains("GET"))
        .as("retries are not appended")
        .hasSize(1);
    cluster.isolated = -1;
    cluster.tick(200);
    assertThat(read).isCompletedWithValue(new Answer(200, "new"));
  }

  @Test
  void writeAtAnIsolatedLeaderIsReportedAsReplacedAndNotRetriedAfterItsTimeout() {
    MinorityEntries entries = cluster.server(leader).minorityEntries();
    cluster.isolated = leader;
    entries.setCutOff(true);
    assertThat(request(leader, "PUT", "dark\nred").cancel(false)).as("timed out").isTrue();
    assertThat(request(follower, "PUT", "green")).isCompletedWithValue(Answer.OK);
    assertThat(entries.takeSentences())
        .singleElement()
        .asString()
        .startsWith("accepts \"PUT k dark red\"");

    cluster.isolated = -1;
    entries.setCutOff(false);
    assertThat(request(leader, "GET", "")).isCompletedWithValue(new Answer(200, "green"));
    assertThat(entries.takeSentences())
        .singleElement()
        .asString()
        .containsSubsequence("has replaced \"PUT k dark red\"", "entry 1 is \"PUT k green\"");
  }

  @Test
  void silentServerGetsLimitedBytesAndCatchesUpLater() {
    cluster.isolated = follower;
    String value = "x".repeat(1 << 20);
    assertThat(request(leader, "PUT", value)).isCompletedWithValue(Answer.OK);
    cluster.tick(200); // 40 heartbeats, each with the value
    assertThat(cluster.lostBytes >> 20).as("MiB for the silent server").isBetween(20, 26);
    cluster.isolated = -1;
    assertThat(request(follower, "GET", "")).isCompletedWithValue(new Answer(200, value));
  }

  @Test
  void entryThatSurvivesACutIsNotReportedAsReplaced() {
    MinorityEntries entries = new MinorityEntries();
    entries.setCutOff(true);
    entries.proposed(new Entry(1, "x"));
    entries.setCutOff(false);
    entries.applied(1, new Entry(1, "x"));
    entries.applied(2, new Entry(2, "y"));
    assertThat(entries.takeSentences()).last().isEqualTo("applies \"x\" of term 1 after all");
  }

  @Test
  void secondCopyOfACommandHasNoEffect() {
    KeyValueStore store = new KeyValueStore(false);
    assertThat(store.apply("1 PUT k old")).contains(Answer.OK);
    assertThat(store.apply("2 PUT k new")).contains(Answer.OK);
    assertThat(store.apply("1 PUT k old")).isEmpty();
    assertThat(store.apply("")).isEmpty();
    assertThat(store.apply("3 GET k ")).contains(new Answer(200, "new"));
  }

  @Test
  void fullLogRefusesCommandsAndSaysWhatToDo() throws IOException {
    List<Entry> log = Collections.nCopies(KeyValueService.MAX_ENTRIES, new Entry(1, ""));
    cluster.server(0).disk().save(new Saved(1, 0, log), SavedState.NO_SNAPSHOT);
    cluster.start(0);
    assertThat(request(0, "PUT", "v"))
        .isCompletedWithValueMatching(
            full -> full.status() == 507 && full.text().contains("--fresh"));
  }

  @Test
  void noOpWithANullCommandIsReplicatedUnchangedAndApplied() throws IOException {
    Entry noOp = Entries.withoutCommand(1);
    Saved withNoOp = new Saved(1, 0, List.of(noOp));
    OneThreadCluster group =
        start(
            (me, count, saved, outside) ->
                new PlainRaft(me, count, me < 2 ? withNoOp : saved, outside));

    assertThat(group.request(2, "PUT", "k", "v")).isCompletedWithValue(Answer.OK);
    assertThat(group.server(2).disk().saved().log()).startsWith(noOp);
  }

  @Test
  void applyOutOfOrderIsReportedWithTheLineOfTheCaller() {
    RaftServer.Factory skipsAnEntry =
        (me, count, saved, outside) -> {
          outside.apply(2, new Entry(1, ""));
          return new PlainRaft(me, count, saved, outside);
        };
    Throwable failure = catchThrowable(() -> start(skipsAnEntry));
    assertThat(FailureText.thrown(failure, LabServerTest.class))
        .contains("apply of entry 2, but the next entry to apply is 1")
        .containsPattern("at LabServerTest.java:\\d+");
  }
}
