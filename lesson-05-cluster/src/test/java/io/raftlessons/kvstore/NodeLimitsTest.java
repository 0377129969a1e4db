package io.raftlessons.kvstore;

import static io.raftlessons.emptypage.network.Network.MAX_PACKET_BYTES;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.lesson5.PlainStore;
import io.raftlessons.emptypage.run.Answer;
import io.raftlessons.emptypage.run.CallOptions;
import io.raftlessons.emptypage.run.HttpApi;
import io.raftlessons.emptypage.run.OneThreadCluster;
import io.raftlessons.emptypage.run.Program;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.storage.SavedState;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.wire.plain.Wire.Packet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the sessions and the quota of kvstore in simulated time. */
class NodeLimitsTest {
  private static final int MINUTE = 6_000; // in ticks
  private static final int UNTIL_EXPIRY = MINUTE + 1_500;
  private static final String LONG = "x".repeat(400_000);

  private final Program program = new Program(5, true);
  private final OneThreadCluster cluster = new OneThreadCluster(program, program.implementation());
  private final int leader = cluster.leader();
  private final int follower = cluster.follower();

  NodeLimitsTest() throws Exception {}

  @Test
  void keyCountsForAMinuteEvenAfterAQuietTime() {
    cluster.tick(MINUTE);
    call("APPEND", "cart", "book", "order-17");
    cluster.tick(MINUTE);
    assertThat(call("APPEND", "cart", "book", "order-17").text()).isEqualTo("book");
    cluster.tick(UNTIL_EXPIRY);
    assertThat(call("APPEND", "cart", "book", "order-17").text()).isEqualTo("bookbook");
  }

  @Test
  void retryAtTheEndOfTheMinuteCountsEvenIfItReachesTheLeaderLater() {
    call("APPEND", "cart", "book", "order-17");
    cluster.tick(MINUTE - 10);
    cluster.isolated = follower;
    Request order = new Request(HttpApi.NO_CLIENT, 0, "APPEND", "cart", "book");
    var retry = cluster.request(follower, order, new CallOptions("order-17", OptionalInt.empty()));
    cluster.tick(100);
    cluster.isolated = -1;
    cluster.tick(200);
    assertThat(retry.getNow(Answer.NO_OUTCOME).text()).isEqualTo("book");
  }

  @Test
  void lateAttemptOfAnExpiredSessionIsNotExecuted() {
    List<Packet> attempts = attemptsOf(() -> call("APPEND", "cart", "book", "order-17"));
    cluster.tick(UNTIL_EXPIRY);
    deliverAgain(attempts);
    assertThat(call("GET", "cart", "", "").text()).isEqualTo("book");
  }

  @Test
  void callsThatHaveWaitedAtAPausedServerBeyondTheirKeyAreNotExecuted() {
    Request order = new Request(HttpApi.NO_CLIENT, 0, "APPEND", "cart", "book");
    CallOptions key = new CallOptions("order-17", OptionalInt.empty());
    cluster.request(leader, order, key);
    cluster.server(follower).submit(order, key, new CompletableFuture<>());
    cluster.pause(follower, UNTIL_EXPIRY);
    // The second call has waited in the server's socket.
    assertThat(cluster.request(follower, order, key)).isCompletedWithValue(Answer.NOT_DONE);
    cluster.tick(300);
    assertThat(call("GET", "cart", "", "").text()).isEqualTo("book");
  }

  @Test
  void callIsNotExecutedIfItsSessionOpensBetweenALongPauseAndTheNextTick() {
    call("PUT", "k", "a", ""); // the follower's ingress learns which server leads
    Request order = new Request(HttpApi.NO_CLIENT, 0, "APPEND", "cart", "book");
    CallOptions key = new CallOptions("order-17", OptionalInt.empty());
    cluster.request(leader, order, key);
    cluster.server(follower).submit(order, key, new CompletableFuture<>());
    cluster.pause(follower, UNTIL_EXPIRY);
    cluster.server(follower).flush();
    cluster.deliverPackets();
    cluster.tick(300);
    assertThat(call("GET", "cart", "", "").text()).isEqualTo("book");
  }

  @Test
  void manyReadsOfALongValueAreAnsweredAFewAtATime() {
    call("PUT", "k", LONG, "");
    List<CompletableFuture<Answer>> answers =
        Stream.generate(CompletableFuture<Answer>::new).limit(20).toList();
    Request read = new Request(HttpApi.NO_CLIENT, 0, "GET", "k", "");
    answers.forEach(answer -> cluster.server(leader).submit(read, CallOptions.NONE, answer));
    cluster.tick(1);
    assertThat(answers.stream().filter(CompletableFuture::isDone).count()).isBetween(1L, 7L);
    cluster.tick(200);
    assertThat(answers.stream().map(each -> each.getNow(Answer.UNKNOWN).status()))
        .containsOnly(200);
  }

