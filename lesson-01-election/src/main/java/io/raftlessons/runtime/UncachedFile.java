package io.raftlessons.runtime;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file whose large writes bypass the page cache (direct I/O). The kernel then need not find and
 * fill new memory for each page of a growing log. Direct I/O takes only whole blocks, so the bytes
 * before the first and after the last whole block go through the cache. The file has the same
 * content as without this class, and needs the same sync.
 */
final class UncachedFile implements Disk.File {
  private static final Logger LOG = LoggerFactory.getLogger(UncachedFile.class);

  /** The file systems that are known to keep direct and cached writes of one file consistent. */
  private static final Set<String> FILE_SYSTEMS = Set.of("ext4", "xfs");

  private static final int BLOCK_BYTES = 4 << 10;

  /** A smaller write uses the cache, because a direct write waits once more for the device. */
  private static final int MIN_DIRECT_BYTES = 32 << 10;

  /** Memory at the start of a block, as direct I/O requires. */
  private static final ThreadLocal<ByteBuffer> ALIGNED =
      ThreadLocal.withInitial(
          () -> ByteBuffer.allocateDirect((2 << 20) + BLOCK_BYTES).alignedSlice(BLOCK_BYTES));

  private final Disk.File cached;
  private final FileChannel direct;

  /** Whether {@link #endAppends} has closed {@link #direct}. */
  private boolean appendsHaveEnded;

  private UncachedFile(Disk.File cached, FileChannel direct) {
    this.cached = cached;
    this.direct = direct;
  }

  /** Wraps the open file at this path. Returns the file itself if direct I/O is not available. */
  static Disk.File wrap(Disk.File cached, Path path) {
    try {
      FileStore store = Files.getFileStore(path);
      if (FILE_SYSTEMS.contains(store.type()) && store.getBlockSize() == BLOCK_BYTES) {
        return new UncachedFile(
            cached, FileChannel.open(path, StandardOpenOption.WRITE, directOption()));
      }
    } catch (IOException | UnsupportedOperationException | ReflectiveOperationException e) {
      LOG.debug("{}: all writes use the page cache: {}", path, e.toString());
    }
    return cached;
  }

  /** Looks up the option by name, because it is in a module that a Java runtime may lack. */
  private static OpenOption directOption() throws ReflectiveOperationException {
    return (OpenOption)
        Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null);
  }

  @Override
  public void writeAt(long position, ByteBuffer source) throws IOException {
    long end = position + source.remaining();
    if (source.remaining() >= MIN_DIRECT_BYTES && !appendsHaveEnded) {
      cached.writeAt(position, take(source, Math.floorMod(-position, BLOCK_BYTES)));
      while (source.remaining() >= BLOCK_BYTES) {
        ByteBuffer blocks = ALIGNED.get().clear();
        int bytes = Math.min(source.remaining(), blocks.capacity()) / BLOCK_BYTES * BLOCK_BYTES;
        long at = end - source.remaining();
        blocks.put(source.slice(source.position(), bytes)).flip();
        source.position(source.position() + RealDisk.uninterrupted(() -> direct.write(blocks, at)));
      }
    }
    cached.writeAt(end - source.remaining(), source);
  }

  private static ByteBuffer take(ByteBuffer source, int bytes) {
    ByteBuffer taken = source.slice(source.position(), bytes);
    source.position(source.position() + bytes);
    return taken;
  }

  @Override
  public long size() throws IOException {
    return cached.size();
  }

  @Override
  public int read(long position, ByteBuffer target) throws IOException {
    return cached.read(position, target);
  }

  @Override
  public void truncate(long size) throws IOException {
    cached.truncate(size);
  }

  /** Syncs the direct writes too, because a sync applies to the file and not to one channel. */
  @Override
  public void sync() throws IOException {
    cached.sync();
  }

  @Override
  public void endAppends() throws IOException {
    appendsHaveEnded = true;
    direct.close();
  }

  @Override
  public void close() throws IOException {
    try (cached) {
      direct.close();
    }
  }
}
