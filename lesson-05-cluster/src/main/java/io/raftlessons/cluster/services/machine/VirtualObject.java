package io.raftlessons.cluster.services.machine;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.services.protocol.wire.Completion;
import io.raftlessons.replication.keyvalue.PersistentMap;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The state of a virtual object or a workflow. Immutable.
 *
 * @param values by key. Each char of a key is one byte, so that the keys have an order and any
 *     bytes are possible
 * @param promises the results of promises by name, without completion ids
 * @param weight the size of everything in bytes, with {@link #ENTRY_OVERHEAD} for each entry
 * @param retention null unless this is a finished workflow, or a workflow that has not run and has
 *     lost the output of a call
 */
public record VirtualObject(
    PersistentMap<String, ByteString> values,
    PersistentMap<String, Completion> promises,
    long weight,
    @Nullable Retention retention) {
  static final VirtualObject EMPTY =
      new VirtualObject(PersistentMap.empty(), PersistentMap.empty(), 0, null);

  private static final int ENTRY_OVERHEAD = 32;

  int size() {
    return values.size() + promises.size();
  }

  public boolean isFinishedWorkflow() {
    return retention != null && !retention.run().isEmpty();
  }

  /** Returns the log time at which the retention ends; 0 if there is no retention. */
  long retainedUntil() {
    return retention == null ? 0 : retention.expires();
  }

  VirtualObject withRetention(@Nullable Retention changed) {
    return new VirtualObject(values, promises, weight, changed);
  }

  @Nullable ByteString value(ByteString key) {
    return values.get(text(key));
  }

  VirtualObject with(ByteString key, ByteString value) {
    VirtualObject rest = without(key);
    return new VirtualObject(
        rest.values.with(text(key), value),
        promises,
        rest.weight + ENTRY_OVERHEAD + key.size() + value.size(),
        retention);
  }

  VirtualObject without(ByteString key) {
    ByteString value = values.get(text(key));
    return value == null
        ? this
        : new VirtualObject(
            values.without(text(key)),
            promises,
            weight - ENTRY_OVERHEAD - key.size() - value.size(),
            retention);
  }

  VirtualObject withoutValues() {
    VirtualObject rest = EMPTY.withRetention(retention);
    for (PersistentMap.Entry<String, Completion> promise : promises) {
      rest = rest.withPromise(promise.key(), promise.value());
    }
    return rest;
  }

  VirtualObject withoutPromises() {
    VirtualObject rest = EMPTY.withRetention(retention);
    for (PersistentMap.Entry<String, ByteString> value : values) {
      rest = rest.with(bytes(value.key()), value.value());
    }
    return rest;
  }

  /** Returns this state with the result of a promise that has none yet. */
  VirtualObject withPromise(String name, Completion result) {
    return new VirtualObject(
        values,
        promises.with(name, result),
        weight + ENTRY_OVERHEAD + name.length() + result.getSerializedSize(),
        retention);
  }

  public static ByteString bytes(String key) {
    return ByteString.copyFrom(key, StandardCharsets.ISO_8859_1);
  }

  private static String text(ByteString key) {
    return key.toString(StandardCharsets.ISO_8859_1);
  }
}
