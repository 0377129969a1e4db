package io.raftlessons.cluster.capacity;

import io.raftlessons.cluster.metadata.Metadata;
import io.raftlessons.runtime.EventLoop;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/**
 * A number that each node stores in the Raft group, such as its heap. So all nodes know the numbers
 * of all members, also of those that are not running. Thread-safe.
 */
final class MemberValues {
  /** The pause before a retry. It is no time limit, and the retries never end. */
  private static final long RETRY_NANOS = 1_000_000_000;

  private static final TypeReference<TreeMap<String, Long>> BY_NODE = new TypeReference<>() {};
  private static final JsonMapper JSON = new JsonMapper();
  private static final Logger log = LoggerFactory.getLogger(MemberValues.class);

  private final String key;
  private final String node;
  private final long own;
  private volatile Map<String, Long> published = Map.of();

  /**
   * @param key the key under which the Raft group stores the numbers by node, as JSON
   * @param own the number of this node
   */
  MemberValues(String key, String node, long own) {
    this.key = key;
    this.node = node;
    this.own = own;
  }

  long own() {
    return own;
  }

  /** Returns the numbers that the Raft group has on this node. Former members may be among them. */
  Map<String, Long> published() {
    return published;
  }

  void changed(String value) {
    published = parse(value);
  }

  private static Map<String, Long> parse(String value) {
    return value.isEmpty() ? new TreeMap<>() : JSON.readValue(value, BY_NODE);
  }

  /** Stores the number of this node in the Raft group, and tries again until that succeeds. */
  void publish(Metadata group, EventLoop loop) {
    group
        .get(key)
        .thenCompose(known -> publish(group, known))
        .whenComplete(
            (isPublished, failure) -> {
              if (failure != null || !isPublished) {
                log.debug("{} does not have the number of this node yet", key, failure);
                loop.schedule(RETRY_NANOS, () -> publish(group, loop));
              }
            });
  }

  private CompletableFuture<Boolean> publish(Metadata group, Optional<String> known) {
    Map<String, Long> all = parse(known.orElse(""));
    Long before = all.put(node, own);
    return before != null && before == own
        ? CompletableFuture.completedFuture(true)
        : group.compareAndSet(key, known, JSON.writeValueAsString(all));
  }
}
