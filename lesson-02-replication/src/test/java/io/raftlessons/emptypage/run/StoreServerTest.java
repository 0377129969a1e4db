package io.raftlessons.emptypage.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlessons.emptypage.PlainRaft;
import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.AppendEntriesReply;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.RaftServer.RequestVoteReply;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.wire.Envelope;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs three servers with {@link PlainRaft} on one thread. */
class StoreServerTest {
  private final List<StoreServer> servers = new ArrayList<>();
  private final List<Journal> journals = new ArrayList<>();
  private final ArrayDeque<Envelope> network = new ArrayDeque<>();

  /** The name of the server that neither sends nor receives; "" if all are connected. */
  private String isolated = "";

  private int leader;
  private int follower;
  private int requests;

  @BeforeEach
  void electALeader() throws IOException {
    for (int me = 0; me < 3; me++) {
      journals.add(new Journal(JournalTest.simulatedDisk(me)));
      servers.add(start(PlainRaft::new, me));
    }
    tick(200);
    while (servers.get(leader).leaderTerm() == 0) {
      leader++;
    }
    follower = (leader + 1) % 3;
  }

  private StoreServer start(RaftServer.Factory factory, int me) {
    return new StoreServer(
        factory, me, journals.get(me), sent -> network.add(sent.build()), new Random(me));
  }

  private void tick(int ticks) {
    for (int i = 0; i < ticks; i++) {
      servers.forEach(StoreServer::tick);
      while (!network.isEmpty()) {
        Envelope next = network.remove();
        if (!next.getFrom().equals(isolated) && !next.getTo().equals(isolated)) {
          servers.get(StoreServer.NAMES.indexOf(next.getTo())).receive(next);
        }
      }
    }
  }

  private CompletableFuture<Answer> request(int server, String method, String value) {
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    servers
        .get(server)
        .submit(KeyValueStore.command("id" + ++requests, method, "k", value), answer);
    tick(200);
    return answer;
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
    isolated = StoreServer.NAMES.get(leader);
    assertThat(request(follower, "PUT", "new")).isCompletedWithValue(Answer.OK);
    CompletableFuture<Answer> read = request(leader, "GET", "");
    assertThat(read).isNotDone();
    assertThat(journals.get(leader).saved().log())
        .filteredOn(entry -> entry.command().contains("GET"))
        .as("retries are not appended")
        .hasSize(1);
    isolated = "";
    tick(200);
    assertThat(read).isCompletedWithValue(new Answer(200, "new"));
  }

  @Test
  void secondCopyOfACommandHasNoEffect() {
    KeyValueStore store = new KeyValueStore();
    assertThat(store.apply("1 PUT k old")).contains(Answer.OK);
    assertThat(store.apply("2 PUT k new")).contains(Answer.OK);
    assertThat(store.apply("1 PUT k old")).isEmpty();
    assertThat(store.apply("")).isEmpty();
    assertThat(store.apply("3 GET k ")).contains(new Answer(200, "new"));
  }

  @Test
  void fullLogRefusesCommandsAndSaysWhatToDo() throws IOException {
    List<Entry> log = Collections.nCopies(StoreServer.MAX_ENTRIES, new Entry(1, ""));
    journals.get(0).save(new Saved(1, 0, log));
    servers.set(0, start(PlainRaft::new, 0));
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    servers.get(0).submit("1 PUT k v", answer);
    assertThat(answer)
        .isCompletedWithValueMatching(
            full -> full.status() == 507 && full.text().contains("--fresh"));
  }

  @Test
  void applyOutOfOrderIsReportedWithTheLineOfTheCaller() {
    RaftServer.Factory skipsAnEntry =
        (me, count, saved, outside) -> {
          outside.apply(2, new Entry(1, ""));
          return new PlainRaft(me, count, saved, outside);
        };
    Throwable failure = catchThrowable(() -> start(skipsAnEntry, 0));
    assertThat(FailureText.thrown(failure, StoreServerTest.class))
        .contains("apply of entry 2, but the next entry to apply is 1")
        .containsPattern("at StoreServerTest.java:\\d+");
  }

  @Test
  void messagesKeepAllFieldsInEnvelopes() {
    for (Message message :
        List.of(
            new RequestVote(1, 2, 3),
            new RequestVoteReply(1, true),
            new RequestVoteReply(1, false),
            new AppendEntries(1, 2, 3, List.of(new Entry(4, "ü"), new Entry(5, "")), 6),
            new AppendEntriesReply(1, true, 2, 3, 4, -1))) {
      assertThat(Envelopes.unwrap(Envelopes.wrap(message).build())).isEqualTo(message);
    }
  }
}
