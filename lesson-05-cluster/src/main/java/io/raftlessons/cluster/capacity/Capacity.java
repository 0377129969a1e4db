package io.raftlessons.cluster.capacity;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.metadata.Metadata;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.replication.keyvalue.wire.KeyValueCommand;
import io.raftlessons.replication.keyvalue.wire.Reply;
import io.raftlessons.replication.keyvalue.wire.Request;
import io.raftlessons.runtime.EventLoop;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/**
 * Knows how full the cluster is. Each node keeps the whole state in memory, so the member with the
 * smallest heap determines how much data the cluster accepts. The Raft group stores the size of
 * each heap, so all nodes agree on the limit, even if that member is not running.
 *
 * <p>Thread-safe.
 */
public final class Capacity {
  /** The key under which the Raft group stores the heap of each node in bytes, as JSON. */
  public static final String HEAPS = "/heaps";

  /** The heap that a node needs without any state, in bytes. */
  private static final long EMPTY_NODE = 40 << 20;

  /**
   * The part of the remaining heap that the state may need. A node that replaces its state by a
   * snapshot of another node has both in memory for a moment. Messages and garbage need the rest.
   */
  private static final double STATE_SHARE = 0.45;

  /** How full the cluster may be when operators get a warning. */
  private static final double WARNING = 0.8;

  /**
   * How full the cluster must be before calls of registered services are refused, too. Until then,
   * handlers can delete the state of their objects.
   */
  private static final double FULL_FOR_CALLS = 1.1;

  private static final long RETRY_NANOS = 1_000_000_000;
  private static final TypeReference<TreeMap<String, Long>> BY_NODE = new TypeReference<>() {};
  private static final Logger log = LoggerFactory.getLogger(Capacity.class);

  /**
   * The member that limits the cluster, and the bytes of state for which its heap has room.
   *
   * @param smallestHeap the smallest heap in MiB; 0 if a member has not published its heap
   */
  private record Limit(
      Map<String, Long> heaps,
      Collection<String> members,
      String node,
      long bytes,
      long smallestHeap) {}

  private final JsonMapper json = new JsonMapper();
  private final String node;
  private final long heap;
  private final LongSupplier state;

  /** The heap of each node in bytes, as the Raft group knows them; may contain former members. */
  private volatile Map<String, Long> heaps = Map.of();

  private volatile Supplier<Collection<String>> members = List::of;

  /** The limit for the heaps and members that were seen last; null before the first call. */
  private volatile @Nullable Limit limit;

  /**
   * @param node the name of this node
   * @param heap the maximum heap of this node in bytes
   * @param state returns how many bytes of the heap the state needs; called by any thread
   */
  public Capacity(String node, long heap, LongSupplier state) {
    this.node = node;
    this.heap = heap;
    this.state = state;
  }

  public void heapsChanged(String value) {
    heaps = parse(value);
  }

  private Map<String, Long> parse(String value) {
    return value.isEmpty() ? new TreeMap<>() : json.readValue(value, BY_NODE);
  }

  /**
   * Stores the heap of this node in the Raft group, and tries again until that succeeds.
   *
   * @param members returns the names of all members of the cluster
   */
  public void publish(Metadata group, Supplier<Collection<String>> members, EventLoop loop) {
    this.members = members;
    group
        .get(HEAPS)
        .thenCompose(known -> publish(group, known))
        .whenComplete(
            (isPublished, failure) -> {
              if (failure != null || !isPublished) {
                log.debug("the heap of this node is not published yet", failure);
                loop.schedule(RETRY_NANOS, () -> publish(group, members, loop));
              }
            });
  }

  private CompletableFuture<Boolean> publish(Metadata group, Optional<String> known) {
    Map<String, Long> all = parse(known.orElse(""));
    Long before = all.put(node, heap);
    return before != null && before == heap
        ? CompletableFuture.completedFuture(true)
        : group.compareAndSet(HEAPS, known, json.writeValueAsString(all));
  }

