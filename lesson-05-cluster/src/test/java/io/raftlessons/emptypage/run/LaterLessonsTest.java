package io.raftlessons.emptypage.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.UsageException;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.lesson5.PlainStore;
import io.raftlessons.emptypage.run.TestClient.RequestFailed;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.emptypage.store.Store.StoreOutside;
import io.raftlessons.replication.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * Runs the servers of {@code ./lab raft run} on one thread, with our solutions of lessons 3 to 5.
 */
class LaterLessonsTest {
  private static OneThreadCluster start(int lesson) throws Exception {
    Program program = new Program(lesson, true);
    return new OneThreadCluster(program, program.implementation());
  }

  /** Starts lesson 5 with a store that passes each request through a function. */
  private static OneThreadCluster startWith(UnaryOperator<Request> filter) throws Exception {
    Program program = new Program(5, true);
    Function<StoreOutside, Store> store = outside -> new FilteredStore(outside, filter);
    Implementation classes = program.implementation().withStore(store);
    return new OneThreadCluster(program, classes);
  }

  private static Answer answer(CompletableFuture<Answer> answer) {
    assertThat(answer).isCompleted();
    return answer.join();
  }

  @Test
  void addedServerAnswersAfterTheLeaderWasRemoved() throws Exception {
    OneThreadCluster cluster = start(3);
    int first = cluster.leader();
    cluster.request(first, "PUT", "k", "v");
    cluster.start(3);
    for (int attempt = 0; attempt < 2; attempt++) {
      cluster.server(first).changeVoter(3, true);
      cluster.tick(20);
    }
    cluster.server(first).changeVoter(first, false);
    assertThat(answer(cluster.request(3, "GET", "k", "")).text()).isEqualTo("v");
    cluster.tick(100);
    assertThat(cluster.server(cluster.leader()).journal().voters())
        .hasSize(3)
        .doesNotContain(first);
    assertThat(cluster.reports).anyMatch(line -> line.matches("s3 voters \\d+ s0,s1,s2,s3"));
  }

  @Test
  void onlyTheServerThatWasAwayNeedsASnapshot() throws Exception {
    OneThreadCluster cluster = start(4);
    int away = cluster.follower();
    cluster.isolated = away;
    for (int i = 0; i < 2 * StoreServer.SNAPSHOT_ENTRIES; i++) {
      cluster.request(cluster.leader(), "PUT", "key" + i, "value" + i);
    }
    cluster.isolated = -1;
    cluster.tick(200);
    assertThat(cluster.reports)
        .filteredOn(line -> line.contains("installed"))
        .singleElement()
        .asString()
        .startsWith(Servers.name(away));
    cluster.start(away);
    assertThat(answer(cluster.request(away, "GET", "key1", "")).text()).isEqualTo("value1");
    assertThat(cluster.server(away).journal().saved().log())
        .hasSizeLessThan(StoreServer.SNAPSHOT_ENTRIES);
  }

  @Test
  void retryThroughAnotherServerCountsOnceAndAnOldNumberIsRefused() throws Exception {
    OneThreadCluster cluster = start(5);
    Request first = new Request(7, 1, "APPEND", "k", "a");
    for (int server = 0; server < 3; server++) {
      assertThat(answer(cluster.request(server, first)).text()).isEqualTo("a");
    }
    assertThat(answer(cluster.request(0, new Request(7, 2, "APPEND", "k", "b"))).text())
        .isEqualTo("ab");
    assertThat(answer(cluster.request(1, first)).status()).isEqualTo(409);
    assertThat(answer(cluster.request(2, "GET", "other", "")).status()).isEqualTo(404);
  }

  @Test
  void ordinaryRequestsKeepTheirClientAndItsNumbersAcrossRestarts() throws Exception {
    List<Request> seen = new ArrayList<>();
    OneThreadCluster cluster =
        startWith(
            request -> {
              seen.add(request);
              return request;
            });
    int server = cluster.follower();
    cluster.isolated = server;
    assertThat(cluster.request(server, "APPEND", "k", "a")).isNotDone();
    cluster.isolated = -1;
    for (String value : List.of("b", "c")) {
      cluster.start(server);
      cluster.tick(200);
      cluster.request(server, "APPEND", "k", value);
    }
    assertThat(seen.stream().distinct().map(Request::number)).containsExactly(1, 2, 3);
    assertThat(seen.stream().map(Request::client).distinct()).hasSize(1);
    assertThat(answer(cluster.request(server, "GET", "k", "")).text()).isEqualTo("abc");
  }

