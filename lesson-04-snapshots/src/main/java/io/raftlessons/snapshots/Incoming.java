package io.raftlessons.snapshots;

import io.raftlessons.wire.SnapshotMeta;

/** A snapshot that this server receives from the leader. */
final class Incoming {
  private enum State {
    /** The next chunk can be stored. */
    WAITING,
    /** A chunk is being written. */
    STORING,
    /** The snapshot is complete, and the state machine restores it. */
    RESTORING
  }

  private final SnapshotMeta meta;
  private long offset;
  private State state = State.WAITING;

  Incoming(SnapshotMeta meta) {
    this.meta = meta;
  }

  SnapshotMeta meta() {
    return meta;
  }

  /** Returns how many bytes were stored so far. */
  long offset() {
    return offset;
  }

  /**
   * Returns whether this is the same snapshot. A new leader may send the same one, and then the
   * bytes that are already stored can be used.
   */
  boolean isSame(SnapshotMeta other) {
    return meta.equals(other);
  }

  /**
   * Returns whether these bytes can be stored now: they are the next ones, and no others are being
   * stored. A question, which has no bytes, is not stored.
   */
  boolean takes(long at, int bytes) {
    boolean empty = bytes == 0 && meta.getSize() > 0;
    return state == State.WAITING && at == offset && !empty;
  }

  /** Returns whether the next chunk can be stored, so that the leader may send it. */
  boolean isWaiting() {
    return state == State.WAITING;
  }

  /** Notes that a chunk is being written. */
  void storing() {
    state = State.STORING;
  }

  /** Returns whether any chunk is being written. */
  boolean isBusy() {
    return state == State.STORING;
  }

  boolean isStoring(SnapshotEffect.StoreChunk chunk) {
    return state == State.STORING && offset == chunk.offset() && meta.equals(chunk.meta());
  }

  /** Notes that the chunk was written. */
  void stored(int bytes) {
    offset += bytes;
    state = State.WAITING;
  }

  /** Returns whether all bytes are stored. */
  boolean isWhole() {
    return offset == meta.getSize();
  }

  /** Notes that the state machine begins to restore the snapshot. */
  void restoring() {
    state = State.RESTORING;
  }

  boolean isRestoring() {
    return state == State.RESTORING;
  }
}
