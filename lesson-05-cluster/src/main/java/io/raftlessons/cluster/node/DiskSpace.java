package io.raftlessons.cluster.node;

import io.raftlessons.cluster.admin.Health.Disk;
import io.raftlessons.runtime.EventLoop;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the free space of a disk once a second, on a loop of its own. A file system that hangs
 * may also block this query, and {@code GET /health} must then still answer. Thread-safe.
 */
final class DiskSpace {

  /** Time between two measurements. */
  private static final long INTERVAL_NANOS = 1_000_000_000;

  private static final Logger log = LoggerFactory.getLogger(DiskSpace.class);

  private final EventLoop loop;
  private final Supplier<Optional<Disk>> query;
  private volatile Optional<Disk> latest = Optional.empty();

  /** Runs the first query on the calling thread, and all others on the loop. */
  DiskSpace(EventLoop loop, Supplier<Optional<Disk>> query) {
    this.loop = loop;
    this.query = query;
    measure();
  }

  /** Starts to measure the disk with this directory. */
  static DiskSpace of(EventLoop loop, Path directory) {
    return new DiskSpace(loop, () -> read(directory));
  }

  /** Returns the result of the last query that has ended; empty if that query failed. */
  Optional<Disk> latest() {
    return latest;
  }

  private void measure() {
    latest = query.get();
    loop.schedule(INTERVAL_NANOS, this::measure);
  }

  private static Optional<Disk> read(Path directory) {
    try {
      FileStore disk = Files.getFileStore(directory);
      return Optional.of(new Disk(disk.getUsableSpace(), disk.getTotalSpace()));
    } catch (IOException e) {
      log.debug("cannot read the free space of {}", directory, e);
      return Optional.empty();
    }
  }
}
