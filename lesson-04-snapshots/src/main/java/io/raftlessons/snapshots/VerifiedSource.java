package io.raftlessons.snapshots;

import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A snapshot in a user's store, whose content had the size and the checksum of its meta when the
 * server opened it. Each stream is checked again, because the store may lose bytes in any read.
 */
final class VerifiedSource implements SnapshotSource {
  private static final int BUFFER_BYTES = 1 << 16;

  private final SnapshotSource source;
  private final SnapshotMeta meta;

  private VerifiedSource(SnapshotSource source, SnapshotMeta meta) {
    this.source = source;
    this.meta = meta;
  }

  /**
   * Opens a snapshot, and reads its whole content unless the store is trusted to have done so.
   *
   * @param isShutDown ends the check, so that a shutdown does not wait for a large snapshot
   * @throws SnapshotDamagedException if the content differs from {@code meta}
   */
  static SnapshotSource open(SnapshotStore store, SnapshotMeta meta, BooleanSupplier isShutDown)
      throws IOException {
    SnapshotSource source = store.open(meta.getId());
    return store instanceof TrustedSnapshotStore ? source : verify(source, () -> meta, isShutDown);
  }

  /** Opens a snapshot like the other method, and compares it with the meta that the store has. */
  static SnapshotSource open(SnapshotStore store, String id, BooleanSupplier isShutDown)
      throws IOException {
    SnapshotSource source = store.open(id);
    return store instanceof TrustedSnapshotStore
        ? source
        : verify(source, source::meta, isShutDown);
  }

  private static SnapshotSource verify(
      SnapshotSource source, Supplier<SnapshotMeta> expected, BooleanSupplier isShutDown)
      throws IOException {
    try {
      SnapshotSource verified = new VerifiedSource(source, expected.get());
      InputStream content = verified.stream();
      byte[] buffer = new byte[BUFFER_BYTES];
      while (content.read(buffer) >= 0) {
        if (isShutDown.getAsBoolean()) {
          throw new IOException("the server was shut down while it checked a snapshot");
        }
      }
      return verified;
    } catch (Throwable e) {
      SnapshotIo.close(source);
      throw e;
    }
  }

  @Override
  public SnapshotMeta meta() {
    return meta;
  }

  @Override
  public InputStream stream() throws IOException {
    return new Content(source.stream());
  }

  @Override
  public void close() throws IOException {
    source.close();
  }

  private final class Content extends InputStream {
    private final InputStream stored;
    private final SnapshotChecksum checksum = new SnapshotChecksum();
    private long position;

    /** Whether the checksum has all bytes before the position, and was not compared yet. */
    private boolean isSumming = true;

    Content(InputStream stored) {
      this.stored = stored;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
      int count = stored.read(bytes, from, length);
      if (count > 0) {
        position += count;
        checksum.update(ByteBuffer.wrap(bytes, from, count));
      }
      if (position > meta.getSize()) {
        throw damaged("more than the " + meta.getSize() + " bytes in the meta");
      }
      if (count < 0 && position < meta.getSize()) {
        throw damaged(position + " bytes, and the meta says " + meta.getSize());
      }
      // A state machine that knows its format stops at the last byte, and never reads the end.
      if (position == meta.getSize() && isSumming) {
        isSumming = false;
        requireChecksum(checksum.value());
      }
      return count;
    }

    private void requireChecksum(long found) throws SnapshotDamagedException {
      if (found != meta.getChecksum()) {
        throw damaged(
            String.format(
                Locale.ROOT,
                "a content with checksum %016x, and the meta says %016x",
                found,
                meta.getChecksum()));
      }
    }

    private SnapshotDamagedException damaged(String returned) {
      return new SnapshotDamagedException(meta.getId(), "the store has returned " + returned);
    }

    @Override
    public long skip(long count) throws IOException {
      long skipped = stored.skip(Math.max(0, Math.min(count, meta.getSize() - position)));
      position += skipped;
      isSumming &= skipped == 0;
      return skipped;
    }

    @Override
    public int available() throws IOException {
      return stored.available();
    }

    @Override
    public void close() throws IOException {
      stored.close();
    }
  }
}
