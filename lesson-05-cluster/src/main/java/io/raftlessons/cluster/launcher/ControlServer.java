package io.raftlessons.cluster.launcher;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.raftlessons.cluster.control.ControlFile;
import io.raftlessons.runtime.Reasons;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Receives commands from other processes of the same user. Each connection carries one request and
 * one answer, and each of them is a line of JSON. The answer to {@code {"token": …, "command":
 * "kill", "node": 2}} is {@code {"ok": true, …}} or {@code {"ok": false, "message": …}}. Lines of
 * the form {@code {"waiting": …}} may precede the answer.
 *
 * <p>The server refuses requests without the token, requests longer than {@link
 * #MAX_REQUEST_BYTES}, and requests that arrive too slowly. The server accepts at most {@value
 * #MAX_CONNECTIONS} connections at a time.
 */
final class ControlServer implements AutoCloseable {
  /** Executes a request and returns the answer. */
  interface Handler {
    /**
     * @param node number of the node; 0 if the command needs none
     * @param waiting tells the caller at once why the command waits
     * @throws CommandException if the command fails; the message is sent to the caller
     */
    ObjectNode handle(String command, int node, Consumer<String> waiting);
  }

  static final int MAX_REQUEST_BYTES = 4096;
  private static final int MAX_CONNECTIONS = 16;

  /** How long the last answers may take when the launcher ends. They stay on this machine. */
  private static final long CLOSE_MILLIS = 1_000;

  private static final Logger log = LoggerFactory.getLogger(ControlServer.class);
  private static final JsonMapper JSON = JsonMapper.shared();

  private final ServerSocket socket;
  private final ControlFile file;
  private final Duration timeLimit;
  private final Handler handler;
  private final ExecutorService connections;

  /**
   * Listens on a free port of the loopback interface.
   *
   * @param timeLimit maximum time for a whole request to arrive
   */
  ControlServer(Duration timeLimit, Handler handler) throws IOException {
    socket = new ServerSocket(0, MAX_CONNECTIONS, InetAddress.getLoopbackAddress());
    file = ControlFile.create(socket.getLocalPort());
    this.timeLimit = timeLimit;
    this.handler = handler;
    connections =
        new ThreadPoolExecutor(
            0,
            MAX_CONNECTIONS,
            10,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            new ThreadFactoryBuilder().setNameFormat("control-%d").setDaemon(true).build());
    LocalNode.daemon(this::accept, "control");
  }

  /** Returns the port and the token that clients need. */
  ControlFile file() {
    return file;
  }

  private void accept() {
    while (!socket.isClosed()) {
      try {
        Socket client = socket.accept();
        try {
          connections.execute(() -> serve(client));
        } catch (RejectedExecutionException e) {
          client.close(); // There are too many connections. The client may try again.
        }
      } catch (IOException e) {
        if (!socket.isClosed()) {
          log.warn("control connection failed: {}", e.toString());
        }
      }
    }
  }

  private void serve(Socket client) {
    try (client) {
      ObjectNode answer;
      try {
        answer = answer(readLine(client), client);
      } catch (CommandException e) {
        answer = JSON.createObjectNode().put("ok", false).put("message", Reasons.of(e));
      }
      send(client, answer);
    } catch (IOException e) {
      log.debug("control connection ended: {}", e.toString());
    }
  }

  /** Sends a line. A command continues if its caller has gone. */
  private static void send(Socket client, ObjectNode line) {
    try {
      client.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      log.debug("cannot answer a command: {}", e.toString());
    }
  }

  private ObjectNode answer(String line, Socket client) {
    JsonNode request;
    try {
      request = JSON.readTree(line);
    } catch (JacksonException e) {
      throw new CommandException("the request is not JSON", e);
    }
    byte[] given = request.path("token").asString("").getBytes(StandardCharsets.UTF_8);
    byte[] token = file.token().getBytes(StandardCharsets.UTF_8);
    if (!MessageDigest.isEqual(token, given)) {
      throw new CommandException("the request does not contain the token of this launcher");
    }
    Consumer<String> waiting =
        reason -> send(client, JSON.createObjectNode().put("waiting", reason));
    return handler
        .handle(request.path("command").asString(""), request.path("node").asInt(0), waiting)
        .put("ok", true);
  }

  private String readLine(Socket client) throws IOException {
    long deadline = System.nanoTime() + timeLimit.toNanos();
    InputStream in = client.getInputStream();
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    while (true) {
      long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
      if (left <= 0) {
        throw new CommandException("the request took too long");
      }
      client.setSoTimeout((int) left);
      int next;
      try {
        next = in.read();
      } catch (SocketTimeoutException e) {
        throw new CommandException("the request took too long", e);
      }
      if (next < 0 || next == '\n') {
        return line.toString(StandardCharsets.UTF_8);
      }
      if (line.size() == MAX_REQUEST_BYTES) {
        throw new CommandException("the request is longer than " + MAX_REQUEST_BYTES + " bytes");
      }
      line.write(next);
    }
  }

  /** Stops listening, and waits up to a second until the pending answers are sent. */
  @Override
  public void close() throws IOException {
    socket.close();
    connections.shutdown();
    try {
      if (!connections.awaitTermination(CLOSE_MILLIS, TimeUnit.MILLISECONDS)) {
        log.debug("a control connection is still open");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
