package io.raftlessons.emptypage.run.archive;

import io.raftlessons.emptypage.archive.Archive;
import io.raftlessons.emptypage.archive.Bucket;
import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.emptypage.run.FailureText;
import io.raftlessons.emptypage.run.SnapshotBucket;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs an {@link Archive} on the objects whose names have a prefix. An exception or an endless call
 * of the archive becomes an {@link IOException} with advice. One thread at a time calls this class.
 */
final class ArchiveDriver implements Archive {
  static final String ADVICE = "Run ./lab raft 8 to find the mistake";

  /** A full store has at most 3,000 parts of this length, even if every character is encoded. */
  static final int MAX_LENGTH = 4_096;

  /** Every list has about this many pages, because each page costs a whole list in S3. */
  private static final int PAGES = 4;

  /** The requests that one call may make. Our archive needs 16,000 for the largest snapshot. */
  private static final int MAX_REQUESTS = 80_000;

  private final String name;
  private final Function<Bucket, Archive> constructor;
  private final SnapshotBucket bucket;
  private final String prefix;
  private final Duration patience;

  /** Rises at the start and at the end of each request of a call, so it is odd during a request. */
  private final AtomicInteger steps = new AtomicInteger();

  /** The archive; null before the first call. An abandoned call counts as its crash. */
  private volatile @Nullable Archive archive;

  /** Why the last call was abandoned; "" if it was not. An abandoned call can make no request. */
  private volatile String abandoned = "";

  /** The thread of the last call; null before the first call. */
  private @Nullable Thread lastThread;

  /**
   * @param name the simple name of the archive's class
   * @param patience the time for which a call may neither return nor make a request
   */
  ArchiveDriver(
      String name,
      Function<Bucket, Archive> constructor,
      SnapshotBucket bucket,
      String prefix,
      Duration patience) {
    this.name = name;
    this.constructor = constructor;
    this.bucket = bucket;
    this.prefix = prefix;
    this.patience = patience;
  }

  @Override
  public void publish(Snapshot snapshot) throws IOException {
    call(
        "publish",
        () -> {
          archive().publish(snapshot);
          return snapshot;
        });
  }

  @Override
  public Optional<Snapshot> restore() throws IOException {
    return call("restore", () -> archive().restore().map(Function.identity())); // fails for null
  }

  private Archive archive() {
    Archive present = archive;
    Archive created = present != null ? present : constructor.apply(new Folder());
    archive = created;
    return created;
  }

  private <T> T call(String method, Callable<T> body) throws IOException {
    if (!abandoned.isEmpty()) {
      if (lastThread != null && lastThread.isAlive()) {
        throw new IOException(abandoned);
      }
      abandoned = "";
      archive = null; // the abandoned call may have left the archive's fields half changed
    }
    steps.set(0);
    FutureTask<T> task = new FutureTask<>(body);
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
    lastThread = thread;
    String subject = name + "." + method;
    while (abandoned.isEmpty()) {
      int before = steps.get();
      try {
        return task.get(patience.toMillis(), TimeUnit.MILLISECONDS);
      } catch (TimeoutException slow) {
        if ((steps.get() == before && before % 2 == 0) || steps.get() > 2 * MAX_REQUESTS) {
          abandoned = subject + " does not return" + located(thread.getStackTrace());
        }
      } catch (ExecutionException e) {
        Throwable cause = e.getCause() == null ? e : e.getCause();
        throw new IOException(subject + " throws " + cause + located(cause.getStackTrace()), e);
      } catch (InterruptedException e) {
        abandoned = subject + " was interrupted";
        Thread.currentThread().interrupt();
        throw new InterruptedIOException(abandoned);
      }
    }
    thread.interrupt();
    throw new IOException(abandoned);
  }

  private static String located(StackTraceElement[] stack) {
    return FailureText.lines(stack, RaftLesson.ARCHIVE.packageName()) + "\n" + ADVICE;
  }

  private interface Request<T> {
    T send() throws IOException;
  }

  /** The objects of the archive, by their names without the prefix. */
  private final class Folder implements Bucket {
    private <T> T request(Request<T> request) throws IOException {
      if (!abandoned.isEmpty()) {
        throw new IllegalStateException(abandoned);
      }
      steps.incrementAndGet();
      try {
        return request.send();
      } finally {
        steps.incrementAndGet();
      }
    }

    private String fullName(String object) {
      if (!object.matches("[\\w/.-]{1,100}")) {
        throw new IllegalArgumentException(
            "the name '" + object + "' must have 1 to 100 letters, digits or the signs / . - _");
      }
      return prefix + object;
    }

    private String checked(String content) {
      if (content.length() > MAX_LENGTH) {
        throw new IllegalArgumentException(
            "an object has " + content.length() + " characters, but maxLength is " + MAX_LENGTH);
      }
      return content;
    }

    @Override
    public int maxLength() {
      return MAX_LENGTH;
    }

    @Override
    public void put(String object, String content) throws IOException {
      request(
          () -> {
            bucket.put(fullName(object), checked(content));
            return object;
          });
    }

    @Override
    public boolean putIfAbsent(String object, String content) throws IOException {
      return request(() -> bucket.putIfAbsent(fullName(object), checked(content)));
    }

    @Override
    public boolean replace(String object, String expected, String content) throws IOException {
      return request(() -> bucket.replace(fullName(object), expected, checked(content)));
    }

    @Override
    public Optional<String> get(String object) throws IOException {
      return request(() -> bucket.get(fullName(object)));
    }

    @Override
    public List<String> list(String start, String after) throws IOException {
      List<String> all = request(() -> bucket.list(prefix + start, ""));
      return all.stream()
          .map(full -> full.substring(prefix.length()))
          .filter(object -> object.compareTo(after) > 0)
          .limit(1 + all.size() / PAGES)
          .toList();
    }

    @Override
    public void delete(String object) throws IOException {
      request(
          () -> {
            bucket.delete(fullName(object));
            return object;
          });
    }
  }
}
