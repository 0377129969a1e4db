package io.raftlessons.cluster.node;

import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Notices that the data directory of a running process was deleted, moved or replaced. The process
 * would not notice by itself, because writes and fsyncs of open files still succeed.
 *
 * <p>Only an answer of the file system proves a loss. A disk that hangs only blocks the check, and
 * an I/O error counts as no answer. Thread-safe.
 */
public final class DirectoryWatch implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofMillis(50);

  private final Path root;
  private final List<String> markers;

  /** The identity, such as the inode, that each watched directory had at the start. */
  private final Map<Path, Optional<Object>> identities = new LinkedHashMap<>();

  private final CountDownLatch closed = new CountDownLatch(1);

  /** The loss that a check has found; null if none has. */
  private volatile @Nullable String found;

  /**
   * @param directories directories below the root, each of which the process needs
   * @param markers files in the root. If all are missing, the root was emptied
   */
  public DirectoryWatch(Path root, List<String> directories, List<String> markers)
      throws IOException {
    this.root = root;
    this.markers = markers;
    identities.put(root, identity(root));
    for (String name : directories) {
      identities.put(root.resolve(name), identity(root.resolve(name)));
    }
  }

  /** Starts a thread that reports the first loss, as a sentence for operators. */
  public void start(Consumer<String> lost) {
    Daemons.start(
        () -> {
          Optional<String> loss = Optional.empty();
          while (loss.isEmpty() && !Uninterruptibles.awaitUninterruptibly(closed, INTERVAL)) {
            loss = findLoss();
          }
          loss.ifPresent(lost);
        },
        "directory-watch");
  }

  /** Checks the directory. A loss is final, because a sync may already have failed for it. */
  Optional<String> findLoss() {
    if (found == null) {
      askFileSystem().ifPresent(loss -> found = loss);
    }
    return Optional.ofNullable(found);
  }

  /** Returns whether a check has found a loss. Does not use the disk, which may hang. */
  boolean hasFoundLoss() {
    return found != null;
  }

  private Optional<String> askFileSystem() {
    for (Map.Entry<Path, Optional<Object>> watched : identities.entrySet()) {
      Path directory = watched.getKey();
      try {
        if (!identity(directory).equals(watched.getValue())) {
          return Optional.of(directory + " was replaced by another directory");
        }
      } catch (NoSuchFileException e) {
        return Optional.of(directory + " was deleted or moved");
      } catch (IOException e) {
        LoggerFactory.getLogger(DirectoryWatch.class).debug("cannot check {}", directory, e);
      }
    }
    return markers.stream().map(root::resolve).allMatch(Files::notExists)
        ? Optional.of("the files in " + root + " were deleted or moved")
        : Optional.empty();
  }

  /** Returns an empty value on file systems that have no such identities. */
  private static Optional<Object> identity(Path directory) throws IOException {
    return Optional.ofNullable(
        Files.readAttributes(directory, BasicFileAttributes.class).fileKey());
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
