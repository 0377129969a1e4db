package io.raftlessons.snapshots;

import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * A snapshot store whose streams may fail after the content was verified, like a failing disk.
 *
 * @param readableBytes gets the size of a snapshot, and returns after how many bytes a stream fails
 * @param failure creates the exception of a failed read
 */
public record FailingReads(
    SnapshotStore store, LongUnaryOperator readableBytes, Supplier<IOException> failure)
    implements TrustedSnapshotStore {

  @Override
  public SnapshotSink create(SnapshotMeta meta) throws IOException {
    return store.create(meta);
  }

  @Override
  public List<SnapshotMeta> list() throws IOException {
    return store.list();
  }

  @Override
  public List<DamagedSnapshot> damaged() throws IOException {
    return store.damaged();
  }

  @Override
  public long mayCutTo() throws IOException {
    return store.mayCutTo();
  }

  @Override
  public SnapshotSource open(String id) throws IOException {
    SnapshotSource source = store.open(id);
    return new SnapshotSource() {
      @Override
      public SnapshotMeta meta() {
        return source.meta();
      }

      @Override
      public InputStream stream() throws IOException {
        return new Content(source.stream(), readableBytes.applyAsLong(meta().getSize()));
      }

      @Override
      public void close() throws IOException {
        source.close();
      }
    };
  }

  private final class Content extends InputStream {
    private final InputStream content;
    private long left;

    Content(InputStream content, long left) {
      this.content = content;
      this.left = left;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
      if (left == 0) {
        throw failure.get();
      }
      int count = content.read(bytes, from, (int) Math.min(length, left));
      left -= Math.max(0, count);
      return count;
    }
  }
}
