package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftlessons.cluster.config.ConfigLoader;
import io.raftlessons.cluster.http.LocalHttp;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Lets the clients write to a node that loses or refuses some of their writes. */
@Tag("slow")
@Tag("cluster")
@Tag("release")
class TestClientsTest {
  private HttpServer node;

  /** The counters by path, and the answers by idempotency key. */
  private final Map<String, Long> counters = new HashMap<>();

  private final Map<String, Long> answers = new HashMap<>();

  /** Counts the requests of the first client, which has the faults. */
  private volatile int requests;

  private Fault fault = Fault.NONE;

  private enum Fault {
    NONE,
    /** Every third request changes the counter, but its answer is an error. */
    LOST_ANSWERS,
    /** Every third answer is no number, as if another service had the name Counter. */
    OTHER_SERVICE,
    /** The tenth write is confirmed, but the counter returns to its old value. */
    LOST_WRITE,
    /** The tenth write is counted twice. */
    DOUBLED_WRITE
  }

  @BeforeEach
  void start() throws IOException {
    node = LocalHttp.server();
    node.createContext("/Counter/", this::add);
    node.start();
  }

  @AfterEach
  void stop() {
    node.stop(0);
  }

  /** Called by one thread at a time. */
  private void add(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    String key = path + exchange.getRequestHeaders().getFirst("idempotency-key");
    boolean faulty = path.contains("test-client-1/") && ++requests % 3 == 0;
    Long earlier = answers.get(key);
    if (earlier == null) {
      long step = faulty && requests == 9 && fault == Fault.DOUBLED_WRITE ? 2 : 1;
      earlier = counters.merge(path, step, Long::sum);
      answers.put(key, earlier);
      if (faulty && requests == 9 && fault == Fault.LOST_WRITE) {
        counters.merge(path, -1L, Long::sum);
      }
    }
    String text = faulty && fault == Fault.OTHER_SERVICE ? "null" : Long.toString(earlier);
    LocalHttp.answer(exchange, faulty && fault == Fault.LOST_ANSWERS ? 503 : 200, text);
  }

  private TestClients startClients() {
    Map<String, String> port =
        Map.of("NODE1_INGRESS_PORT_OVERRIDE", Integer.toString(node.getAddress().getPort()));
    return new TestClients(ConfigLoader.load(Map.of(), port), List.of(1));
  }

  /** Returns the numbers after the first client has met each fault, however fast the others are. */
  private ObjectNode afterFaults() {
    TestClients clients = startClients();
    try {
      await().until(() -> requests > 12);
    } finally {
      clients.close();
    }
    return written(clients);
  }

  private static ObjectNode written(TestClients clients) {
    ObjectNode json = JsonMapper.shared().createObjectNode();
    clients.write(json);
    return json;
  }

  @Test
  void writeWithALostAnswerIsRepeatedAndCountsOnce() {
    fault = Fault.LOST_ANSWERS;
    ObjectNode result = afterFaults();
    assertThat(result.path("retries").asLong()).isPositive();
    assertThat(result.path("lost").asLong()).isZero();
    assertThat(result.path("doubled").asLong()).isZero();
    assertThat(result.path("running").asBoolean()).isFalse();
  }

  /** The user stops the clients after a fault and then reads the numbers. */
  @Test
  void longestWaitIncludesWritesThatWereNeverConfirmed() {
    node.stop(0);
    TestClients clients = startClients();
    await().until(() -> written(clients).path("longest_ms").asDouble() > 20);
    clients.close();
    assertThat(written(clients).path("longest_ms").asDouble()).isGreaterThan(20);
  }

  @Test
  void clientRepeatsAWriteWhoseAnswerIsNoNumber() {
    fault = Fault.OTHER_SERVICE;
    assertThat(afterFaults().path("retries").asLong()).isPositive();
  }

  @Test
  void lostWriteIsFound() {
    fault = Fault.LOST_WRITE;
    assertThat(afterFaults().path("lost").asLong()).isEqualTo(1);
  }

  @Test
  void doubledWriteIsFound() {
    fault = Fault.DOUBLED_WRITE;
    assertThat(afterFaults().path("doubled").asLong()).isEqualTo(1);
  }
}