  @Test
  void readsOfALongValueAddNoEntry() {
    call("PUT", "k", LONG, "");
    cluster.tick(5); // the next clock entry is then almost a second away
    int lastIndex = cluster.server(leader).lastIndex();
    for (int i = 0; i < 20; i++) {
      assertThat(call("GET", "k", "", "").status()).isEqualTo(200);
    }
    assertThat(cluster.server(leader).lastIndex()).isEqualTo(lastIndex);
  }

  @Test
  void ingressGoesOnAfterItsIdleSessionHasExpired() {
    call("APPEND", "k", "a", "");
    cluster.tick(UNTIL_EXPIRY);
    int quietIndex = cluster.server(leader).lastIndex();
    cluster.tick(1_000);
    assertThat(cluster.server(leader).lastIndex()).as("a quiet log").isEqualTo(quietIndex);
    assertThat(call("APPEND", "k", "b", "").text()).isEqualTo("ab");
  }

  @Test
  void retriesOfAWaitingWriteAddNoEntry() {
    call("PUT", "k", "a", "");
    List<Packet> attempt = attemptsOf(() -> call("PUT", "k", "again", ""));
    deliverAgain(Collections.nCopies(5, attempt.get(0)));
    assertThat(cluster.server(leader).disk().saved().log())
        .filteredOn(entry -> LabNode.describe(entry.command()).endsWith("again"))
        .as("the answered write, and one entry for five waiting copies")
        .hasSize(2);
  }

  @Test
  void storeThatIsFullOfSessionsKeepsThemAndRecoversByItself() {
    fillWithSessions();
    assertThat(call("PUT", "k", LONG, "key0")).as("a retry").isEqualTo(Answer.OK);
    cluster.tick(UNTIL_EXPIRY);
    assertThat(call("PUT", "k", LONG, "last")).isEqualTo(Answer.OK);
  }

  @Test
  void lateCopyOfARejectedWriteIsNotExecuted() {
    lateCopyIsNotExecuted("late");
  }

  private void lateCopyIsNotExecuted(String idempotencyKey) {
    fillWithSessions();
    List<Packet> attempts =
        attemptsOf(
            () ->
                assertThat(call("PUT", "late", "y".repeat(150_000), idempotencyKey))
                    .isEqualTo(LabNode.FULL));
    call("PUT", "k", "", "deletion");
    cluster.tick(200);
    deliverAgain(attempts);
    assertThat(call("GET", "late", "", "").status()).isEqualTo(404);
  }

  @Test
  void lateCopyOfARejectedWriteOfAUsedSessionIsNotExecuted() {
    call("PUT", "first", "a", "");
    lateCopyIsNotExecuted("");
  }

  @Test
  void fullStoreTakesShorterValuesAndDeletionsAndThenNewData() {
    for (int i = 0; i < 5; i++) {
      assertThat(call("PUT", "big" + i, LONG, "")).isEqualTo(Answer.OK);
      cluster.tick(5);
    }
    assertThat(call("PUT", "more", LONG, "")).isEqualTo(LabNode.FULL);
    assertThat(call("PUT", "big0", "short", "")).isEqualTo(Answer.OK);
    assertThat(call("PUT", "big1", "", "")).isEqualTo(Answer.OK);
    cluster.tick(200);
    assertThat(call("PUT", "more", LONG + LONG, "")).isEqualTo(Answer.OK);
    assertThat(state(follower).contains("big1")).isFalse();
  }

  @Test
  void burstOfAppendsToALongValueKeepsTheSnapshotSmall() {
    call("PUT", "k", LONG, "");
    appendInABurst();
  }

  @Test
  void burstOfAppendsToAValueOfVersion010KeepsTheSnapshotSmall() throws IOException {
    Snapshot old = new Snapshot(3, 9, Set.of(0, 1, 2), "k " + LONG + ";");
    for (int server = 0; server < 3; server++) {
      cluster.server(server).disk().save(new Saved(9, 0, List.of()), old);
      cluster.start(server);
    }
    cluster.tick(200);
    for (int server = 0; server < 3; server++) {
      cluster.server(server).compact(); // the value moves into a snapshot of the new format
      cluster.start(server);
    }
    cluster.tick(200);
    appendInABurst();
  }

