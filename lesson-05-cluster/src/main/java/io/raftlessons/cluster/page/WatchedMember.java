package io.raftlessons.cluster.page;

import io.raftlessons.cluster.http.AdminHttp;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** What a member of the cluster has answered last. Used by one thread. */
final class WatchedMember {

  /** After this time without an answer, the page shows a member as silent. */
  private static final Duration TIME_LIMIT = Duration.ofSeconds(1);

  /** Parts of the answer that the page does not need from every node. */
  private static final List<String> UNUSED =
      List.of("events", "latest_configuration", "committed_configuration", "fingerprint");

  private final String name;

  /** The newest answer; null if the member has never answered. */
  private @Nullable ObjectNode view;

  /** Why the last request has failed; "" if it was answered. */
  private String failure = "";

  /** When the member's process started, by its own clock; 0 if it has never answered. */
  private long started;

  /** The number of the last event that was read from this process. */
  private long lastEvent;

  /** The request whose answer was not read yet; null if there is none. */
  private @Nullable CompletableFuture<ObjectNode> request;

  WatchedMember(String name) {
    this.name = name;
  }

  /**
   * Asks the member for its state, unless an earlier request has no answer yet.
   *
   * @param admin the URL of its admin port
   * @return a future that completes when there is an answer or none can arrive any more
   */
  CompletableFuture<?> ask(AdminHttp http, URI admin) {
    if (request == null) {
      URI uri = admin.resolve("/cluster?details_after=" + lastEvent);
      request = http.send("GET", uri, TIME_LIMIT, ObjectNode.class);
    }
    return request.handle((answer, problem) -> answer == null);
  }

  /**
   * Writes the state of the member for the page.
   *
   * @param news receives what the member has reported since the last call
   */
  void write(ObjectNode json, ArrayNode news) {
    if (request != null && request.isDone()) {
      try {
        answered(request.join(), news);
        failure = "";
      } catch (CompletionException e) {
        failure = reason(e);
      }
      request = null;
    }
    json.put("failure", failure);
    json.set("view", view);
  }

  /** Returns why a request has no answer, for the user. */
  static String reason(Throwable problem) {
    return problem.getCause() instanceof HttpTimeoutException
        ? "no answer within " + TIME_LIMIT.toSeconds() + " s"
        : AdminHttp.reason(problem);
  }

  private void answered(ObjectNode next, ArrayNode news) {
    if (next.path("started_ms").asLong(0) != started) {
      started = next.path("started_ms").asLong(0);
      if (lastEvent > 0) {
        lastEvent = 0; // This is another process. The next request reads its first events.
        next.remove("events");
      }
    }
    for (JsonNode event : next.path("events")) {
      lastEvent = event.path("number").asLong(0);
      news.add(
          ((ObjectNode) event).put("node", name).put("id", name + "-" + started + "-" + lastEvent));
    }
    next.remove(UNUSED);
    view = next.put("answered_ms", System.currentTimeMillis());
  }
}
