package io.raftlessons.cluster.services.invoker;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.log.RuleLevel;
import io.raftlessons.cluster.services.ServiceCallException;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.runtime.FreePorts;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.eclipse.jetty.util.component.AbstractLifeCycle;
import org.eclipse.jetty.util.thread.Scheduler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the HTTP client against a local server that answers too little. */
class JettyServiceClientTest {
  // Frame types and flags of HTTP/2 (RFC 9113, section 6).
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int GOAWAY = 7;
  private static final int WINDOW_UPDATE = 8;
  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;

  /** The header ":status: 200" in HPACK: entry 8 of the static table. */
  private static final int STATUS_200 = 0x88;

  private static final int PATIENCE_MILLIS = 60_000;

  private final JettyServiceClient client = new JettyServiceClient(1_000);
  private ServerSocket server;

  @BeforeEach
  void listen() throws IOException {
    server = new ServerSocket(FreePorts.next(), 1, InetAddress.getLoopbackAddress());
    server.setSoTimeout(PATIENCE_MILLIS);
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    server.close();
  }

  /** Accepts one connection, and closes it without an answer. */
  private CompletableFuture<Void> hangUp() {
    return CompletableFuture.runAsync(
        () -> {
          try (Socket socket = server.accept()) {
            assertThat(socket.getInputStream().read()).isNotNegative();
            server.close(); // Otherwise a second attempt would wait for its timeout.
          } catch (IOException e) {
            throw new AssertionError(e);
          }
        },
        Thread.ofPlatform().daemon()::start);
  }

  private Deployment address() {
    return Deployment.newBuilder().setUri("http://127.0.0.1:" + server.getLocalPort()).build();
  }

  private ServiceCallException refusal() {
    return assertThatExceptionOfType(ServiceCallException.class)
        .isThrownBy(() -> new Discovery(client, () -> RuleLevel.LATEST).discover(address()))
        .actual();
  }

  /**
   * Reads the preface and the first frames of an HTTP/2 client, and answers the first stream with
   * status 200 and no body. The client may still send its request.
   */
  private CompletableFuture<Void> answerWithoutMessages() {
    return CompletableFuture.runAsync(
        () -> {
          try (Socket socket = acceptRequest()) {
            socket.getOutputStream().write(http2Frame(HEADERS, END_HEADERS, 1, STATUS_200));
            socket.getOutputStream().write(http2Frame(DATA, END_STREAM, 1));
            socket.getInputStream().readAllBytes(); // until the client closes the connection
          } catch (IOException e) {
            throw new AssertionError(e);
          }
        },
        Thread.ofPlatform().daemon()::start);
  }

  private static byte[] http2Frame(int type, int flags, int stream, int... payload) {
    ByteBuffer frame = ByteBuffer.allocate(9 + payload.length);
    frame.put((byte) 0).putShort((short) payload.length).put((byte) type).put((byte) flags);
    frame.putInt(stream);
    for (int next : payload) {
      frame.put((byte) next);
    }
    return frame.array();
  }

  /** Opens a stream, sends something, and reports why the stream has ended. */
  private ServiceClient.Stream open(JettyServiceClient client, Consumer<String> ended) {
    ServiceClient.Stream stream =
        client.open(
            address(),
            "/invoke/Greeter/greet",
            "inv_1",
            new ServiceClient.Listener() {
              @Override
              public void started(int status) {
                assertThat(status).isEqualTo(200);
              }

              @Override
              public void received(ByteString bytes, Runnable more) {
                more.run();
              }

              @Override
              public void ended(String reason) {
                ended.accept(reason);
              }
            });
    stream.send(ByteString.copyFromUtf8("start"));
    return stream;
  }

  /** Accepts a connection, says hello, and reads up to the head of the first request. */
  private Socket acceptRequest() throws IOException {
    Socket socket = server.accept();
    socket.setSoTimeout(PATIENCE_MILLIS);
    DataInputStream in = new DataInputStream(socket.getInputStream());
    in.readNBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".length());
    socket.getOutputStream().write(http2Frame(SETTINGS, 0, 0));
    int type = SETTINGS;
    while (type != HEADERS) {
      int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
      type = in.readUnsignedByte();
      in.readNBytes(1 + Integer.BYTES + length);
    }
    return socket;
  }

  /** Timers that fire only when the test says so. */
  private static final class ManualTimers extends AbstractLifeCycle implements Scheduler {
    private final BlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>();

