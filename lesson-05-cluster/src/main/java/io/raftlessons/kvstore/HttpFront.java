package io.raftlessons.kvstore;

import static io.raftlessons.emptypage.RaftServer.NOBODY;
import static io.raftlessons.emptypage.replica.LocalHttpServer.MAX_KEY_BYTES;
import static io.raftlessons.emptypage.replica.LocalHttpServer.MAX_VALUE_BYTES;
import static io.raftlessons.emptypage.replica.LocalHttpServer.isText;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpExchange;
import io.raftlessons.emptypage.ingress.Ingress.Call;
import io.raftlessons.emptypage.replica.LocalHttpServer;
import io.raftlessons.emptypage.replica.LocalHttpServer.Response;
import io.raftlessons.emptypage.replica.MainLoop;
import io.raftlessons.emptypage.replica.RaftReplica;
import io.raftlessons.kvstore.Membership.Action;
import io.raftlessons.kvstore.Membership.Result;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns HTTP requests into tasks of the main loop, and waits for their results. Thread-safe. */
final class HttpFront implements LocalHttpServer.Handler {
  static final String ROUTES =
      """
        GET, PUT, POST, DELETE /kv/KEY   reads, writes, appends to or deletes a value
        GET /status                      shows role, term, leader and voters
        PUT, DELETE /voters/N            adds or removes server N, from 0 to 6\
      """;

  static final String STORE_FULL =
      "the store is full. Retry in about a minute, when old sessions have expired, or DELETE"
          + " some keys. Your own store frees its sessions only if it is a ShrinkableStore";

  private static final Pattern VOTER_PATH = Pattern.compile("/voters/([0-6])");
  private static final String STATUS_ADVICE = " If that fails too, check /status of each server";
  private static final Response OVERLOADED =
      new Response(503, "this server is overloaded. Retry in a second");

  private final MainLoop<RaftReplica<Node>> loop;
  private final Ports ports;
  private final Timeouts timeouts;
  private final AtomicInteger lastCall = new AtomicInteger();

  HttpFront(MainLoop<RaftReplica<Node>> loop, Ports ports, Timeouts timeouts) {
    this.loop = loop;
    this.ports = ports;
    this.timeouts = timeouts;
  }

  /** Starts to serve. Port 0 chooses a free port. */
  LocalHttpServer listen(int port) throws IOException {
    // A change of the voters waits twice: for its result, and then for the status.
    return LocalHttpServer.start(port, this, timeouts.longestWait().multipliedBy(2));
  }

  @Override
  public Response handle(HttpExchange exchange) throws IOException {
    String method = exchange.getRequestMethod();
    String path = exchange.getRequestURI().getPath();
    Matcher voter = VOTER_PATH.matcher(path);
    // Every route reads the body, because an unread request has a shorter time limit.
    ByteString value = LocalHttpServer.value(exchange);
    if (exchange.getRequestHeaders().containsKey("Origin")) {
      return new Response(403, "a web page may not call this server. Use curl");
    } else if (path.startsWith(LocalHttpServer.STORE_PATH)) {
      return checkAndCall(exchange, value);
    } else if (path.equals("/status") && method.equals("GET")) {
      return status();
    } else if (voter.matches() && method.equals("PUT")) {
      return changeVoter(Action.ADD, Integer.parseInt(voter.group(1)), exchange);
    } else if (voter.matches() && method.equals("DELETE")) {
      return changeVoter(Action.REMOVE, Integer.parseInt(voter.group(1)), exchange);
    }
    return new Response(404, "there is no such route. Use one of these:\n" + ROUTES);
  }

  private Response checkAndCall(HttpExchange exchange, ByteString value) {
    String method = exchange.getRequestMethod();
    ByteString key = LocalHttpServer.key(exchange);
    boolean takesValue = method.equals("PUT") || method.equals("POST");
    if (exchange.getRequestURI().getRawQuery() != null) {
      return new Response(400, "this route takes no query. In a key, write %3F for ?");
    } else if (!isText(key, MAX_KEY_BYTES)) {
      return new Response(400, "a key has 1 to " + MAX_KEY_BYTES + " bytes of UTF-8");
    } else if (takesValue && !isText(value, MAX_VALUE_BYTES)) {
      return new Response(400, "a value has 1 to " + MAX_VALUE_BYTES + " bytes of UTF-8");
    } else if (!takesValue && !value.isEmpty()) {
      return new Response(400, "only PUT and POST take a value");
    }
    return switch (method) {
      case "GET" -> call("GET", key.toStringUtf8(), "", exchange);
      case "PUT" -> call("PUT", key.toStringUtf8(), value.toStringUtf8(), exchange);
      case "POST" -> call("APPEND", key.toStringUtf8(), value.toStringUtf8(), exchange);
      case "DELETE" -> call("PUT", key.toStringUtf8(), "", exchange); // "" means no value
      default -> new Response(400, "use GET, PUT, POST or DELETE");
    };
  }

