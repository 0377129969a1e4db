package io.raftlessons.cluster.ingress;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import io.raftlessons.cluster.config.ClientBudget;
import io.raftlessons.cluster.config.MemoryBudget;
import io.raftlessons.cluster.http.Admission;
import io.raftlessons.cluster.security.TestTls;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.Handler;
import io.raftlessons.cluster.services.wire.Service;
import io.raftlessons.runtime.CapturedLog;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how clients share an ingress with low limits, with and without TLS. */
@Tag("slow")
@ParameterizedClass
@ValueSource(booleans = {false, true})
class ManyClientsTest {
  static final Deployment DEPLOYMENT =
      Deployment.newBuilder()
          .setId("dp_1")
          .setUri("http://127.0.0.1:9080")
          .addServices(
              Service.newBuilder()
                  .setName("Greeter")
                  .addHandlers(Handler.newBuilder().setName("greet")))
          .build();

  private static final String GREET = "GET /Greeter/greet HTTP/1.1\r\nHost: localhost\r\n\r\n";
  private static final String READ = "GET /Counter/k/get HTTP/1.1\r\nHost: localhost\r\n\r\n";
  private static final String OK = "HTTP/1.1 200 ";

  @Parameter private boolean encrypted;
  @TempDir private Path directory;
  @AutoClose private final CapturedLog log = new CapturedLog(Admission.class);
  private final Closer sockets = Closer.create();
  private TestTls tls;
  private IngressFixture http;

  private void start(int connections) throws IOException {
    start(connections, 1);
  }

  /** Starts an ingress whose heap has only the least share for buffers, 6 MiB. */
  private void start(int connections, int turns) throws IOException {
    MemoryBudget memory = new MemoryBudget(MemoryBudget.EMPTY_NODE);
    tls = TestTls.of(encrypted, directory);
    http =
        new IngressFixture(
            DEPLOYMENT,
            tls.server(),
            new ClientBudget(memory, encrypted, connections, false, turns));
  }

  @AfterEach
  void stop() throws IOException {
    http.services().calls.close();
    sockets.close();
    http.close();
  }

  private Socket send(String request) throws IOException {
    Socket socket = sockets.register(tls.client().createSocket("127.0.0.1", http.ingress.port()));
    socket.setSoTimeout(30_000);
    return send(socket, request);
  }

  static Socket send(Socket socket, String request) throws IOException {
    socket.getOutputStream().write(request.getBytes(US_ASCII));
    return socket;
  }

  /** Calls the registered service, and returns when its handler runs. */
  private Socket call(String request) throws IOException {
    int before = http.services().running();
    Socket socket = send(request);
    await().pollInterval(Duration.ofMillis(2)).until(() -> http.services().running() > before);
    return socket;
  }

  private void finishCalls() {
    while (http.services().running() > 0) {
      http.services().finish("hello");
    }
  }

