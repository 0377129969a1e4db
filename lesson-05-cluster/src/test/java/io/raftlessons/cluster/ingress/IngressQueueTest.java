package io.raftlessons.cluster.ingress;

import static io.raftlessons.cluster.ingress.ManyClientsTest.answer;
import static io.raftlessons.cluster.ingress.ManyClientsTest.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import io.raftlessons.cluster.config.ClientBudget;
import io.raftlessons.cluster.config.MemoryBudget;
import io.raftlessons.cluster.http.HttpSecurity;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the time limits of clients that wait at an ingress with a single turn. */
@Tag("slow")
class IngressQueueTest {
  private static final Duration SHORT = Duration.ofSeconds(1);
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final String ADD =
      "POST /Counter/k/add HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\n1";
  private static final String OK = "HTTP/1.1 200 ";
  private static final String UNAVAILABLE = "HTTP/1.1 503 ";
  private static final String OVERDUE = "waited too long for a leader; it was not done";

  private final Closer sockets = Closer.create();
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private IngressFixture http;

  private void start(int connections, Duration timeout, Duration idle, Duration arrival) {
    ClientBudget clients =
        new ClientBudget(MemoryBudget.OF_THIS_PROCESS, false, connections, false, 1);
    http =
        new IngressFixture(
            ManyClientsTest.DEPLOYMENT, HttpSecurity.NONE, clients, timeout, idle, arrival);
  }

  @AfterEach
  void stop() throws IOException {
    freeTurn();
    http.services().calls.close();
    sockets.close();
    http.close();
  }

  private Socket ask(String request) throws IOException {
    return send(sockets.register(http.connect()), request);
  }

  private static String get(String path) {
    return "GET " + path + " HTTP/1.1\r\nHost: x\r\n\r\n";
  }

  private static String with(String header, String request) {
    return request.replace("Host:", header + "\r\nHost:");
  }

  /** Takes the turn until {@link #freeTurn}, whatever the request timeout is. */
  private void takeTurn() throws IOException {
    CompletableFuture<Void> taken = new CompletableFuture<>();
    // The router's loop blocks, so the call neither is accepted nor times out.
    http.loop.execute(released::join);
    http.loop.breakWith(() -> taken.complete(null));
    ask(get("/Greeter/greet"));
    assertThat(taken).succeedsWithin(LONG);
  }

  private void freeTurn() {
    released.complete(null);
  }

  /** Returns when the ingress has closed a new connection because it is idle. */
  private void awaitIdleTimeout() throws IOException {
    assertThat(ask("").getInputStream().read()).isNegative();
  }

  private double gauge(String name) {
    return http.registry.get("raft.ingress." + name).gauge().value();
  }

  @Test
  void outageRefusesQueuedRequestsThatNeedALeaderAndNeverRunsThem() throws IOException {
    start(64, SHORT, SHORT.multipliedBy(2), LONG);
    List<Socket> refused = new ArrayList<>();
    http.knowsLeader = false;
    takeTurn();
    refused.add(ask(ADD));
    refused.add(ask(with("x-reads: stale", ADD)));
    refused.add(ask(with("idempotency-key: k", get("/Greeter/greet/send"))));
    for (String path :
        List.of(
            "/Counter/k/get",
            "/Greeter/greet",
            "/Unknown/greet",
            "/restate/output/inv_1",
            "/restate/workflow/Order/1/attach")) {
      refused.add(ask(get(path)));
    }
    Socket health = ask(get("/restate/health"));
    Socket attach = ask(get("/restate/attach/inv_1"));
    Socket stale = ask(with("x-reads: stale", get("/Counter/k/get")));
    awaitIdleTimeout();
    freeTurn();

    for (Socket client : refused) {
      assertThat(answer(client)).startsWith(UNAVAILABLE).contains(OVERDUE, "Retry-After");
    }
    assertThat(answer(health)).startsWith(UNAVAILABLE).contains("knows no leader");
    assertThat(answer(attach)).startsWith("HTTP/1.1 404 ");
    assertThat(answer(stale)).doesNotContain(OVERDUE);
    assertThat(http.services().running()).as("only the call that had the turn").isOne();
    assertThat(answer(ask(ADD))).endsWith("\n1");
  }

  @Test
  void queuedRequestRunsIfALeaderIsBackAtItsTurn() throws IOException {
    start(64, SHORT, SHORT.multipliedBy(2), LONG);
    http.knowsLeader = false;
    takeTurn();
    Socket queued = ask(ADD);
    awaitIdleTimeout();
    http.knowsLeader = true;
    freeTurn();
    assertThat(answer(queued)).startsWith(OK);
  }

  @Test
  void outageCountsTheWaitForAConnection() throws IOException {
    start(1, SHORT, LONG, LONG);
    http.knowsLeader = false;
    http.group.hold();
    Socket first = ask(ADD);
    Socket unaccepted = ask(ADD);
    assertThat(answer(first)).startsWith(UNAVAILABLE);
    first.close();
    assertThat(answer(unaccepted)).contains(OVERDUE);
  }

  @Test
  void queuedRequestOutlastsTheIdleTimeout() throws IOException {
    start(64, LONG, SHORT, LONG);
    takeTurn();
    Socket queued = ask(ADD);
    awaitIdleTimeout();
    freeTurn();
    assertThat(answer(queued)).startsWith(OK);
  }

  @Test
  void connectionStaysOpenAfterABodyThatFollowsItsHeadLate() throws IOException {
    start(64, LONG, LONG, Duration.ofSeconds(2));
    // This route answers at once, so no check sees the request together with its whole body.
    Socket client = ask(with("Expect: 100-continue\r\nContent-Length: 1", get("/restate/health")));
    client.getInputStream().skipNBytes("HTTP/1.1 100 Continue\r\n\r\n".length());
    assertThat(answer(ask(ADD))).as("a check has passed the turn on").startsWith(OK);
    assertThat(answer(send(client, "1"))).startsWith(OK);
    assertThat(answer(ask("GET /unfinished"))).startsWith("HTTP/1.1 408 ");
    assertThat(answer(send(client, ADD))).startsWith(OK);
  }

  @Test
  void metricsShowTheTurnsAndTheQueue() throws IOException {
    start(64, LONG, LONG, LONG);
    takeTurn();
    ask(ADD);
    ask(ADD);
    await().until(() -> gauge("queued.requests") == 2);
    assertThat(gauge("turns")).isEqualTo(gauge("turns.limit")).isEqualTo(1);
    assertThat(gauge("queue.wait")).isPositive();
    freeTurn();
    await().until(() -> gauge("turns") == 0 && gauge("queued.requests") == 0);
    assertThat(gauge("queue.wait")).isZero();
  }
}