  private Response call(String method, String key, String value, HttpExchange exchange) {
    String given = exchange.getRequestHeaders().getFirst("Idempotency-Key");
    boolean hasIdempotencyKey = given != null && !given.isEmpty() && !method.equals("GET");
    Call call =
        new Call(
            lastCall.incrementAndGet(),
            hasIdempotencyKey ? digest(given, method, key, value) : "",
            method,
            Escaping.escapeKey(key),
            Escaping.escapeValue(value),
            timeouts.ticks());

    CompletableFuture<Outcome> caller = new CompletableFuture<>();
    boolean isQueued = loop.tryOffer(replica -> replica.machine().forwarder().call(call, caller));
    Outcome outcome = isQueued ? await(caller, Outcome.UNKNOWN) : Outcome.NOT_DONE;

    exchange.getResponseHeaders().set("Outcome", headerOf(outcome));
    return switch (outcome.kind()) {
      case DONE -> responseOf(method, Escaping.unescapeValue(outcome.value()));
      case NOT_DONE ->
          new Response(503, "not done: retry, and keep the Idempotency-Key." + STATUS_ADVICE);
      case UNKNOWN ->
          new Response(503, "unknown: retry with the same Idempotency-Key." + STATUS_ADVICE);
      case FULL -> new Response(507, STORE_FULL);
    };
  }

  /**
   * Returns a hash of an idempotency key and its request, which the ingress gets in place of the
   * key. An ingress may assume that equal keys mean equal requests, but a caller could reuse a key.
   */
  static String digest(String idempotencyKey, String method, String key, String value) {
    String request =
        String.join(" ", method, URLEncoder.encode(key, UTF_8), URLEncoder.encode(value, UTF_8));
    return UUID.nameUUIDFromBytes((idempotencyKey + " " + request).getBytes(UTF_8)).toString();
  }

  private static String headerOf(Outcome outcome) {
    return switch (outcome.kind()) {
      case DONE -> "done";
      case NOT_DONE, FULL -> "not-done";
      case UNKNOWN -> "unknown";
    };
  }

  private static Response responseOf(String method, String value) {
    if (!value.isEmpty()) {
      return new Response(200, value);
    }
    return method.equals("GET") ? new Response(404, "no value") : new Response(200, "ok");
  }

  private Response status() {
    CompletableFuture<Response> caller = new CompletableFuture<>();
    if (!loop.tryOffer(replica -> replica.answer(caller, new Response(200, replica.status())))) {
      return OVERLOADED;
    }
    return await(caller, new Response(503, "the main loop does not answer. Restart this server"));
  }

  private Response changeVoter(Action action, int server, HttpExchange exchange) {
    CompletableFuture<Result> caller = new CompletableFuture<>();
    int timeout = timeouts.ticks();
    if (!loop.tryOffer(
        replica -> replica.machine().membership().change(action, server, timeout, caller))) {
      return OVERLOADED;
    }
    return switch (await(caller, Result.UNKNOWN)) {
      case DONE -> status();
      case NOT_LEADER -> redirectToLeader(exchange);
      case BUSY -> new Response(409, "the voters change one at a time. Retry in a few seconds");
      case TOO_FEW_VOTERS -> new Response(409, "two voters must remain. Add another server first");
      case SERVERS_DO_NOT_RUN ->
          new Response(
              409,
              "a new voter must run, and so must most voters after the change. Start them,"
                  + " or first remove a server that is lost");
      case UNKNOWN -> new Response(503, "unknown: the change may still be committed. Repeat it");
    };
  }

  private Response redirectToLeader(HttpExchange exchange) {
    CompletableFuture<Integer> caller = new CompletableFuture<>();
    if (!loop.tryOffer(replica -> replica.answer(caller, replica.leader()))) {
      return OVERLOADED;
    }
    int leader = await(caller, NOBODY);
    if (leader == NOBODY) {
      return new Response(503, "this server knows no leader. Ask another one." + STATUS_ADVICE);
    }
    String url = ports.httpUrl(leader) + exchange.getRequestURI().getPath();
    exchange.getResponseHeaders().set("Location", url);
    return new Response(307, "s" + leader + " leads. Call " + url + ", or use curl -L");
  }

  private <T> T await(CompletableFuture<T> result, T afterTimeout) {
    long millis = timeouts.longestWait().toMillis();
    return result.completeOnTimeout(afterTimeout, millis, TimeUnit.MILLISECONDS).join();
  }
}