  /**
   * Adds the smallest heap to a command for registered services, and whether the cluster is full.
   * Adds nothing if a member has not published its heap, because it may run an earlier version,
   * which ignores both.
   */
  public void describeTo(ServiceCommand.Builder command) {
    long smallest = limit().smallestHeap();
    if (smallest > 0) {
      command.setHeap(smallest).setFull(ratio() >= 1);
    }
  }

  private Limit limit() {
    Limit known = limit;
    if (known == null || !known.heaps().equals(heaps) || !known.members().equals(members.get())) {
      known = limit(heaps, members.get());
      limit = known;
    }
    return known;
  }

  private Limit limit(Map<String, Long> published, Collection<String> names) {
    Map<String, Long> all = new TreeMap<>(published);
    all.keySet().retainAll(names);
    long smallestHeap =
        all.isEmpty() || all.size() < names.size() ? 0 : Collections.min(all.values()) >> 20;
    all.put(node, heap);
    Map.Entry<String, Long> smallest =
        Collections.min(all.entrySet(), Map.Entry.comparingByValue());
    long bytes = Math.max(1, (long) ((smallest.getValue() - EMPTY_NODE) * STATE_SHARE));
    return new Limit(published, names, smallest.getKey(), bytes, smallestHeap);
  }

  /**
   * Checks that this node can start.
   *
   * @param bytes the size of the state of this node
   * @throws IOException if the state does not fit into the heap; the message says which heap does
   */
  public void requireRoom(long bytes) throws IOException {
    if (bytes + EMPTY_NODE > heap) {
      throw new IOException(
          "the data of this node does not fit into its heap of %d MiB: set 'heap' to %dm or more"
              .formatted(heap >> 20, (long) (bytes / STATE_SHARE) + EMPTY_NODE >> 20));
    }
  }

  /** Returns how full the cluster is. From 1 on, it accepts no more data. */
  public double ratio() {
    return (double) state.getAsLong() / limit().bytes();
  }

  /**
   * Returns the reply to a command that adds data while the cluster is full; empty for all other
   * commands. The leader asks this before it appends a command, so the state machines need not
   * agree on it.
   */
  public Optional<byte[]> refusal(byte[] command) {
    double ratio = ratio();
    if (ratio < 1) {
      return Optional.empty();
    }
    try {
      KeyValueCommand parsed = KeyValueCommand.parseFrom(command);
      if (parsed.hasRequest() && addsData(parsed.getRequest())) {
        return Optional.of(
            Reply.newBuilder()
                .setStatus(Reply.Status.FULL)
                .setText(describe())
                .build()
                .toByteArray());
      }
      if (ratio >= FULL_FOR_CALLS
          && parsed.hasService()
          && ServiceCommand.parseFrom(parsed.getService()).hasInvoke()) {
        return Optional.of(
            ServiceReply.newBuilder()
                .setStatus(ServiceReply.Status.FULL)
                .setText(describe())
                .build()
                .toByteArray());
      }
      return Optional.empty();
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty(); // The state machine answers what is wrong.
    }
  }

  /**
   * Returns whether the state machine would store a value or an answer. The nodes' own values have
   * keys that begin with a slash; without them, no node could take over a partition.
   */
  private static boolean addsData(Request request) {
    return !request.hasDelete() && !request.getCompareAndSet().getKey().startsWith("/");
  }

  public Optional<String> warning() {
    return ratio() < WARNING ? Optional.empty() : Optional.of(describe());
  }

  /** Returns a sentence that says how full the cluster is and what to do. */
  String describe() {
    Limit now = limit();
    // The percentage is a multiple of 5, because the page lists each new warning as an event.
    return "the cluster is %d %% full: the heap of %s has room for %d MiB of data. Delete data, or restart the nodes with a larger 'heap'"
        .formatted(20 * state.getAsLong() / now.bytes() * 5, now.node(), now.bytes() >> 20);
  }
}
