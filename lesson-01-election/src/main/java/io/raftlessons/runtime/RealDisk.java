package io.raftlessons.runtime;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.DirectoryStream.Filter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Files below a root directory of this machine. Lists leave out the {@link DesktopFiles}. The root
 * is a data directory, so its entries are {@link PrivateFiles}.
 *
 * <p>On Windows {@link #syncDirectory} does nothing, so a power failure can undo the latest
 * creation or rename of a file. {@link PortableFiles} has the details.
 *
 * <p>Thread-safe, except that only one thread at a time may use a {@link Disk.File}. A thread may
 * use files although it was interrupted, and stays interrupted. But an interrupt during a call
 * closes the file.
 */
public final class RealDisk implements Disk {
  private final Path root;
  private final boolean syncs;

  /** Whether the root is a data directory, and not only the place of a file with any name. */
  private final boolean isDataDirectory;

  /**
   * @param root the root directory; created, durably, if it is missing
   */
  public RealDisk(Path root) throws IOException {
    this(root, true);
  }

  /**
   * @param root the root directory; created if it is missing
   * @param syncs whether files and directories are synced. If not, data survives a crash of the
   *     process, but perhaps not a crash of the machine
   */
  public RealDisk(Path root, boolean syncs) throws IOException {
    this(root, syncs, true);
  }

  private RealDisk(Path root, boolean syncs, boolean isDataDirectory) throws IOException {
    this.isDataDirectory = isDataDirectory;
    this.syncs = syncs;
    this.root = root.toAbsolutePath().normalize();
    makeMissing(this.root);
  }

  /** Returns a disk for a file that the program has named, for example {@code host:7001.db}. */
  static RealDisk withAnyFileNames(Path root) throws IOException {
    return new RealDisk(root, true, false);
  }

  /** Returns the absolute path of the root. */
  public Path root() {
    return root;
  }

  @Override
  public File open(String name) throws IOException {
    return new RealFile(PrivateFiles.open(file(name)));
  }

  @Override
  public File openUncached(String name) throws IOException {
    // Without syncs no write waits for the device, and a direct write would.
    return syncs ? UncachedFile.wrap(open(name), file(name)) : open(name);
  }

  @Override
  public boolean exists(String name) throws IOException {
    return FileLookup.exists(file(name));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    DiskNames.renaming(from, to);
    if (Files.isDirectory(file(from)) && !from.equals(to) && Files.exists(file(to))) {
      // Without this check an empty directory would be replaced.
      throw new IOException(to + " already exists");
    }
    PortableFiles.rename(file(from), file(to));
  }

  @Override
  public void delete(String name) throws IOException {
    Path path = file(name);
    if (Files.isDirectory(path)) {
      throw new IOException(name + " is a directory");
    }
    Files.deleteIfExists(path);
  }

  @Override
  public void deleteDirectory(String name) throws IOException {
    Path path = file(name);
    if (Files.exists(path) && !Files.isDirectory(path)) {
      throw new IOException(name + " is a file");
    }
    if (Files.exists(path)) {
      DesktopFiles.deleteIn(path);
    }
    Files.deleteIfExists(path);
  }

  @Override
  public void createDirectories(String name) throws IOException {
    if (DiskNames.directory(name).isEmpty()) {
      return;
    }
    Path path = root;
    for (String component : name.split("/", -1)) {
      Path parent = path;
      path = path.resolve(component);
      PrivateFiles.createSubdirectory(path);
      // Sync even if the directory exists: the process that created it may have died before its
      // sync.
      sync(parent);
    }
    PrivateFiles.hide(path);
  }

  @Override
  public void syncDirectory(String name) throws IOException {
    sync(directory(name));
  }

  @Override
  public List<String> list(String directory) throws IOException {
    return list(directory, FileLookup::isRegularFile);
  }

  @Override
  public List<String> listDirectories(String directory) throws IOException {
    return list(directory, FileLookup::isDirectory);
  }

  private List<String> list(String directory, Filter<Path> wanted) throws IOException {
    List<String> names = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory(directory))) {
      for (Path entry : entries) {
        if (!DesktopFiles.matches(entry) && wanted.accept(entry)) {
          names.add(entry.getFileName().toString());
        }
      }
    }
    Collections.sort(names);
    return names;
  }

  /**
   * {@inheritDoc} The program may read or copy the locked file, but must not change, replace or
   * delete it. A copy of the file is not locked. Windows does not let others read a locked file.
   */
  @Override
  public Closeable lock(String name) throws IOException {
    return ProcessLock.take(file(name));
  }

  /**
   * Runs an operation on a file although the thread was interrupted, and leaves it interrupted.
   * Otherwise Java would close the file, and the store could not be used any more.
   */
  static <T> T uninterrupted(StoreLock.Query<T> operation) throws IOException {
    boolean interrupted = Thread.interrupted();
    try {
      return operation.run();
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private Path file(String name) {
    return root.resolve(isDataDirectory ? DiskNames.file(name) : name);
  }

  private Path directory(String name) {
    return root.resolve(DiskNames.directory(name));
  }

  private void makeMissing(Path directory) throws IOException {
    if (FileLookup.isDirectory(directory)) {
      return;
    }
    Path parent = directory.getParent();
    if (parent != null) {
      makeMissing(parent);
    }
    if (directory.equals(root)) {
      PrivateFiles.createDirectories(directory);
    } else {
      Files.createDirectories(directory);
    }
    if (parent != null) {
      sync(parent);
    }
  }

  private void sync(Path directory) throws IOException {
    if (syncs) {
      PortableFiles.syncDirectory(directory);
    }
  }

  private final class RealFile implements File {
    private final FileChannel channel;

    RealFile(FileChannel channel) {
      this.channel = channel;
    }

    @Override
    public long size() throws IOException {
      return uninterrupted(channel::size);
    }

    @Override
    public int read(long position, ByteBuffer target) throws IOException {
      int total = 0;
      while (target.hasRemaining()) {
        long from = position + total;
        int count = uninterrupted(() -> channel.read(target, from));
        if (count < 0) {
          break;
        }
        total += count;
      }
      return total;
    }

    @Override
    public void writeAt(long position, ByteBuffer source) throws IOException {
      long end = position + source.remaining();
      while (source.hasRemaining()) {
        uninterrupted(() -> channel.write(source, end - source.remaining()));
      }
    }

    @Override
    public void truncate(long size) throws IOException {
      if (size > size()) {
        writeAt(size - 1, ByteBuffer.allocate(1));
      } else {
        uninterrupted(() -> channel.truncate(size));
      }
    }

    @Override
    public void sync() throws IOException {
      if (syncs) {
        // Makes a new size durable, too, but not the timestamps.
        uninterrupted(
            () -> {
              channel.force(false);
              return channel;
            });
      }
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
