package io.raftlessons.cluster.page;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Suppliers;
import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import io.javalin.http.HttpStatus;
import io.raftlessons.cluster.admin.AdminRoutes;
import io.raftlessons.cluster.admin.NodeView;
import io.raftlessons.cluster.http.AdminHttp;
import io.raftlessons.runtime.Reasons;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.eclipse.jetty.ee10.servlet.ServletContextRequest;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.server.Request;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The part of the admin API that shows the cluster in a browser.
 *
 * <ul>
 *   <li>{@code GET /} is the page.
 *   <li>{@code GET /events} sends the state of the cluster as server-sent events, several times per
 *       second: {@code state}, and {@code history} if something has happened.
 *   <li>{@code POST /drills?action=kill&node=2} causes a fault in a local cluster.
 * </ul>
 */
public final class ClusterPage implements AdminRoutes, AutoCloseable {
  /** Each open page occupies a thread of the admin server. */
  private static final int MAX_VIEWERS = 8;

  /** The pause between two states. */
  private static final long PERIOD_MILLIS = 250;

  private static final String EVENTS = "/events";
  private static final String DRILLS = "/drills";
  private static final String CALLS = "/invocations";
  private static final Logger LOG = LoggerFactory.getLogger(ClusterPage.class);

  /**
   * Holds the text of the page. Java initializes this class when a browser first asks for the page,
   * so a node does not read the text at its start.
   */
  private static final class Text {
    static final PageText INSTANCE = PageText.read();
  }

  private final NodeView node;
  private final Optional<Drills> drills;
  private final Supplier<ClusterWatch> watch;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Semaphore viewers = new Semaphore(MAX_VIEWERS);

  /**
   * @param http makes a client for the admin ports of all members, when it is first needed
   * @param tls whether the members use TLS
   * @param services returns the registered services and some of their invocations
   * @param drills empty if no launcher runs the cluster
   */
  public ClusterPage(
      NodeView node,
      Supplier<AdminHttp> http,
      boolean tls,
      Supplier<CompletableFuture<JsonNode>> services,
      Optional<Drills> drills) {
    this.node = node;
    this.drills = drills;
    Supplier<AdminHttp> client = Suppliers.memoize(http::get);
    watch = () -> new ClusterWatch(node, client.get(), tls, services, drills);
  }

  /** The page contains no data, and browsers send preflight requests without a token. */
  @Override
  public Set<String> open() {
    return Set.of(
        "GET /",
        "OPTIONS " + EVENTS,
        "OPTIONS " + DRILLS,
        "OPTIONS " + CALLS,
        "OPTIONS " + CALLS + "/*");
  }

  @Override
  public void configure(JavalinConfig config) {
    config.routes.get("/", this::page);
    config.routes.get(EVENTS, this::events);
    config.routes.options(EVENTS, this::preflight);
    config.routes.post(DRILLS, this::drill);
    config.routes.options(DRILLS, this::preflight);
    // A page also looks up calls at the node with which it has continued.
    for (String path : List.of(CALLS, CALLS + "/{id}")) {
      config.routes.options(path, this::preflight);
      config.routes.before(path, this::allowPagesOfCluster);
    }
  }

  private void page(Context request) {
    request
        .header("Content-Security-Policy", Text.INSTANCE.policy())
        .header("Cache-Control", "no-store")
        .header("X-Content-Type-Options", "nosniff")
        .contentType("text/html; charset=utf-8")
        .result(Text.INSTANCE.html());
  }

  /** Answers a browser that asks whether the page of another member may use this node. */
  private void preflight(Context request) {
    if (allowPagesOfCluster(request)) {
      request
          .header("Access-Control-Allow-Headers", "authorization")
          .header("Access-Control-Allow-Methods", "GET, POST")
          .header("Access-Control-Max-Age", "600");
    }
    request.status(HttpStatus.NO_CONTENT);
  }

  /** Returns whether a page of this cluster has sent the request, and lets it read the answer. */
  private boolean allowPagesOfCluster(Context request) {
    String origin = request.header("origin");
    String host = String.valueOf(request.header("host"));
    boolean allowed =
        origin != null
            && PageOrigins.isOfCluster(
                origin, host, node.cluster().latestConfiguration().members());
    if (allowed) {
      request
          .header("Access-Control-Allow-Origin", String.valueOf(origin))
          .header("Vary", "Origin");
    }
    return allowed;
  }

  private void events(Context request) throws IOException {
    allowPagesOfCluster(request);
    if (!viewers.tryAcquire()) {
      throw new HttpResponseException(
          HttpStatus.SERVICE_UNAVAILABLE.getCode(),
          String.format(
              Locale.ROOT,
              "%d pages show the cluster through this node already; use another node",
              MAX_VIEWERS));
    }
    try {
      request.res().setContentType("text/event-stream; charset=utf-8");
      request.res().setHeader("Cache-Control", "no-store");
      if (isHead(request)) {
        return; // The events never end, and nothing would show that the client is gone.
      }
      // Javalin's own stream may compress the answer, and would then delay the events.
      send(request.res().getOutputStream());
    } catch (IOException e) {
      LOG.debug("a page was closed", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      viewers.release();
    }
  }

  /** The admin server lets the handler of GET answer HEAD. Only the request as received differs. */
  private static boolean isHead(Context request) {
    Request received =
        Request.unWrap(ServletContextRequest.getServletContextRequest(request.req()));
    return HttpMethod.HEAD.is(received.getMethod());
  }

  private void send(OutputStream out) throws IOException, InterruptedException {
    ClusterWatch cluster = watch.get();
    do {
      ArrayNode news = JsonMapper.shared().createArrayNode();
      ObjectNode state = cluster.read(news);
      if (!news.isEmpty()) {
        write(out, "history", news);
      }
      write(out, "state", state);
      out.flush();
    } while (!closed.await(PERIOD_MILLIS, TimeUnit.MILLISECONDS));
  }

  private static void write(OutputStream out, String event, JsonNode data) throws IOException {
    out.write(("event: " + event + "\ndata: " + data + "\n\n").getBytes(UTF_8));
  }

  private void drill(Context request) {
    if (request.header("origin") != null && !allowPagesOfCluster(request)) {
      throw new HttpResponseException(
          HttpStatus.FORBIDDEN.getCode(), "other web pages must not change the cluster");
    }
    String action = String.valueOf(request.queryParam("action"));
    String number = request.queryParam("node");
    if (number != null && !number.matches("[1-9]")) {
      throw new HttpResponseException(HttpStatus.BAD_REQUEST.getCode(), "node must be 1 to 9");
    }
    Drills launcher =
        drills.orElseThrow(
            () ->
                new HttpResponseException(
                    HttpStatus.CONFLICT.getCode(),
                    "only a cluster that 'cluster up' runs has drills"));
    try {
      JsonNode answer =
          launcher.call(Drills.ACTION + action, number == null ? 0 : Integer.parseInt(number));
      request.contentType("application/json").result(answer + "\n");
    } catch (RuntimeException e) {
      LOG.debug("drill {} failed", action, e);
      throw new HttpResponseException(HttpStatus.CONFLICT.getCode(), Reasons.of(e));
    }
  }

  /** Ends the requests of all pages, which then continue with another node. */
  @Override
  public void close() {
    closed.countDown();
  }
}
