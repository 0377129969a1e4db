package io.raftlessons.snapshots;

import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Locale;

/**
 * The common part of all snapshot sinks. It counts the bytes, computes their checksum, compares
 * both with what the sender has announced, and ends only once. Subclasses store the bytes.
 *
 * <p>Not thread-safe.
 */
public abstract class CheckedSink extends SnapshotSink {
  private enum State {
    OPEN,
    FAILED,
    PUBLISHED,
    CANCELLED
  }

  private final boolean received;
  private final SnapshotChecksum checksum = new SnapshotChecksum();
  private SnapshotMeta meta;
  private long offset;
  private State state = State.OPEN;

  /**
   * @param meta the meta of the snapshot, with its id
   * @param received whether the sender has announced size and checksum in the meta
   */
  protected CheckedSink(SnapshotMeta meta, boolean received) {
    this.meta = meta;
    this.received = received;
  }

  /** Stores or copies these bytes. The caller reuses the array when this method has returned. */
  protected abstract void append(byte[] bytes, int from, int length) throws IOException;

  /** Adds the complete snapshot to the store. */
  protected abstract void commit(SnapshotMeta full) throws IOException;

  /** Removes what {@link #append} has stored, and what a failed {@link #commit} may have left. */
  protected abstract void discard() throws IOException;

  @Override
  public final String id() {
    return meta.getId();
  }

  @Override
  public final long offset() {
    return offset;
  }

  @Override
  public final void write(int oneByte) throws IOException {
    write(new byte[] {(byte) oneByte}, 0, 1);
  }

  @Override
  public final void write(byte[] bytes, int from, int length) throws IOException {
    demandOpen();
    // The sink counts as failed until this write has succeeded.
    state = State.FAILED;
    if (received && length > meta.getSize() - offset) {
      throw new SnapshotDamagedException(
          id(), "it has more than the " + meta.getSize() + " bytes that were announced");
    }
    checksum.update(ByteBuffer.wrap(bytes, from, length));
    append(bytes, from, length);
    offset += length;
    state = State.OPEN;
  }

  @Override
  public final SnapshotMeta publish() throws IOException {
    if (state != State.PUBLISHED) {
      demandOpen();
      state = State.FAILED;
      SnapshotMeta full = meta.toBuilder().setSize(offset).setChecksum(checksum.value()).build();
      if (received && !full.equals(meta)) {
        throw new SnapshotDamagedException(
            id(),
            String.format(
                Locale.ROOT,
                "it has %d bytes and checksum %016x, announced were %d bytes and %016x",
                offset,
                full.getChecksum(),
                meta.getSize(),
                meta.getChecksum()));
      }
      commit(full);
      meta = full;
      state = State.PUBLISHED;
    }
    return meta;
  }

  @Override
  public final void cancel() throws IOException {
    if (state == State.OPEN || state == State.FAILED) {
      // Do this only once: a new sink may have the same id, and its files must stay.
      state = State.CANCELLED;
      discard();
    }
  }

  private void demandOpen() throws IOException {
    if (state != State.OPEN) {
      String end =
          state == State.FAILED ? "failed before" : "is " + state.name().toLowerCase(Locale.ROOT);
      throw new IOException("the sink of snapshot " + id() + " " + end);
    }
  }
}
