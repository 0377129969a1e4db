package io.raftlessons.emptypage.run;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpExchange;
import io.raftlessons.emptypage.replica.LocalHttpServer;
import io.raftlessons.emptypage.replica.LocalHttpServer.Response;
import io.raftlessons.emptypage.store.Store.Request;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns HTTP requests for {@code /kv/KEY} into requests to the store, and waits for answers. */
public final class HttpApi implements AutoCloseable {
  static final String HOST = LocalHttpServer.HOST;
  public static final String PATH = LocalHttpServer.STORE_PATH;
  static final String STATUS_PATH = "/status";
  public static final String SNAPSHOT_PATH = "/snapshot";

  /** The client of a request that names none. */
  public static final int NO_CLIENT = 0;

  static final int MAX_VALUE_BYTES = LocalHttpServer.MAX_VALUE_BYTES;

  private static final Pattern SENDER =
      Pattern.compile("client=([1-9]\\d{0,8})&number=([1-9]\\d{0,8})");

  /** The server behind the API. Its methods return at once, and complete the answer later. */
  interface Backend {
    void submit(Request request, CallOptions options, CompletableFuture<Answer> answer);

    void status(CompletableFuture<Answer> answer);

    /** Answers with the saved snapshot. If {@code take} is true, takes a new one first. */
    void snapshot(boolean take, CompletableFuture<Answer> answer);
  }

  private final LocalHttpServer server;
  private final Program program;
  private final Duration timeout;
  private final Backend backend;
  private final List<String> methods;

  /** Starts to listen on the loopback address. */
  HttpApi(Program program, int port, Duration timeout, Backend backend) throws IOException {
    this.program = program;
    this.timeout = timeout;
    this.backend = backend;
    methods =
        program.hasStore()
            ? List.of("GET", "PUT", "POST", "DELETE")
            : List.of("GET", "PUT", "DELETE");
    server = LocalHttpServer.start(port, this::handle);
  }

  int port() {
    return server.port();
  }

  private Response handle(HttpExchange exchange) throws IOException {
    exchange.getResponseHeaders().set("Allow", String.join(", ", methods));
    Answer answer = answer(exchange);
    return new Response(answer.status(), answer.text());
  }

  private Answer answer(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    String method = exchange.getRequestMethod();
    if (program.hasStore() && path.equals(SNAPSHOT_PATH) && method.matches("GET|PUT")) {
      return await(answer -> backend.snapshot(method.equals("PUT"), answer));
    }
    if (path.equals(STATUS_PATH) && method.equals("GET")) {
      return await(backend::status);
    }
    if (!path.startsWith(PATH)) {
      return new Answer(404, "there is no such path. Use " + PATH + "KEY or " + STATUS_PATH);
    }
    if (!methods.contains(method)) {
      return new Answer(
          405, "use one of " + String.join(", ", methods) + ". To write with curl, add -X PUT");
    }
    // A browser lets any web page send a POST to this port.
    if (method.equals("POST") && exchange.getRequestHeaders().containsKey("Origin")) {
      return new Answer(403, "a web page may not append. Use curl");
    }
    ByteString keyBytes = LocalHttpServer.key(exchange);
    if (!LocalHttpServer.isText(keyBytes, LocalHttpServer.MAX_KEY_BYTES)) {
      return new Answer(400, "a key has 1 to " + LocalHttpServer.MAX_KEY_BYTES + " bytes of UTF-8");
    }
    String key = keyBytes.toStringUtf8();
    ByteString value = LocalHttpServer.value(exchange);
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

  /** Checks the query and the headers of a call in lesson 5, and passes the call on. */
  private Answer askStore(String method, String key, String body, HttpExchange exchange) {
    String query = exchange.getRequestURI().getRawQuery();
    boolean takesValue = method.equals("PUT") || method.equals("POST");
    if (takesValue && body.isEmpty()) {
      return new Answer(400, "a value must not be empty. To remove a value, use DELETE");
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
    String operation =
        switch (method) {
          case "POST" -> "APPEND";
          case "DELETE" -> "PUT"; // of "", which means no value
          default -> method;
        };
    Request request = new Request(client, number, operation, key, takesValue ? body : "");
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
    server.close();
  }
}
