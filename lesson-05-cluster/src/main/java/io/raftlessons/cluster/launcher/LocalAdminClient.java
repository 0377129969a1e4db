package io.raftlessons.cluster.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.cluster.admin.ClusterView;
import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.config.Settings.Listener;
import io.raftlessons.cluster.http.AdminHttp;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;
import tools.jackson.databind.node.ObjectNode;

/** Sends the launcher's requests to the admin ports of its nodes. Thread-safe. */
final class LocalAdminClient {
  /**
   * Limit for one question to a node. A start asks again until {@code ready-timeout}, and {@code
   * status} and {@code doctor} ask a slow node themselves, with more time.
   */
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);

  private final ClusterConfig config;
  private final AdminHttp http;

  /** Returns the URL of the admin port of the node with a number. */
  private final IntFunction<URI> urls;

  LocalAdminClient(ClusterConfig config, IntFunction<URI> urls) {
    this.config = config;
    this.urls = urls;
    http = new AdminHttp(config);
  }

  /** Returns each node's view of the cluster by name. Nodes that do not answer are left out. */
  Map<String, ClusterView> views(Collection<LocalNode> nodes) {
    Map<String, CompletableFuture<Optional<ClusterView>>> asked = new TreeMap<>();
    nodes.stream().filter(LocalNode::running).forEach(node -> asked.put(node.name(), ask(node)));
    Map<String, ClusterView> views = new TreeMap<>();
    asked.forEach((name, view) -> view.join().ifPresent(one -> views.put(name, one)));
    return views;
  }

  /**
   * Asks a node for its view of the cluster. Sends the request only if the node accepts
   * connections: a node that is starting refuses them for seconds, and a refused request takes much
   * more processor time than a refused connection.
   */
  CompletableFuture<Optional<ClusterView>> ask(LocalNode node) {
    URI admin = urls.apply(node.number());
    InetSocketAddress address = new InetSocketAddress(admin.getHost(), admin.getPort());
    if (!PortCheck.accepts(new Socket(), address)) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return http.sendForShortAnswer(
            "GET", admin.resolve("/cluster"), ANSWER_LIMIT, ClusterView.class)
        .handle((view, failure) -> Optional.ofNullable(view));
  }

  /**
   * Makes a node a voter, and returns a message for the user.
   *
   * @param member the admin port of a member of the cluster
   */
  String addVoter(LocalNode node, URI member) {
    Duration limit = config.get(Settings.READY_TIMEOUT);
    String address = config.advertised(node.number(), Listener.NODE);
    String change =
        String.format(
            Locale.ROOT,
            "/members/%s/add?seconds=%d&address=%s",
            node.name(),
            limit.toSeconds(),
            URLEncoder.encode(address, UTF_8));
    try {
      return http.sendForShortAnswer(
              "POST", member.resolve(change), limit.plus(ANSWER_LIMIT), ObjectNode.class)
          .join()
          .path("message")
          .asString();
    } catch (CompletionException e) {
      throw new CommandException(
          "cannot add %s: %s".formatted(node.name(), AdminHttp.reason(e)), e);
    }
  }
}
