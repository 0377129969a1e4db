package io.raftlessons.cluster.services.machine;

import com.google.common.hash.Hashing;
import io.raftlessons.cluster.services.wire.Invoke;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Says in which partition an invocation lives. The first four bytes of its id decide this. Calls
 * that share an object or an idempotency key get the same four bytes, so one partition sees them
 * all. Immutable.
 *
 * @param cluster the fingerprint of the cluster whose partitions these are
 * @param partitions the number of partitions; 0 while the Raft group has all invocations
 * @param earlierKeys hashes of the idempotency keys that were in use when the partitions took the
 *     invocations over. The ids of these calls begin with the hash of their service
 */
public record Placement(long cluster, int partitions, SortedSet<Integer> earlierKeys) {
  public static final Placement NONE = new Placement(0, 0, Collections.emptySortedSet());

  /** Returns whether the partitions have taken the invocations over. */
  public boolean isDivided() {
    return partitions > 0;
  }

  /** Returns the partition of an invocation; 0 if the text is no id. */
  public int of(String id) {
    return InvocationIds.isValid(id) ? of(InvocationIds.prefix(id)) : 0;
  }

  /**
   * Returns the partition of an object, or of the call with an idempotency key.
   *
   * @param key empty for a service without keys
   */
  public int of(String service, String key, String handler, String idempotencyKey) {
    return of(prefix(service, key, handler, idempotencyKey));
  }

  int of(CallKey call) {
    return of(prefix(call));
  }

  /** Returns the first four bytes of the id that a call with this key gets. */
  int prefix(CallKey call) {
    ObjectId object = call.object();
    return prefix(object.service(), object.key(), call.handler(), call.idempotencyKey());
  }

  /** Returns the placement of a Raft group that has taken all invocations of a backup. */
  Placement joined() {
    return new Placement(0, 0, earlierKeys);
  }

  private int of(int prefix) {
    return isDivided() ? Integer.remainderUnsigned(prefix, partitions) : 0;
  }

  /** Returns a new call with an id that begins with the bytes of its partition. */
  public Invoke placed(Invoke call) {
    if (!isDivided() || !call.getKey().isEmpty()) {
      return call;
    }
    int prefix =
        call.getIdempotencyKey().isEmpty()
            ? Hashing.murmur3_32_fixed().hashUnencodedChars(call.getId()).asInt()
            : prefix(call.getService(), "", call.getHandler(), call.getIdempotencyKey());
    return call.toBuilder().setId(InvocationIds.withPrefix(prefix, call.getId())).build();
  }

  /** Returns a new call without any key, with an id that leads to the given partition. */
  public Invoke movedTo(int partition, Invoke call) {
    // Without the highest bit, the sum cannot overflow as an unsigned number.
    int random = InvocationIds.prefix(call.getId()) >>> 1;
    int prefix = random - of(random) + partition;
    return call.toBuilder().setId(InvocationIds.withPrefix(prefix, call.getId())).build();
  }

  private int prefix(String service, String key, String handler, String idempotencyKey) {
    if (key.isEmpty()) {
      int hash = hash(service, handler, idempotencyKey);
      if (!earlierKeys.contains(hash)) {
        return hash;
      }
    }
    return InvocationIds.hash(service, key);
  }

  private static int hash(String service, String handler, String idempotencyKey) {
    return InvocationIds.hash(service, "", handler, idempotencyKey);
  }

  /** Returns the placement in which all invocations of a state keep their ids. */
  static Placement keeping(MachineState state, long cluster, int partitions) {
    SortedSet<Integer> earlier = new TreeSet<>(state.placement().earlierKeys());
    state.running().forEach(call -> note(call.key(), CallKey.of(call.value().state()), earlier));
    state.ended().forEach(call -> note(call.key(), CallKey.of(call.value()), earlier));
    return new Placement(cluster, partitions, Collections.unmodifiableSortedSet(earlier));
  }

  private static void note(String id, @Nullable CallKey call, SortedSet<Integer> earlierKeys) {
    if (call != null && call.object().key().isEmpty()) {
      int hash = hash(call.object().service(), call.handler(), call.idempotencyKey());
      if (hash != InvocationIds.prefix(id)) {
        earlierKeys.add(hash);
      }
    }
  }
}
