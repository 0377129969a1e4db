package io.raftlessons.cluster.s3;

import com.google.common.base.Suppliers;
import com.google.common.cache.CacheBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * Computes the MD5 hashes of files, and keeps each hash in memory while its file is unchanged.
 * Thread-safe: callers that ask for the same file share one computation, and delay no other caller.
 */
final class FileHashes {
  /** Far more files than a history of snapshots has. */
  private static final int MAX_FILES = 100_000;

  /** The attributes that reveal a change by another program. */
  private record Version(@Nullable Object inode, long size, FileTime modified) {
    static Version of(Path file) throws IOException {
      BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
      return new Version(found.fileKey(), found.size(), found.lastModifiedTime());
    }
  }

  private record Entry(Version version, Supplier<String> hash) {}

  private final Map<Path, Entry> entries =
      CacheBuilder.newBuilder().maximumSize(MAX_FILES).<Path, Entry>build().asMap();

  /** Returns the hash of a file in hexadecimal digits. */
  String get(Path file) throws IOException {
    try {
      return entryOf(file).hash().get();
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  private synchronized Entry entryOf(Path file) throws IOException {
    Version version = Version.of(file);
    Entry entry = entries.get(file);
    if (entry == null || !entry.version().equals(version)) {
      entry = new Entry(version, Suppliers.memoize(() -> compute(file)));
      entries.put(file, entry);
    }
    return entry;
  }

  private static String compute(Path file) {
    try (InputStream content = Files.newInputStream(file)) {
      return HexFormat.of().formatHex(Md5Utils.computeMD5Hash(content));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Records the hash of a file that the caller has just written. */
  synchronized void put(Path file, String hash) throws IOException {
    entries.put(file, new Entry(Version.of(file), () -> hash));
  }

  /**
   * Forgets a file that the caller has deleted or replaced. A later file could look unchanged,
   * because file systems reuse inodes, and some count time in whole seconds.
   */
  synchronized void forget(Path file) {
    entries.remove(file);
  }
}