  /** Returns the next answer with its head. */
  static String answer(Socket socket) throws IOException {
    InputStream in = socket.getInputStream();
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = in.read();
      assertThat(next).as("the byte after '%s'", head).isNotNegative();
      head.append((char) next);
    }
    Matcher length = Pattern.compile("Content-Length: (\\d+)").matcher(head);
    assertThat(length.find()).as("%s has a length", head).isTrue();
    return head + new String(in.readNBytes(Integer.parseInt(length.group(1))), US_ASCII);
  }

  @Test
  void halfClosedClientGivesWayAndAllOthersGetTheirOutputs() throws IOException {
    start(4);
    Socket pipelining = send(call(GREET), READ);
    Socket patient = call(GREET);
    Socket older = call(GREET);
    older.shutdownOutput();
    Socket younger = call(GREET);

    assertThat(answer(older)).startsWith("HTTP/1.1 499 ").contains("/attach returns its output");
    assertThat(log.warnings()).filteredOn(line -> line.contains("status 499")).hasSize(1);
    assertThat(http.services().running()).isEqualTo(4);
    assertThat(older.getInputStream().read()).isNegative();
    finishCalls();
    for (Socket socket : List.of(pipelining, patient, younger)) {
      assertThat(answer(socket)).startsWith(OK).endsWith("hello");
    }
  }

  @Test
  void halfClosedClientGetsAllItsAnswersWhileThereIsRoom() throws IOException {
    start(8);
    Socket client = send(call(GREET), READ);
    client.shutdownOutput();
    finishCalls();
    assertThat(answer(client)).startsWith(OK).endsWith("hello");
    assertThat(answer(client)).startsWith(OK).endsWith("0");
  }

  @Test
  void clientThatHasLeftGivesItsConnectionToANewOne() throws IOException {
    start(1);
    Socket leaving = call(GREET);
    leaving.setSoTimeout(1); // The close of a TLS socket would wait this long for the server.
    leaving.close();
    assertThat(answer(send(READ))).startsWith(OK);
  }

  @Test
  void answersAtTheLimitCloseTheirConnectionsAndTheNodeWarnsOnce() throws IOException {
    start(2);
    assertThat(answer(send(READ))).doesNotContain("Connection: close");
    for (int i = 0; i < 3; i++) {
      try (Socket last = send(READ)) {
        assertThat(answer(last)).startsWith(OK).contains("Connection: close");
      }
    }
    assertThat(log.warnings()).singleElement().asString().contains("all 2 connections");
  }

  private static String withHeaders(String request, String lines) {
    return request.replace("Host:", lines + "Host:");
  }

  private static String token(int bytes) {
    return "x-token: " + "t".repeat(bytes) + "\r\n";
  }

  /** The fixture's router refuses more than 64 calls at once. */
  @Test
  void requestsBeyondTheTurnsWaitInsteadOfBeingRefused() throws IOException {
    start(100, 4);
    List<Socket> clients = new ArrayList<>();
    for (int i = 0; i < 70; i++) {
      clients.add(send(READ));
      assertThat(answer(clients.get(i))).startsWith(OK);
    }
    http.group.hold();
    for (Socket client : clients) {
      send(client, READ);
    }
    await().until(() -> http.group.held() == 4);
    http.group.release();
    for (Socket client : clients) {
      assertThat(answer(client)).startsWith(OK);
    }
  }

  @Test
  void noKindOfRequestKeepsTheOnlyTurn() throws IOException {
    start(64);
    sockets.register(http.connect());
    call(GREET);
    for (String request :
        List.of(
            "NONSENSE\r\n\r\n",
            "GET /restate/health HTTP/1.0\r\n\r\n",
            READ.replace("/Counter/k/get", "/restate/health"),
            READ.replace("/Counter/k/get", "/restate/attach/inv_1"),
            READ + READ,
            withHeaders(READ, "Connection: close\r\n"),
            withHeaders(READ, "Content-Length: 999999999999\r\n"))) {
      assertThat(answer(send(request))).startsWith("HTTP/1.1 ");
      send(request.substring(0, 8)).shutdownOutput();
      assertThat(answer(send(READ))).as("after %s", request).startsWith(OK);
    }
  }

  @Test
  void answerToHttp10SaysWhetherTheConnectionCloses() throws IOException {
    start(64);
    for (String path : List.of("/Counter/k/get", "/restate/health", "/Unknown/handler", "/%")) {
      Socket client = send("GET " + path + " HTTP/1.0\r\n\r\n");
      assertThat(client.getInputStream().readAllBytes())
          .asString(US_ASCII)
          .as(path)
          .containsOnlyOnce("\r\nConnection: close\r\n");
    }
    String keptAlive = "GET /Counter/k/get HTTP/1.0\r\nConnection: keep-alive\r\n\r\n";
    Socket client = send(keptAlive);
    assertThat(answer(client)).startsWith(OK).doesNotContain("close");
    assertThat(answer(send(client, keptAlive))).startsWith(OK);
  }

  @Test
  void uploadThatPausesLetsOtherRequestsPass() throws IOException {
    start(8);
    Socket upload =
        send(
            "POST /Counter/k/add HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n");
    String proceed = "HTTP/1.1 100 Continue\r\n\r\n";
    assertThat(upload.getInputStream().readNBytes(proceed.length()))
        .asString(US_ASCII)
        .isEqualTo(proceed);
    assertThat(answer(send(READ))).startsWith(OK);
    assertThat(answer(send(upload, "7"))).startsWith(OK).endsWith("7");
  }

  @Test
  void headThatPausesLetsOtherRequestsPass() throws IOException {
    start(8);
    Socket paused = send(READ + READ.substring(0, 30));
    assertThat(answer(paused)).startsWith(OK);
    // The first of these requests may overtake the paused head, but the second cannot.
    assertThat(answer(send(READ))).startsWith(OK);
    assertThat(answer(send(READ))).startsWith(OK);
    assertThat(answer(send(paused, READ.substring(30)))).startsWith(OK);
  }

  /** Three reservations for this head would fill half of the share, which ends all yielding. */
  @Test
  void headThatPausesOftenReservesItsHeapOnce() throws IOException {
    start(8);
    Socket paused = send(READ.strip() + "\r\n" + token(30_000));
    Socket other = send(READ);
    assertThat(answer(other)).startsWith(OK);
    for (int line = 0; line < 4; line++) {
      assertThat(answer(send(other, READ))).startsWith(OK);
      assertThat(answer(send(other, READ))).startsWith(OK);
      send(paused, "a: b\r\n");
    }
    assertThat(answer(send(paused, "\r\n"))).startsWith(OK);
  }

  /** Without TLS, the ingress refuses the greeting at once. */
  @Test
  void handshakeThatPausesLetsOtherRequestsPass() throws IOException, NoSuchAlgorithmException {
    start(8);
    SSLEngine engine = SSLContext.getDefault().createSSLEngine();
    engine.setUseClientMode(true);
    ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    engine.wrap(ByteBuffer.allocate(0), hello);
    Socket paused = sockets.register(http.connect());
    paused.getOutputStream().write(hello.array(), 0, hello.position());
    assertThat(paused.getInputStream().read()).isNotNegative();

    assertThat(answer(send(READ))).startsWith(OK);
    assertThat(log.warnings()).noneMatch(line -> line.contains("requests wait for seconds"));
  }

  @Test
  void longTokenReachesTheHandlerAndARefusalNamesTheLimits() throws IOException {
    start(8);
    call(withHeaders(GREET, token(32_000)));
    assertThat(http.services().input().getSerializedSize()).isGreaterThan(32_000);
    for (String lines : List.of(token(33_000), "a: b\r\n".repeat(2_000))) {
      assertThat(answer(send(withHeaders(GREET, lines))))
          .startsWith("HTTP/1.1 431 ")
          .contains("more than 32768 bytes or 2000 fields");
    }
  }

  @Test
  void largeHeadsAreRefusedOnlyWhileWaitingClientsFillTheirShare() throws IOException {
    start(64);
    String lines = "a: b\r\n".repeat(1_900); // The share has room for 22 such heads.
    List<Socket> callers = new ArrayList<>();
    for (int i = 0; i < 22; i++) {
      callers.add(call(withHeaders(GREET, lines)));
    }
    assertThat(answer(send(withHeaders(READ, lines))))
        .startsWith("HTTP/1.1 429 ")
        .contains("6 MiB");
    assertThat(log.warnings()).singleElement().asString().contains("large headers");
    assertThat(answer(send(READ))).startsWith(OK).doesNotContain("Connection: close");

    finishCalls();
    List<String> answers = new ArrayList<>();
    for (Socket caller : callers) {
      answers.add(answer(caller));
      caller.shutdownOutput();
    }
    assertThat(answers)
        .allMatch(text -> text.startsWith(OK))
        .anyMatch(text -> text.contains("Connection: close"));
    await().until(() -> answer(send(withHeaders(READ, lines))).startsWith(OK));
  }

  @Test
  void answersOfManyCallersAreNotWrittenOnTheLoop() throws IOException {
    start(8);
    call(GREET);
    call(GREET);
    assertThat(answer(send(READ))).as("both callers have ended their turns").startsWith(OK);
    // The thread that writes a handler's first answer also registers its timer.
    CompletableFuture<String> writer = new CompletableFuture<>();
    http.registry.config().onMeterAdded(meter -> writer.complete(Thread.currentThread().getName()));
    http.services().finish("hello");
    assertThat(writer).succeedsWithin(Duration.ofSeconds(30)).asString().startsWith("ingress-");
  }
}
