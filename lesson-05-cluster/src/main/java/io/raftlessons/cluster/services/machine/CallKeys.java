package io.raftlessons.cluster.services.machine;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.idempotency.Expiry;
import io.raftlessons.cluster.idempotency.KeyHash;
import io.raftlessons.cluster.idempotency.KeyTable;
import io.raftlessons.cluster.idempotency.KeyTable.Key;
import io.raftlessons.cluster.services.machine.wire.EndedInvocation;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the invocation of each idempotency key and of each workflow, also after its output was
 * deleted. So a repeated call never runs again within the retention of its key.
 */
final class CallKeys {
  private final Placement placement;

  /** Each key has the id of its invocation. An id whose output was deleted early is a key, too. */
  private KeyTable table;

  CallKeys(Placement placement, KeyTable table) {
    this.placement = placement;
    this.table = table;
  }

  KeyTable table() {
    return table;
  }

  /** Returns whether the log has had a record with a room; see {@code log.proto}. */
  boolean isInUse() {
    return table.isInUse();
  }

  /**
   * @param retention the cluster's retention in milliseconds; 0 if the record does not say it
   */
  void advance(long time, long retention) {
    if (isInUse()) {
      table = table.advance(time, retention > 0 ? retention : table.retention());
    }
  }

  /** Returns the id of the invocation that has a key; null if there is none. */
  @Nullable String find(CallKey key) {
    Key found = table.get(hash(key));
    return found == null ? null : idOf(found);
  }

  /** Returns the log time at which a key expires; 0 if the key is unknown. */
  long expiry(CallKey key) {
    Key found = table.get(hash(key));
    return found == null ? 0 : found.expiry().end(table.retention());
  }

  /** See {@link ServiceMachine#expiry}. */
  long expiry(EndedInvocation ended) {
    CallKey key = CallKey.of(ended);
    if (key == null || !isInUse()) {
      return ended.getKeyExpires() > 0 ? ended.getKeyExpires() : ended.getExpires();
    }
    Key kept = table.get(hash(key));
    return kept != null && idOf(kept).equals(ended.getId())
        ? kept.expiry().end(table.retention())
        : 0;
  }

  void put(CallKey key, String id, Expiry expiry) {
    put(hash(key), id, expiry);
  }

  private void put(KeyHash hash, String id, Expiry expiry) {
    KeyHash bits = bitsOf(id);
    table = table.with(new Key(hash, expiry, bits.high(), bits.low()));
  }

  /**
   * Remembers the id of a deleted invocation while the ingress may repeat the command that has
   * created it. Otherwise a call without an idempotency key could run twice.
   */
  void rememberId(EndedInvocation deleted) {
    CallKey key = CallKey.of(deleted);
    Key kept = key == null ? null : table.get(hash(key));
    long knownUntil =
        kept != null && idOf(kept).equals(deleted.getId())
            ? kept.expiry().end(table.retention())
            : table.time();
    if (deleted.getRepeatedUntil() > knownUntil) {
      put(bitsOf(deleted.getId()), deleted.getId(), Expiry.at(deleted.getRepeatedUntil()));
    }
  }

  /** Returns whether {@link #rememberId} has stored a valid id. */
  boolean remembersId(String id) {
    return table.get(bitsOf(id)) != null;
  }

  /** Returns whether any key belongs to an invocation. This may take milliseconds. */
  boolean knows(String id) {
    return keyOf(id) != null;
  }

  /** Deletes the keys of an invocation, so that a new call can use them. */
  void forget(String id) {
    for (Key key = keyOf(id); key != null; key = keyOf(id)) {
      table = table.without(key.hash());
    }
  }

  private @Nullable Key keyOf(String id) {
    if (!InvocationIds.isValid(id)) {
      return null;
    }
    KeyHash bits = bitsOf(id);
    return table.find(bits.route(), bits.high(), bits.low());
  }

  private KeyHash hash(CallKey key) {
    ObjectId object = key.object();
    return KeyHash.of(
        placement.prefix(key), object.service(), object.key(), key.handler(), key.idempotencyKey());
  }

  static KeyHash bitsOf(String id) {
    ByteBuffer bits = InvocationIds.toBytes(id).asReadOnlyByteBuffer();
    return new KeyHash(bits.getLong(), bits.getLong());
  }

  private static String idOf(Key key) {
    ByteBuffer bits =
        ByteBuffer.allocate(2 * Long.BYTES).putLong(key.first()).putLong(key.second());
    return InvocationIds.fromBytes(ByteString.copyFrom(bits.array()));
  }
}
