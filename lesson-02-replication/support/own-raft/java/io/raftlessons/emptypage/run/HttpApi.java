package io.raftlessons.emptypage.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftlessons.emptypage.store.Store.Request;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns HTTP requests for {@code /kv/KEY} into requests to the store, and waits for answers. */
public final class HttpApi implements AutoCloseable {
  static final String HOST = "127.0.0.1";
  public static final String PATH = "/kv/";
  public static final String SNAPSHOT_PATH = "/snapshot";

  /** The client of a request that names none. */
  public static final int NO_CLIENT = 0;

  static final int MAX_VALUE_BYTES = 1024;

  private static final int THREADS = 32;
  private static final Pattern SENDER =
      Pattern.compile("client=([1-9]\\d{0,8})&number=([1-9]\\d{0,8})");
  private static final Pattern LOCAL = Pattern.compile("(?i)(localhost|127\\.0\\.0\\.1)(:\\d+)?");

  /** The server behind the API. Its methods return at once, and complete the answer later. */
  interface Backend {
    void submit(Request request, CallOptions options, CompletableFuture<Answer> answer);

    /** Answers with the saved snapshot. If {@code take} is true, takes a new one first. */
    void snapshot(boolean take, CompletableFuture<Answer> answer);
  }

  private final HttpServer server;
  private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
  private final Program program;
  private final Duration timeout;
  private final Backend backend;
  private final List<String> methods;

  /** Starts to listen on the loopback address. */
  HttpApi(Program program, int port, Duration timeout, Backend backend) throws IOException {
    this.program = program;
    this.timeout = timeout;
    this.backend = backend;
    methods = List.of("GET", "PUT", program.hasStore() ? "POST" : "DELETE");
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    server.createContext("/", this::handle);
    server.setExecutor(threads);
    server.start();
  }

  /** Returns the rule that a key breaks; empty if the key is valid. */
  static Optional<String> brokenKeyRule(Program program, String key) {
    if (key.matches(program.hasStore() ? "[a-zA-Z0-9]{1,64}" : "\\w[\\w.-]{0,63}")) {
      return Optional.empty();
    }
    return Optional.of(
        "a key has 1 to 64 letters"
            + (program.hasStore() ? " or digits" : ", digits or the signs _ . -"));
  }

  int port() {
    return server.getAddress().getPort();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Answer answer = answer(exchange);
      byte[] body = (answer.text() + "\n").getBytes(UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
      exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
      exchange.getResponseHeaders().set("Allow", String.join(", ", methods));
      if (exchange.getRequestMethod().equals("HEAD")) {
        exchange.sendResponseHeaders(answer.status(), -1);
      } else {
        exchange.sendResponseHeaders(answer.status(), body.length);
        exchange.getResponseBody().write(body);
      }
    }
  }

  private Answer answer(HttpExchange exchange) throws IOException {
    // A web page can reach this port through a name of its own that resolves to this machine.
    if (!LOCAL.matcher(String.valueOf(exchange.getRequestHeaders().getFirst("Host"))).matches()) {
      return new Answer(403, "call this server as localhost or " + HOST);
    }
    String path = exchange.getRequestURI().getPath();
    String method = exchange.getRequestMethod();
    if (program.hasStore() && path.equals(SNAPSHOT_PATH) && method.matches("GET|PUT")) {
      return await(answer -> backend.snapshot(method.equals("PUT"), answer));
    }
    if (!path.startsWith(PATH)) {
      return new Answer(404, "there is no such path. Use " + PATH + "KEY");
    }
    if (!methods.contains(method)) {
      return new Answer(
          405, "use GET, PUT or " + methods.get(2) + ". To write with curl, add -X PUT");
    }
    // A browser lets any web page send a POST to this port.
    if (method.equals("POST") && exchange.getRequestHeaders().containsKey("Origin")) {
      return new Answer(403, "a web page may not append. Use curl");
    }
    String key = path.substring(PATH.length());
    Optional<String> brokenRule = brokenKeyRule(program, key);
    if (brokenRule.isPresent()) {
      return new Answer(400, brokenRule.get());
    }
    ByteString value =
        ByteString.copyFrom(exchange.getRequestBody().readNBytes(MAX_VALUE_BYTES + 1));
    if (value.size() > MAX_VALUE_BYTES) {
      return new Answer(413, "a value has at most " + MAX_VALUE_BYTES + " bytes");
    }
    if (!value.isValidUtf8()) {
      return new Answer(400, "a value must be text in UTF-8");
    }
    if (program.hasStore()) {
      return askStore(method, key, value.toStringUtf8(), exchange);
    }
    return submit(new Request(NO_CLIENT, 0, method, key, value.toStringUtf8()), CallOptions.NONE);
  }

  /** Passes on only requests that the student's store may expect. */
  private Answer askStore(String method, String key, String body, HttpExchange exchange) {
    String query = exchange.getRequestURI().getRawQuery();
    boolean reads = method.equals("GET");
    if (!reads && !body.matches("[a-zA-Z0-9]+")) {
      return new Answer(400, "a value has 1 to " + MAX_VALUE_BYTES + " letters or digits");
    }
    int client = NO_CLIENT;
    int number = 0;
    if (query != null) {
      Matcher sender = SENDER.matcher(query);
      if (!sender.matches()) {
        return new Answer(400, "name a client as in ?client=7&number=1, each from 1 to 999999999");
      }
      client = Integer.parseInt(sender.group(1));
      number = Integer.parseInt(sender.group(2));
    }
    String idempotencyKey = exchange.getRequestHeaders().getFirst(CallOptions.KEY_HEADER);
    // The client and the number already identify a request, so such a request needs no key.
    if (idempotencyKey == null || query != null) {
      idempotencyKey = "";
    } else if (!idempotencyKey.matches("[ -~]{1,128}")) {
      return new Answer(400, "an Idempotency-Key has 1 to 128 printable ASCII characters");
    }
    String losses = exchange.getRequestHeaders().getFirst(CallOptions.LOSS_HEADER);
    if (losses != null && !losses.matches("\\d{1,3}")) {
      return new Answer(400, "Lose-Answers takes a number from 0 to 999");
    }
    OptionalInt lost =
        losses == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(losses));
    String operation = method.equals("POST") ? "APPEND" : method;
    Request request = new Request(client, number, operation, key, reads ? "" : body);
    Answer answer = submit(request, new CallOptions(idempotencyKey, lost));
    answer.outcome().ifPresent(outcome -> exchange.getResponseHeaders().set("Outcome", outcome));
    return answer;
  }

  private Answer submit(Request request, CallOptions options) {
    return await(answer -> backend.submit(request, options, answer));
  }

  private Answer await(Consumer<CompletableFuture<Answer>> call) {
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    call.accept(answer);
    Answer late =
        new Answer(
            503,
            "the command was not applied in time, but may still be applied later. "
                + (program.hasStore() ? Answer.RETRY : "")
                + "Check that "
                + (program.hasMembers()
                    ? "this server is a voter, that most voters run"
                    : "two servers run")
                + ", and that ./lab raft passes");
    return answer.completeOnTimeout(late, timeout.toMillis(), TimeUnit.MILLISECONDS).join();
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
