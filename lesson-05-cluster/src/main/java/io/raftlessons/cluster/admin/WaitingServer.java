package io.raftlessons.cluster.admin;

import io.raftlessons.cluster.config.Settings.Listener;
import io.raftlessons.cluster.http.AdminJson;
import io.raftlessons.cluster.http.ErrorJson;
import io.raftlessons.cluster.http.HttpConnector;
import io.raftlessons.cluster.http.HttpSecurity;
import io.raftlessons.cluster.http.JettyErrors;
import io.raftlessons.cluster.http.RequestFailure;
import io.raftlessons.cluster.http.SlowClientMonitor;
import io.raftlessons.runtime.Reasons;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Answers at the admin port while a node without data waits for its cluster. {@code /health} gets
 * 200, so that no liveness probe ends the node. All other requests, also {@code /health?ready}, get
 * 503. Each answer says why the node waits. Not thread-safe.
 */
public final class WaitingServer implements AutoCloseable {
  private static final int MAX_CONNECTIONS = 64;
  private static final int MAX_THREADS = 8;
  private static final String SOURCE = Listener.ADMIN.label();

  private final String node;
  private final InetSocketAddress address;
  private final HttpSecurity security;

  /** Listens at the admin port; null while the port is free. */
  private @Nullable Server server;

  /** Why the node waits. The threads of the server read this field. */
  private volatile String reason = "";

  /**
   * @param node the name of this node
   * @param security the same protection as for the node's {@link AdminServer}
   */
  public WaitingServer(String node, InetSocketAddress address, HttpSecurity security) {
    this.node = node;
    this.address = address;
    this.security = security;
  }

  /**
   * Binds the admin port unless it is bound, and answers there with this reason.
   *
   * @throws IOException if the port cannot be bound
   */
  public void answerWith(String newReason) throws IOException {
    reason = newReason;
    if (server != null) {
      return;
    }
    server = createServer();
    try {
      server.start();
    } catch (Exception e) {
      close();
      throw new IOException("cannot open the admin port: " + Reasons.of(e), e);
    }
  }

  private Server createServer() {
    Server jetty = new Server(new QueuedThreadPool(MAX_THREADS, 1));
    HttpConfiguration http = new HttpConfiguration();
    http.setSendServerVersion(false);
    http.setRequestHeaderSize(AdminServer.MAX_REQUEST_BYTES);
    jetty.addConnector(
        HttpConnector.create(
            jetty,
            SlowClientMonitor.makingRoom(http, SOURCE, SlowClientMonitor.ARRIVAL, MAX_CONNECTIONS),
            address.getHostString(),
            address.getPort(),
            security.server()));
    jetty.addBean(new NetworkConnectionLimit(MAX_CONNECTIONS, jetty));
    jetty.setErrorHandler(new JettyErrors(SOURCE));
    jetty.setHandler(new Answers());
    jetty.insertHandler(security.guard(SOURCE, Set.of("/health")));
    return jetty;
  }

  private final class Answers extends Handler.Abstract {
    @Override
    public boolean handle(Request request, Response response, Callback callback) {
      boolean asksWhetherAlive =
          "/health".equals(request.getHttpURI().getPath())
              && Request.extractQueryParameters(request).get("ready") == null;
      response.setStatus(asksWhetherAlive ? HttpStatus.OK_200 : HttpStatus.SERVICE_UNAVAILABLE_503);
      response
          .getHeaders()
          .put(HttpHeader.CONTENT_TYPE, "application/json")
          .put(HttpHeader.CACHE_CONTROL, "no-store");
      Content.Sink.write(response, true, asksWhetherAlive ? health() : refusal(), callback);
      return true;
    }
  }

  /** Returns those members of {@link Health} that a node without data has. */
  private String health() {
    ObjectNode json = AdminJson.MAPPER.createObjectNode().put("status", reason).put("node", node);
    json.putArray("problems");
    return json.toString();
  }

  private String refusal() {
    return ErrorJson.of(
        HttpStatus.SERVICE_UNAVAILABLE_503,
        reason,
        SOURCE,
        Map.of(RequestFailure.WAITING_NODE, node));
  }

  /** Returns when the port is free. Does nothing if the port is not bound. */
  @Override
  public void close() {
    Server listening = server;
    server = null;
    if (listening != null) {
      try {
        listening.stop();
      } catch (Exception e) {
        LoggerFactory.getLogger(WaitingServer.class).warn("cannot close the admin port", e);
      }
    }
  }
}
