package io.raftlessons.cluster.capacity;

import io.raftlessons.cluster.metadata.Metadata;
import io.raftlessons.runtime.EventLoop;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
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

  /** Writes the entries of this node into the numbers of all nodes. */
  private final Consumer<Map<String, Long>> writeOwn;

  private volatile Map<String, Long> published = Map.of();

  /**
   * @param key the key under which the Raft group stores the numbers by node, as JSON
   */
  MemberValues(String key, Consumer<Map<String, Long>> writeOwn) {
    this.key = key;
    this.writeOwn = writeOwn;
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
    Map<String, Long> before = new TreeMap<>(all);
    writeOwn.accept(all);
    return all.equals(before)
        ? CompletableFuture.completedFuture(true)
        : group.compareAndSet(key, known, JSON.writeValueAsString(all));
  }
}
