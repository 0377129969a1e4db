package io.raftlessons.emptypage.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlessons.course.UsageException;
import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.ingress.Ingress.Attempt;
import io.raftlessons.emptypage.ingress.Ingress.Call;
import io.raftlessons.emptypage.lesson5.PlainRaft;
import io.raftlessons.emptypage.lesson5.PlainStore;
import io.raftlessons.emptypage.replica.RaftReplica;
import io.raftlessons.emptypage.run.finale.Caller;
import io.raftlessons.emptypage.run.finale.ChaosHistory;
import io.raftlessons.emptypage.run.finale.TestClient;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.emptypage.store.Store.StoreOutside;
import io.raftlessons.kvstore.LabNode;
import io.raftlessons.replication.history.Operation;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * Runs the servers of {@code ./lab raft run} on one thread, with our solutions of lessons 3 to 5.
 */
class LaterLessonsTest {
  /** A value that fills the store, together with its copy in the session. */
  private static final String FILLING = "x".repeat(1_499_500);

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
    assertThat(cluster.server(cluster.leader()).voters()).hasSize(3).doesNotContain(first);
    assertThat(cluster.reports).anyMatch(line -> line.matches("s3 voters \\d+ s0,s1,s2,s3"));
  }

  @Test
  void onlyTheServerThatWasAwayNeedsASnapshot() throws Exception {
    OneThreadCluster cluster = start(4);
    int away = cluster.follower();
    cluster.isolated = away;
    for (int i = 0; i < 2 * RaftReplica.SNAPSHOT_ENTRIES; i++) {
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
    assertThat(cluster.server(away).disk().saved().log())
        .hasSizeLessThan(RaftReplica.SNAPSHOT_ENTRIES);
  }

  @Test
  void forcedSnapshotCancelsThePlannedOlderOne() throws Exception {
    List<Object> indexes = new ArrayList<>();
    Implementation.Constructor recording =
        (me, servers, saved, snapshot, outside) -> {
          var raft = new PlainRaft(me, servers, saved, snapshot, outside);
          InvocationHandler spy =
              (proxy, method, arguments) -> {
                if (me == 0 && method.getName().equals("compact")) {
                  indexes.add(arguments[0]);
                }
                return method.invoke(raft, arguments);
              };
          Class<?> type = raft.getClass();
          return (RaftServer)
              Proxy.newProxyInstance(type.getClassLoader(), type.getInterfaces(), spy);
        };
    var cluster = new OneThreadCluster(new Program(4, true), Implementation.of(recording));
    for (int i = 0; i < RaftReplica.SNAPSHOT_ENTRIES + 2; i++) {
      cluster.request(0, "PUT", "k", "v");
    }
    cluster.server(0).compact();
    cluster.tick(50);
    assertThat(indexes).hasSize(1);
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

  private static Answer appendAndLose(OneThreadCluster cluster, int server, int answers) {
    Request request = new Request(HttpApi.NO_CLIENT, 0, "APPEND", "k", "a");
    return answer(cluster.request(server, request, new CallOptions("", OptionalInt.of(answers))));
  }

  @Test
  void restartedNodeUsesANewSession() throws Exception {
    OneThreadCluster cluster = start(5);
    int server = cluster.follower();
    for (String word : List.of("a", "b", "c")) {
      cluster.start(server);
      cluster.append(server, word, "");
    }
    assertThat(answer(cluster.request(server, "GET", "k", "")).text()).isEqualTo("abc");
  }

  /** "Aa" and "BB" have the same hash code. */
  @Test
  void eachKeyCountsOnceThroughAllNodesAndAfterASnapshot() throws Exception {
    OneThreadCluster cluster = start(5);
    assertThat(cluster.append(0, "a", "Aa").text()).isEqualTo("a");
    assertThat(cluster.append(1, "a", "BB").text()).isEqualTo("aa");
    assertThat(cluster.append(1, "a", "Aa/ b").text()).isEqualTo("aaa");
    cluster.tick(20);
    for (int server = 0; server < 3; server++) {
      assertThat(cluster.server(server).compact()).isTrue();
      cluster.start(server);
    }
    assertThat(cluster.append(2, "a", "Aa").text()).as("in an election").isEqualTo("a");
    assertThat(cluster.append(0, "a", "BB").text()).isEqualTo("aa");
    assertThat(cluster.append(0, "b", "").text()).isEqualTo("aaab");
  }

  @Test
  void keyOfAnotherRequestIsRejectedEvenByANodeThatHasNoLog() throws Exception {
    OneThreadCluster cluster = start(5);
    cluster.append(0, "a", "order-17");
    cluster.start(3);
    assertThat(cluster.append(0, "b", "order-17")).isEqualTo(Answer.KEY_IN_USE);
    assertThat(cluster.append(3, "b", "order-17")).isEqualTo(Answer.KEY_IN_USE);
    assertThat(cluster.append(3, "a", "order-17").text()).isEqualTo("a");
  }

  @Test
  void lostAnswersEndInDoneOrUnknownAndCountOnce() throws Exception {
    OneThreadCluster cluster = start(5);
    assertThat(appendAndLose(cluster, cluster.follower(), 1).text()).isEqualTo("a");
    assertThat(appendAndLose(cluster, 0, Caller.ALL_ANSWERS)).isEqualTo(Answer.UNKNOWN);
    assertThat(answer(cluster.request(0, "GET", "k", "")).text()).isEqualTo("aa");
  }

  @Test
  void callAtTheOnlyRunningFollowerIsNotDone() throws Exception {
    OneThreadCluster cluster = start(5);
    int last = cluster.follower();
    cluster.kill((last + 1) % 3);
    cluster.kill((last + 2) % 3);
    assertThat(appendAndLose(cluster, last, 0)).isEqualTo(Answer.NOT_DONE);
    cluster.start((last + 1) % 3);
    assertThat(answer(cluster.request(last, "GET", "k", "")).status()).isEqualTo(404);
  }

  @Test
  void refusedRetryOfAnAppliedWriteAdvisesTheSameKey() throws Exception {
    OneThreadCluster cluster = start(5);
    int last = cluster.follower();
    cluster.append(last, "a", "order-17");
    cluster.kill((last + 1) % 3);
    cluster.kill((last + 2) % 3);
    Request retry = new Request(HttpApi.NO_CLIENT, 0, "APPEND", "k", "a");
    CallOptions options = new CallOptions("order-17", OptionalInt.of(0));
    assertThat(answer(cluster.request(last, retry, options)).text())
        .contains("not done", "retry with the same key");

    cluster.start((last + 1) % 3);
    assertThat(cluster.append(last, "a", "order-17").text()).isEqualTo("a");
  }

  @Test
  void ourStoreReadsThroughTheLogOfARaftWithoutReadIndex() throws Exception {
    Program program = new Program(5, true);
    Implementation classes = new Program(4, true).implementation().withStore(PlainStore::new);
    OneThreadCluster cluster = new OneThreadCluster(program, classes);
    cluster.append(0, "a", "");
    assertThat(answer(cluster.request(1, "GET", "k", "")).text()).isEqualTo("a");
  }

  /** An ingress that reports no outcome, and throws an exception for the key "boom". */
  private static final class MyIngressWithBugs implements Ingress {
    @Override
    public void call(Call call) {
      if (call.key().equals("boom")) {
        throw new IllegalStateException("boom");
      }
    }

    @Override
    public void tick() {}

    @Override
    public void answered(Attempt attempt, String value) {}

    @Override
    public void refused(Attempt attempt, int leader) {}
  }

  @Test
  void ingressThatThrowsOrNeverReportsIsNamedWithItsStage() throws Exception {
    OneThreadCluster cluster =
        OneThreadCluster.withIngress((me, servers, outside) -> new MyIngressWithBugs());
    assertThat(appendAndLose(cluster, 0, 0).text()).contains("MyIngress", "./lab raft 7");
    assertThat(answer(cluster.request(0, new Request(7, 1, "PUT", "k", "v")))).isEqualTo(Answer.OK);
    Throwable failure = catchThrowable(() -> cluster.request(0, "GET", "boom", ""));
    assertThat(FailureText.thrown(failure, PlainStore.class)).contains("MyIngress", "./lab raft 7");
  }

  @Test
  void callerReportsAKeyThatCountsTwice() {
    List<Caller.Node> nodes =
        List.of(
            (method, path, body, options) -> new Answer(200, body),
            (method, path, body, options) -> new Answer(200, body + body));
    assertThatThrownBy(() -> new Caller('m', history()).writeWithKey(nodes))
        .hasMessageContainingAll("gets \"m1\"", "gets \"m1m1\"", "same Idempotency-Key");
  }

  @Test
  void callerAllowsAnUnknownWriteOnceAndANotDoneWriteNever() throws Exception {
    assertThat(verdict(Answer.UNKNOWN, "")).isEmpty();
    assertThat(verdict(Answer.UNKNOWN, "m1")).isEmpty();
    assertThat(verdict(Answer.UNKNOWN, "m1m1")).contains("unknown outcome", "more than once");
    assertThat(verdict(Answer.NOT_DONE, "")).isEmpty();
    assertThat(verdict(Answer.NOT_DONE, "m1")).contains("is told \"not done\"", "./lab raft 7");
  }

  /** Lets a caller append m1 with an outcome, and read a value. Returns the contradiction. */
  private static String verdict(Answer outcome, String value) throws Exception {
    ChaosHistory history = history();
    Caller caller = new Caller('m', history);
    Operation write = caller.write((method, path, body, options) -> outcome, OptionalInt.empty());
    caller.read((method, path, body, options) -> new Answer(200, value), write.key());
    return history.check().orElse("");
  }

  @Test
  void fullStoreRefusesWritesAndStillReads() throws Exception {
    OneThreadCluster cluster = start(5);
    int leader = cluster.leader();
    // The session has a copy of the value.
    cluster.request(leader, new Request(7, 1, "PUT", "k", FILLING));
    cluster.tick(10);
    assertThat(answer(cluster.request(leader, "PUT", "a", "b".repeat(1_000))))
        .isEqualTo(LabNode.FULL);
    assertThat(answer(cluster.request(leader, "GET", "a", "")).status()).isEqualTo(404);
  }

  @Test
  void fullStoreConfirmsTheRetryOfAnAppliedWrite() throws Exception {
    OneThreadCluster cluster = start(5);
    Request write = new Request(7, 1, "PUT", "k", FILLING);
    cluster.request(cluster.leader(), write);
    cluster.tick(10);
    assertThat(answer(cluster.request(cluster.follower(), write))).isEqualTo(Answer.OK);
  }

  /** Starts lesson 5 with a store that calls {@code answer} only on the leader. */
  private static OneThreadCluster startWithSilentFollowers() throws Exception {
    Program program = new Program(5, true);
    Function<StoreOutside, Store> store = outside -> new PlainStore(new LeaderAnswers(outside));
    return new OneThreadCluster(program, program.implementation().withStore(store));
  }

  private record LeaderAnswers(StoreOutside outside) implements StoreOutside {
    @Override
    public boolean isLeader() {
      return outside.isLeader();
    }

    @Override
    public void propose(String command) {
      outside.propose(command);
    }

    @Override
    public void read(int id) {
      outside.read(id);
    }

    @Override
    public void answer(int client, int number, String value) {
      if (isLeader()) {
        outside.answer(client, number, value);
      }
    }
  }

  @Test
  void fullStoreConfirmsARetryThroughAFollowerWhoseStoreNeverAnswers() throws Exception {
    OneThreadCluster cluster = startWithSilentFollowers();
    Request write = new Request(7, 1, "PUT", "k", FILLING);
    cluster.request(cluster.leader(), write);
    cluster.tick(30);
    assertThat(answer(cluster.request(cluster.follower(), write))).isEqualTo(Answer.OK);
  }

  @Test
  void newLeaderRefusesANumberBelowThatOfARead() throws Exception {
    OneThreadCluster cluster = start(5);
    Request write = new Request(7, 1, "APPEND", "k", "a");
    cluster.request(cluster.leader(), write);
    cluster.request(cluster.leader(), new Request(7, 2, "GET", "k", ""));
    cluster.kill(cluster.leader());
    cluster.tick(200);
    assertThat(answer(cluster.request(cluster.leader(), write)).status()).isEqualTo(409);
  }

  @Test
  void sessionOfANamedClientOutlastsAnIdempotencyKeyAndARejection() throws Exception {
    OneThreadCluster cluster = start(5);
    Request write = new Request(7, 1, "APPEND", "k", "a");
    cluster.request(0, write);
    cluster.append(0, "b", "order-17");
    Request tooLarge = new Request(7, 2, "PUT", "k", FILLING + FILLING);
    assertThat(answer(cluster.request(0, tooLarge))).isEqualTo(LabNode.FULL);
    cluster.tick(7_500);
    for (int server = 0; server < 3; server++) {
      cluster.start(server);
    }
    assertThat(answer(cluster.request(1, write)).text()).isEqualTo("a");
    assertThat(cluster.append(0, "c; ü", "order-17").text()).isEqualTo("abc; ü");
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
