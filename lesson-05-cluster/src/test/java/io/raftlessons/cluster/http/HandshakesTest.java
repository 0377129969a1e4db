package io.raftlessons.cluster.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftlessons.cluster.config.ClientBudget;
import io.raftlessons.cluster.config.MemoryBudget;
import io.raftlessons.cluster.security.TestTls;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the queue of TLS handshakes with four connections and one turn. */
@Tag("slow")
class HandshakesTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final String OK = "HTTP/1.1 200 OK";

  /** The first byte of a TLS record that belongs to a handshake. */
  private static final int HANDSHAKE = 22;

  private final Server server = new Server();
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final Closer sockets = Closer.create();
  private final AtomicLong now = new AtomicLong();
  private final Queue<Runnable> held = new ConcurrentLinkedQueue<>();
  private final Handshakes handshakes = new Handshakes(this::execute, 1, now::get);

  /** Whether only {@link #computeOne} computes handshakes. */
  private volatile boolean holding = true;

  private TestTls tls;
  private int port;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    tls = TestTls.of(true, directory);
    ClientBudget budget = new ClientBudget(MemoryBudget.OF_THIS_PROCESS, true, 4, false, 1);
    QueueDeadline deadline = new QueueDeadline(MINUTE, () -> true, now::get);
    Admission admission = new Admission(budget, () -> 0, deadline, handshakes);
    admission.bindTo(registry);
    SlowClientMonitor monitor =
        SlowClientMonitor.ofHeads(new HttpConfiguration(), "test", MINUTE, admission);
    ServerConnector connector =
        HttpConnector.create(server, monitor, "127.0.0.1", 0, tls.server().server());
    admission.applyTo(connector);
    server.addConnector(connector);
    server.setHandler(
        new Handler.Abstract() {
          @Override
          public boolean handle(Request request, Response response, Callback callback) {
            admission.beforeAnswer(request, response);
            callback.succeeded();
            return true;
          }
        });
    server.start();
    port = connector.getLocalPort();
  }

  @AfterEach
  void stop() throws Exception {
    server.stop();
    sockets.close();
  }

  private void execute(Runnable task) {
    if (holding) {
      held.add(task);
    } else {
      server.getThreadPool().execute(task);
    }
  }

  private void computeOne() {
    await().pollInterval(Duration.ofMillis(2)).until(() -> !held.isEmpty());
    held.remove().run();
  }

  private double gauge(String name) {
    return registry.get("raft.ingress." + name).gauge().value();
  }

  private <T extends Socket> T register(T socket) throws IOException {
    socket.setSoTimeout(20_000);
    return sockets.register(socket);
  }

  private Socket queueHello() throws Exception {
    SSLEngine engine = SSLContext.getDefault().createSSLEngine();
    engine.setUseClientMode(true);
    ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    engine.wrap(ByteBuffer.allocate(0), hello);
    double before = gauge("queued.handshakes");
    Socket client = register(new Socket("127.0.0.1", port));
    client.getOutputStream().write(hello.array(), 0, hello.position());
    await().pollInterval(Duration.ofMillis(2)).until(() -> gauge("queued.handshakes") > before);
    return client;
  }

  private void assertNextIs(Socket client) throws IOException {
    computeOne();
    assertThat(client.getInputStream().read()).isEqualTo(HANDSHAKE);
  }

  /** Sends a request, and returns the lines of the answer's head. */
  private static List<String> ask(Socket client) throws IOException {
    client.getOutputStream().write("GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(US_ASCII));
    var answer = new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII));
    return answer.lines().takeWhile(line -> !line.isEmpty()).toList();
  }

  @Test
  void patientClientsAreServedInOrderAndTakeNoTurn() throws Exception {
    List<Socket> clients = List.of(queueHello(), queueHello(), queueHello());
    now.addAndGet(MINUTE.toNanos());
    for (Socket client : clients) {
      assertNextIs(client);
    }
    assertThat(gauge("turns")).isZero();
  }

  @Test
  void afterAClientHasLeftTheNewestGoesFirstUntilTheOldestProvesPatient() throws Exception {
    Socket leaving = queueHello();
    Socket oldest = queueHello();
    now.set(100);
    queueHello();
    Socket newest = queueHello();
    leaving.shutdownOutput();
    assertThat(leaving.getInputStream().readAllBytes()).isEmpty();

    assertNextIs(newest);
    now.set(200);
    assertNextIs(oldest);
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void connectedClientIsServedAndKeptWhileHandshakesFillAllPlaces(String version) throws Exception {
    holding = false;
    SSLSocket connected = register((SSLSocket) tls.client().createSocket("127.0.0.1", port));
    connected.setEnabledProtocols(new String[] {version});
    assertThat(ask(connected)).startsWith(OK);
    holding = true;
    for (int i = 0; i < 3; i++) {
      Socket newcomer = queueHello();
      assertThat(ask(connected)).startsWith(OK).doesNotContain("Connection: close");
      assertNextIs(newcomer);
    }
    assertThat(ask(connected))
        .as("handshakes that wait for their clients are no crowd")
        .contains("Connection: close");
  }

  @Test
  void unfinishedHandshakeIsClosedWhenItExceedsItsSize() throws Exception {
    holding = false;
    ByteBuffer record = ByteBuffer.allocate((16 << 10) + 1);
    short version = 0x0303;
    short length = 16 << 10;
    record.put((byte) HANDSHAKE).putShort(version).putShort(length);
    Socket client = register(new Socket("127.0.0.1", port));
    client.getOutputStream().write(record.array());
    assertThat(client.getInputStream().read()).isNotEqualTo(HANDSHAKE);
  }
}