    @Override
    public Task schedule(Runnable task, long delay, TimeUnit unit) {
      waiting.add(task);
      return () -> waiting.remove(task);
    }

    void fireNext() throws InterruptedException {
      Runnable next = waiting.poll(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
      assertThat(next).as("a timer").isNotNull();
      next.run();
    }
  }

  @Test
  void connectionBeyondTheLimitClosesAnIdleOneOfAnotherService() throws Exception {
    Deployment other = address().toBuilder().setHttp11(true).build();
    try (JettyServiceClient limited = new JettyServiceClient(1)) {
      FutureTask<?> request =
          new FutureTask<>(() -> limited.get(other.getUri(), other, "*/*", PATIENCE_MILLIS));
      new Thread(request).start();
      try (Socket idle = server.accept()) {
        idle.setSoTimeout(PATIENCE_MILLIS);
        assertThat(idle.getInputStream().read()).isEqualTo('G');
        idle.getOutputStream().write("HTTP/1.1 204 No Content\r\n\r\n".getBytes(US_ASCII));
        request.get();
        server.close();
        listen();

        open(limited, reason -> {});
        // The read returns only when the client has closed the connection.
        assertThat(idle.getInputStream().readAllBytes()).asString(US_ASCII).startsWith("ET / ");
      }
    }
  }

  @Test
  void connectionThatAnswersNoPingIsClosed() throws Exception {
    CompletableFuture<String> ended = new CompletableFuture<>();
    ManualTimers timers = new ManualTimers();
    try (JettyServiceClient pinging = new JettyServiceClient(1_000, null, timers)) {
      open(pinging, ended::complete);
      try (Socket dead = acceptRequest()) {
        timers.fireNext(); // sends the ping
        assertThat(ended).isNotDone();
        timers.fireNext(); // looks for the answer
        assertThat(ended.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS))
            .isEqualTo("the service has not answered a ping for 20000 ms");
        dead.getInputStream().readAllBytes(); // returns only when the client has closed
      }
    }
  }

  @Test
  void widenedWindowAdmitsItsBytesOnceAndThenHasItsUsualSize() throws Exception {
    int frameBytes = 16 << 10;
    int extraBytes = 16 * frameBytes;
    ServiceClient.Stream stream = open(client, reason -> {});
    try (Socket socket = acceptRequest()) {
      socket.getOutputStream().write(http2Frame(HEADERS, END_HEADERS, 1, STATUS_200));
      stream.widenWindow(extraBytes);
      assertThat(nextWindowUpdate(socket)).isEqualTo(extraBytes);

      // Only the last three frames count towards the next update.
      for (int sent = 0; sent < extraBytes + 3 * frameBytes; sent += frameBytes) {
        socket.getOutputStream().write(http2Frame(DATA, 0, 1, new int[frameBytes]));
      }
      assertThat(nextWindowUpdate(socket)).isBetween(2 * frameBytes, 3 * frameBytes);
      stream.widenWindow(1);
      assertThat(nextWindowUpdate(socket)).isOne();
    }
  }