  private void appendInABurst() {
    List<CompletableFuture<Answer>> answers =
        Stream.generate(CompletableFuture<Answer>::new).limit(25).toList();
    Request append = new Request(HttpApi.NO_CLIENT, 0, "APPEND", "k", "a");
    answers.forEach(
        answer -> cluster.server(cluster.leader()).submit(append, CallOptions.NONE, answer));
    cluster.tick(10);
    assertThat(state(leader).length()).isLessThan(MAX_PACKET_BYTES / 2);
    long done =
        answers.stream().filter(each -> each.getNow(Answer.UNKNOWN).status() == 200).count();
    assertThat(call("GET", "k", "", "").text().length() - LONG.length())
        .isPositive()
        .isEqualTo(done);
  }

  @Test
  void restoredServerRejectsTheSameWritesAsTheOthers() throws IOException {
    fillWithSessions();
    cluster.tick(10);
    cluster.server(follower).compact();
    cluster.start(follower);
    assertThat(call("PUT", "other", LONG, "")).isEqualTo(LabNode.FULL);
    cluster.tick(10);
    assertThat(state(follower).hashCode()).isEqualTo(state(leader).hashCode());
  }

  @Test
  void lastWriteOfAQuietClusterGetsIntoASnapshot() {
    call("PUT", "color", "blue", "");
    cluster.tick(300);
    assertThat(cluster.server(leader).disk().snapshot().state()).contains("color blue");
  }

  @Test
  void serversWithDifferentOldSnapshotsAgreeAndKeepTheOldKeys() throws IOException {
    String session = "korder-17/" + UUID.nameUUIDFromBytes("APPEND cart Zbook".getBytes(UTF_8));
    List<Entry> log =
        Stream.of("session n1f.0/", "session " + session, "store 2000000001 1 APPEND cart Zbook")
            .map(command -> new Entry(9, command))
            .toList();
    String state = "\0sessions-1 n1f.0/ " + session + "\ncart Zbook;2000000001 1 Zbook;";
    cluster
        .server(0)
        .disk()
        .save(new Saved(9, 0, List.of()), new Snapshot(3, 9, Set.of(0, 1, 2), state));
    cluster.server(1).disk().save(new Saved(9, 0, log), SavedState.NO_SNAPSHOT);
    cluster.server(2).disk().save(new Saved(9, 0, log), SavedState.NO_SNAPSHOT);
    for (int server = 0; server < 3; server++) {
      cluster.start(server);
    }
    assertThat(call("APPEND", "cart", "Zbook", "order-17").text()).isEqualTo("Zbook");
    cluster.tick(UNTIL_EXPIRY);
    assertThat(state(0)).isEqualTo(state(1)).endsWith("\ncart Zbook;");
  }

  @Test
  void storeOfVersion010StopsAtANewEntryInsteadOfSkippingIt() {
    call("PUT", "k", "a", "");
    List<Entry> log = cluster.server(leader).disk().saved().log();
    String command = log.get(log.size() - 1).command();
    assertThat(command).as("0.10 skips other entries").startsWith("store ");
    assertThatThrownBy(() -> new PlainStore(null).apply(command.substring("store ".length())))
        .hasMessageContaining("needs-version-0.11");
  }

  private Answer call(String method, String key, String value, String idempotencyKey) {
    Request request = new Request(HttpApi.NO_CLIENT, 0, method, key, value);
    CallOptions options = new CallOptions(idempotencyKey, OptionalInt.empty());
    return cluster.request(follower, request, options).getNow(Answer.NO_OUTCOME);
  }

  /** Writes one value with several idempotency keys, whose sessions each keep a copy. */
  private void fillWithSessions() {
    for (int i = 0; i < 6; i++) {
      assertThat(call("PUT", "k", LONG, "key" + i)).isEqualTo(Answer.OK);
    }
    assertThat(call("PUT", "k", LONG, "last")).isEqualTo(LabNode.FULL);
  }

  /** Returns the packets in which the follower forwards a call. */
  private List<Packet> attemptsOf(Runnable call) {
    List<Packet> packets = new ArrayList<>();
    cluster.observer = packets::add;
    call.run();
    cluster.observer = packet -> {};
    packets.removeIf(packet -> packet.getFrom() != follower || packet.getPayloadsCount() == 0);
    assertThat(packets.size()).isPositive();
    return packets;
  }

  private void deliverAgain(List<Packet> attempts) {
    attempts.forEach(cluster.server(leader)::receive);
    cluster.tick(10);
  }

  private String state(int server) {
    cluster.server(server).compact();
    return cluster.server(server).disk().snapshot().state();
  }
}