  @Test
  void fullStoreRefusesWritesAndStillReads() throws Exception {
    OneThreadCluster cluster = start(5);
    int leader = cluster.leader();
    // The session has a copy of the value.
    cluster.request(leader, new Request(7, 1, "PUT", "k", "x".repeat(Service.MAX_STATE_CHARS / 2)));
    cluster.tick(10);
    assertThat(answer(cluster.request(leader, "PUT", "a", "b"))).isEqualTo(Service.STATE_FULL);
    assertThat(answer(cluster.request(leader, "GET", "a", "")).status()).isEqualTo(404);
  }

  @Test
  void fullStoreConfirmsTheRetryOfAnAppliedWrite() throws Exception {
    OneThreadCluster cluster = start(5);
    Request write = new Request(7, 1, "PUT", "k", "x".repeat(Service.MAX_STATE_CHARS / 2));
    cluster.request(cluster.leader(), write);
    cluster.tick(10);
    assertThat(answer(cluster.request(cluster.follower(), write))).isEqualTo(Answer.OK);
  }

  @Test
  void testClientDoesNotBlameAStoreThatIsFull() {
    TestClient client =
        new TestClient('a', 7, (method, path, body) -> Service.STATE_FULL, history());
    assertThatThrownBy(client::write)
        .isInstanceOf(UsageException.class)
        .hasMessageContainingAll("no verdict", "--fresh");
  }

  @Test
  void testClientReportsARetryThatWasAppliedAgain() throws Exception {
    assertThat(verdict(startWith(request -> request))).isEmpty();
    List<Request> seen = new ArrayList<>();
    UnaryOperator<Request> appliesRetries =
        request -> {
          boolean retry = seen.contains(request);
          seen.add(request);
          // The store answers the retry, and also applies it in the name of another client.
          return retry ? new Request(99, 1, "APPEND", request.key(), request.value()) : request;
        };
    assertThat(verdict(startWith(appliesRetries)))
        .contains("a2 was applied more than once", "sessions");
  }

  @Test
  void testClientReportsAMissingWrite() throws Exception {
    UnaryOperator<Request> overwrites =
        old ->
            old.method().equals("APPEND")
                ? new Request(old.client(), old.number(), "PUT", old.key(), old.value())
                : old;
    assertThat(verdict(startWith(overwrites)))
        .contains("appends a2 and gets \"a2\"", "write is missing");
  }

  @Test
  void testClientReportsARetryWithAnotherAnswer() throws Exception {
    AtomicLong numbers = new AtomicLong();
    TestClient client =
        new TestClient(
            'a',
            7,
            (method, path, body) -> new Answer(200, body.repeat((int) numbers.incrementAndGet())),
            history());
    Operation write = client.write();
    assertThatThrownBy(() -> client.repeat(write))
        .isInstanceOf(RequestFailed.class)
        .hasMessageContainingAll("gets \"a1\"", "gets \"a1a1\"", "request 1 of client a");
  }

  private static ChaosHistory history() {
    return new ChaosHistory("k", new AtomicLong()::incrementAndGet);
  }

  /** Lets a test client write twice, retry and read. Returns the contradiction, or "". */
  private static String verdict(OneThreadCluster cluster) throws Exception {
    TestClient.Connection connection =
        (method, path, body) -> {
          String[] words = path.substring(HttpApi.PATH.length()).split("\\?client=7&number=", 2);
          String operation = method.equals("POST") ? "APPEND" : method;
          Request request = new Request(7, Integer.parseInt(words[1]), operation, words[0], body);
          return answer(cluster.request(cluster.leader(), request));
        };
    ChaosHistory history = history();
    TestClient client = new TestClient('a', 7, connection, history);
    client.write();
    Operation second = client.write();
    client.repeat(second);
    client.read(second.key());
    return history.check().orElse("");
  }

  /** Our store, with a filter before it. If the filter changes the client, both requests count. */
  private static final class FilteredStore implements Store {
    private final Store store;
    private final UnaryOperator<Request> filter;

    FilteredStore(StoreOutside outside, UnaryOperator<Request> filter) {
      store = new PlainStore(outside);
      this.filter = filter;
    }

    @Override
    public void request(Request request) {
      Request filtered = filter.apply(request);
      store.request(filtered);
      if (filtered.client() != request.client()) {
        store.request(request);
      }
    }

    @Override
    public void apply(String command) {
      store.apply(command);
    }

    @Override
    public String snapshot() {
      return store.snapshot();
    }

    @Override
    public void restore(String snapshot) {
      store.restore(snapshot);
    }

    @Override
    public void readable(int id) {
      store.readable(id);
    }
  }
}