  /** Skips frames up to the next update of a stream's window, and returns its bytes. */
  private static int nextWindowUpdate(Socket socket) throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    while (true) {
      int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
      int type = in.readUnsignedByte();
      in.readUnsignedByte(); // the flags
      int stream = in.readInt();
      byte[] payload = in.readNBytes(length);
      if (type == WINDOW_UPDATE && stream != 0) {
        return ByteBuffer.wrap(payload).getInt();
      }
    }
  }

  @Test
  void callAfterATimeoutUsesANewConnection() throws Exception {
    ServiceClient.Stream first = open(client, reason -> {});
    try (Socket dead = acceptRequest()) {
      first.abort();
      open(client, reason -> {});
      try (Socket second = acceptRequest()) {
        assertThat(second.getPort()).isNotEqualTo(dead.getPort());
      }
    }
  }

  @Test
  void abortOfAFinishedCallSparesTheNextCallOnItsConnection() throws Exception {
    CompletableFuture<String> firstEnded = new CompletableFuture<>();
    ServiceClient.Stream first = open(client, firstEnded::complete);
    try (Socket socket = acceptRequest()) {
      first.endRequest();
      socket.getOutputStream().write(http2Frame(HEADERS, END_HEADERS, 1, STATUS_200));
      socket.getOutputStream().write(http2Frame(DATA, END_STREAM, 1));
      assertThat(firstEnded.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)).isEmpty();
      // The client answers the ping after it has returned the connection to its pool.
      socket.getOutputStream().write(http2Frame(PING, 0, 0, new int[8]));
      skipThrough(PING, socket);
      CompletableFuture<String> secondEnded = new CompletableFuture<>();
      open(client, secondEnded::complete);
      skipThrough(HEADERS, socket);

      first.abort();

      socket.getOutputStream().write(http2Frame(HEADERS, END_HEADERS | END_STREAM, 3, STATUS_200));
      assertThat(secondEnded.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)).isEmpty();
    }
  }

  @Test
  void callThatBeginsDuringAnAbortGetsAnotherConnection() throws Exception {
    CompletableFuture<String> secondEnded = new CompletableFuture<>();
    ServiceClient.Stream first = open(client, reason -> open(client, secondEnded::complete));
    try (Socket aborted = acceptRequest()) {
      // Once it has answered the ping, the client has sent all of its request so far.
      aborted.getOutputStream().write(http2Frame(PING, 0, 0, new int[8]));
      skipThrough(PING, aborted);

      first.abort();

      skipThrough(GOAWAY, aborted);
      assertThat(secondEnded).isNotDone();
    }
    try (Socket socket = acceptRequest()) {
      socket.getOutputStream().write(http2Frame(HEADERS, END_HEADERS | END_STREAM, 1, STATUS_200));
      assertThat(secondEnded.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)).isEmpty();
    }
  }

  /** Skips frames up to and including the next frame of a type. */
  private static void skipThrough(int wantedType, Socket socket) throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    int type;
    do {
      int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
      type = in.readUnsignedByte();
      in.skipNBytes(5L + length); // the flags, the stream and the payload
    } while (type != wantedType);
  }

  @Test
  void endOfTheAnswerIsReportedWhileTheRequestIsOpen() throws Exception {
    CompletableFuture<Void> answered = answerWithoutMessages();
    CompletableFuture<String> ended = new CompletableFuture<>();
    AtomicInteger ends = new AtomicInteger();
    ServiceClient.Stream stream =
        open(
            client,
            reason -> {
              ends.incrementAndGet();
              ended.complete(reason);
            });
    assertThat(ended.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)).isEmpty();
    stream.abort();
    client.close();
    answered.join();
    assertThat(ends).as("reported once").hasValue(1);
  }

  @Test
  void threadsStartWithTheFirstRequest() {
    assertThat(client.isStarted()).isFalse();
    CompletableFuture<Void> answered = hangUp();
    refusal();
    answered.join();
    assertThat(client.isStarted()).isTrue();
  }

  @Test
  void serverThatClosesTheConnectionIsDescribedInWords() {
    CompletableFuture<Void> answered = hangUp();
    assertThat(refusal().getMessage()).contains(": the service closed the connection. ");
    answered.join();
  }

  @Test
  void serviceIsAskedOverHttp1WithTheHeadersOfItsDeployment() throws IOException {
    String manifest =
        """
        {"protocolMode":"BIDI_STREAM","minProtocolVersion":5,"maxProtocolVersion":6,"services":[
          {"name":"Greeter","ty":"SERVICE","handlers":[{"name":"greet"}]}]}""";
    CompletableFuture<String> request =
        CompletableFuture.supplyAsync(
            () -> {
              try (Socket socket = server.accept()) {
                byte[] received = new byte[1_000];
                int length = socket.getInputStream().read(received);
                String answer =
                    "HTTP/1.1 200 OK\r\nContent-Length: "
                        + manifest.length()
                        + "\r\n\r\n"
                        + manifest;
                socket.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
                return new String(received, 0, length, StandardCharsets.US_ASCII);
              } catch (IOException e) {
                throw new AssertionError(e);
              }
            },
            Thread.ofPlatform().daemon()::start);
    Deployment found =
        new Discovery(client, () -> RuleLevel.LATEST)
            .discover(address().toBuilder().setHttp11(true).putHeaders("X-Api-Key", "k").build());

    assertThat(request.join()).startsWith("GET /discover HTTP/1.1\r\n").contains("X-Api-Key: k");
    assertThat(found.getHttp11()).isTrue();
    assertThat(found.getRequestResponse())
        .as("HTTP/1.1 has no streams in both directions")
        .isTrue();
    assertThat(found.getHeadersMap()).containsEntry("X-Api-Key", "k");
  }
}
