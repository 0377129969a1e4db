package io.raftlessons.cluster.ingress;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import io.raftlessons.cluster.http.Admission;
import io.raftlessons.cluster.security.TestTls;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.Handler;
import io.raftlessons.cluster.services.wire.Service;
import io.raftlessons.runtime.CapturedLog;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
  private static final Deployment DEPLOYMENT =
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
    tls = TestTls.of(encrypted, directory);
    http = new IngressFixture(DEPLOYMENT, tls.server(), connections);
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

  private static Socket send(Socket socket, String request) throws IOException {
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
  private static String answer(Socket socket) throws IOException {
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
}
