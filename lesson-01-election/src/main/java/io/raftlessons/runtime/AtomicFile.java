package io.raftlessons.runtime;

import static java.util.Objects.requireNonNull;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A file whose writes between two commits survive a crash together or not at all. Writes stay in
 * memory until the commit, which syncs them to {@code <name>.redo} and only then changes the file.
 * After a crash, {@link #recover} repeats the commit from the redo file.
 *
 * <p>The caller locks the file, and stops using this object after a failed write or commit.
 */
final class AtomicFile implements Closeable {
  private static final int BLOCK_BYTES = 4096;
  private static final int MAX_CACHED_BLOCKS = 256;

  private final Disk disk;
  private final String name;
  private final Disk.File redo;

  /** The blocks with uncommitted writes, by their position. */
  private final TreeMap<Long, byte[]> dirty = new TreeMap<>();

  /** Committed blocks by position. MapDB reads a few bytes at a time, and has no cache itself. */
  private final Map<Long, byte[]> cached = new HashMap<>();

  /** Null until the first commit creates the file. So an empty file is always a damaged one. */
  private Disk.@Nullable File file;

  /** The size in bytes, including uncommitted writes. */
  private long size;

  private long committedSize;

  /** Opens the redo file. The caller must call {@link #recover} next. */
  AtomicFile(Disk disk, String name) throws IOException {
    this.disk = disk;
    this.name = name;
    this.redo = disk.open(name + ".redo");
  }

  /** Completes an interrupted commit, and returns whether the file exists. */
  boolean recover() throws IOException {
    // The redo file protects a commit only if its name survives a power failure.
    disk.syncDirectory(DiskNames.parent(name));
    if (disk.exists(name)) {
      file = disk.open(name);
      committedSize = file.size();
      // A file that was copied here may still be in the cache of the operating system only.
      file.sync();
    }
    RedoRecord record = RedoRecord.readFrom(redo);
    if (record != null) {
      demandSameFile(record);
      // After a kill or a failed sync the record is readable, but perhaps not durable.
      record.writeTo(redo);
      apply(record);
    }
    size = committedSize;
    return file != null;
  }

  /** Refuses a stale record, which would overwrite newer data. */
  private void demandSameFile(RedoRecord record) throws IOException {
    boolean same = committedSize <= record.fileSize();
    for (RedoRecord.Change change : record.changes()) {
      same &= change.explains(readCommitted(change.position(), change.before().length));
    }
    if (!same) {
      throw new IOException(
          name
              + " does not match the unfinished commit in its .redo file. After a crash the file"
              + " was damaged, replaced, or changed by a version before 0.10. "
              + RepairAdvice.TEXT);
    }
  }

  long size() {
    return size;
  }

  /** Extends the file with zeros if it is smaller than this size. */
  void growTo(long minimum) {
    size = Math.max(size, minimum);
  }

  /** Returns a part of the file, including uncommitted writes. */
  byte[] read(long position, int length) throws IOException {
    long end = position + length;
    if (end > size) {
      throw CheckedFile.damaged(name, size, "it ends before byte " + end);
    }
    byte[] bytes = new byte[length];
    for (long start = blockOf(position); start < end; start += BLOCK_BYTES) {
      byte[] block = dirty.get(start);
      copyOverlap(block == null ? committedBlock(start) : block, start, bytes, position);
    }
    return bytes;
  }

  void write(long position, byte[] bytes) throws IOException {
    long end = position + bytes.length;
    for (long start = blockOf(position); start < end; start += BLOCK_BYTES) {
      byte[] block = dirty.get(start);
      if (block == null) {
        block = committedBlock(start).clone();
        dirty.put(start, block);
      }
      copyOverlap(bytes, position, block, start);
    }
    growTo(end);
  }

  /** Makes all writes durable together. */
  void commit() throws IOException {
    List<RedoRecord.Change> changes = new ArrayList<>();
    while (!dirty.isEmpty()) {
      Map.Entry<Long, byte[]> block = requireNonNull(dirty.pollFirstEntry());
      byte[] before = committedBlock(block.getKey());
      cached.put(block.getKey(), block.getValue());
      if (!Arrays.equals(before, block.getValue())) {
        changes.add(RedoRecord.Change.between(block.getKey(), before, block.getValue()));
      }
    }
    if (!changes.isEmpty() || size != committedSize) {
      RedoRecord record = new RedoRecord(size, changes);
      record.writeTo(redo);
      apply(record);
    }
  }

  private void apply(RedoRecord record) throws IOException {
    if (file == null) {
      file = disk.open(name);
      disk.syncDirectory(DiskNames.parent(name));
    }
    file.truncate(record.fileSize());
    for (RedoRecord.Change change : record.changes()) {
      file.writeAt(change.position(), ByteBuffer.wrap(change.after()));
    }
    file.sync();
    RedoRecord.erase(redo);
    committedSize = record.fileSize();
  }

  /** Returns a block that the caller must not change. */
  private byte[] committedBlock(long start) throws IOException {
    byte[] block = cached.get(start);
    if (block == null) {
      if (cached.size() >= MAX_CACHED_BLOCKS) {
        cached.clear();
      }
      block = readCommitted(start, BLOCK_BYTES);
      cached.put(start, block);
    }
    return block;
  }

  /** Returns bytes from the disk, with zeros beyond the end of the file. */
  private byte[] readCommitted(long position, int length) throws IOException {
    byte[] bytes = new byte[length];
    if (file != null && position < committedSize) {
      file.read(position, ByteBuffer.wrap(bytes));
    }
    return bytes;
  }

  private static long blockOf(long position) {
    return position - position % BLOCK_BYTES;
  }

  /** Copies the part of the file that both arrays cover. Each array starts at its own position. */
  private static void copyOverlap(byte[] source, long sourceAt, byte[] target, long targetAt) {
    long from = Math.max(sourceAt, targetAt);
    long to = Math.min(sourceAt + source.length, targetAt + target.length);
    System.arraycopy(
        source, (int) (from - sourceAt), target, (int) (from - targetAt), (int) (to - from));
  }

  /** Closes the files. Uncommitted writes are lost. */
  @Override
  public void close() throws IOException {
    try (redo) {
      if (file != null) {
        file.close();
      }
    }
  }
}
