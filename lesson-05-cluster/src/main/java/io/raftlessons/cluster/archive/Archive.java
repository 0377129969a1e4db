package io.raftlessons.cluster.archive;

import static java.util.Objects.requireNonNull;

import io.raftlessons.core.Role;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.snapshots.SnapshotSource;
import io.raftlessons.wire.SnapshotMeta;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uploads the leader's snapshots to a destination outside of the nodes, and reports how much of the
 * log the archive still needs. If that destination is down or slow, the cluster keeps working: the
 * nodes keep more of their logs, up to a limit (see {@link #mayCutTo}), and the leader uploads
 * again later.
 *
 * <p>Every node reads the archive, because every node truncates its own log. When the leader
 * changes, two nodes may upload at the same time. The {@link Destination} must accept simultaneous
 * uploads.
 *
 * <p>All state belongs to the event loop, which blocks while a snapshot is uploaded.
 */
public final class Archive {
  private static final Logger log = LoggerFactory.getLogger(Archive.class);

  /** Longest wait, in pauses. It is short, so that a repaired archive is used again soon. */
  private static final int LONGEST_WAIT = 8;

  /**
   * Number of checks that are skipped first, because creating an S3 client takes a second of
   * processor time, which the node needs for its start.
   */
  static final int LOOKS_BEFORE_START = 5;

  /** Number of further checks that {@link #yieldTo} may skip. */
  static final int LOOKS_WHILE_BUSY = 25;

  /**
   * Number of checks in a row without progress after which the node counts as idle. A shorter pause
   * is common between the start, the registration of a service and the first calls.
   */
  static final int LOOKS_UNTIL_IDLE = 5;

  /** A snapshot of twice this size waits twice as long. */
  private static final long BYTES_PER_INTERVAL = 16 << 20;

  /** How long the newest snapshots may be missing in the archive before this node reports it. */
  private static final Duration LATE = Duration.ofMinutes(10);

  /** How long the Raft server may take to list or open its snapshots. */
  private static final long ANSWER_SECONDS = 60;

  /** The store that receives the snapshots. Its methods block. Logs show its {@code toString}. */
  public interface Destination {
    /**
     * Verifies that the destination can store snapshots. The archive calls this method until it
     * succeeds once, before it calls any other method.
     *
     * @throws IOException if the destination cannot be reached or cannot store snapshots
     */
    default void check() throws IOException {}

    /**
     * Stores a snapshot. Returns when the snapshot is durable and was verified by reading it back.
     * Uploading the same snapshot again is not an error.
     */
    void upload(SnapshotSource source) throws IOException;

    /** Returns the stored snapshots, newest first. */
    List<SnapshotMeta> list() throws IOException;
  }

  /**
   * The methods of the Raft server that the archive uses.
   *
   * @param snapshots returns the snapshots that the server keeps, newest first
   */
  record Node(
      BooleanSupplier isLeader,
      Supplier<CompletableFuture<List<SnapshotMeta>>> snapshots,
      Function<String, CompletableFuture<SnapshotSource>> openSnapshot) {}

  /**
   * @param pause time between two checks of the node
   * @param looksPerRead number of such checks after which the archive itself is listed again. A
   *     leader lists it in addition after each upload
   * @param interval minimum time between two uploads, for each 16 MiB that were begun, because each
   *     upload costs requests and traffic. An upload that an operator asks for ignores this limit
   */
  public record Options(Duration pause, int looksPerRead, Duration interval) {
    public Options {
      if (pause.toNanos() <= 0 || looksPerRead < 1 || interval.isNegative()) {
        throw new IllegalArgumentException(
            "out of range: pause %s, %d checks per read, interval %s"
                .formatted(pause, looksPerRead, interval));
      }
    }

    /** Returns options that check the node each second and list the archive every 30 seconds. */
    public static Options every(Duration interval) {
      return new Options(Duration.ofSeconds(1), 30, interval);
    }
  }

  private final EventLoop loop;
  private final Destination destination;
  private @Nullable Node node;
  private final Options options;
  private final Path logDirectory;
  private final long maxLogBytes;
  private volatile ArchiveStatus status;
  private long newestIndex;
  private long oldestIndex;

  /** When the archive last got a new snapshot, by the loop's clock; null if it never did. */
  private @Nullable Long lastArrival;

  /** When the archive fell behind this node's second newest snapshot; null if it is not behind. */
  private @Nullable Long lateSince;

  private long uploads;
  private long failures;
  private Optional<String> problem = Optional.empty();
  private boolean checked;
  private int looksToRead;
  private int looksToWait;
  private int failuresInARow;
  private volatile boolean closed;

  /** Returns a number that changes while the node serves calls. */
  private LongSupplier progress = () -> 0;

  /** See {@link #refreshWith}. */
  private Supplier<CompletableFuture<?>> refresher = () -> CompletableFuture.completedFuture(null);

  /** The snapshot for which the next upload waits; null if none was requested. */
  private @Nullable CompletableFuture<?> refresh;

  /** The value of {@link #progress} at the last check. */
  private long lastProgress;

  /** Number of checks since {@link #lastProgress} changed. */
  private long idleLooks;

  /** Number of checks that may still be skipped for calls; 0 after the first attempt. */
  private int looksToYield = LOOKS_WHILE_BUSY;

  /**
   * @param loop an event loop for this archive alone, because its tasks block
   * @param destination receives the snapshots; used only on that loop
   * @param logDirectory the directory with the files of the Raft log
   * @param maxLogBytes size of these files above which the log is truncated even if the archive
   *     needs it
   */
  public Archive(
      EventLoop loop,
      Destination destination,
      Options options,
      Path logDirectory,
      long maxLogBytes) {
    this.loop = loop;
    this.destination = destination;
    this.options = options;
    this.logDirectory = logDirectory;
    this.maxLogBytes = maxLogBytes;
    status = new ArchiveStatus(destination.toString(), 0, 0, 0, 0, Optional.empty());
  }

  public ArchiveStatus status() {
    return status;
  }

  /**
   * Returns the index up to which the node may truncate its Raft log. It keeps all entries after
   * the archive's oldest snapshot, until the log reaches its maximum size. Without this limit, the
   * log would fill the disk if the archive is unavailable for days.
   *
   * <p>The limit loses no data, because the node's own snapshots contain the truncated entries.
   * When the archive is available again, it receives a new snapshot of the whole state. May be
   * called from any thread.
   */
  public long mayCutTo() {
    long needed = status.oldestIndex();
    File[] files = logDirectory.toFile().listFiles();
    // A file that is deleted meanwhile counts as empty.
    long size = files == null ? 0 : Arrays.stream(files).mapToLong(File::length).sum();
    if (size <= maxLogBytes) {
      return needed;
    }
    log.info(
        "the log has {} MiB: truncating it, although the archive's oldest snapshot ends at index {}",
        size >> 20,
        needed);
    return Long.MAX_VALUE;
  }

  /** Starts to check the node regularly. May be called once, by any thread. */
  public void begin(Raft raft) {
    begin(new Node(() -> raft.state() == Role.LEADER, raft::snapshots, raft::openSnapshot));
  }

  void begin(Node server) {
    loop.execute(
        () -> {
          node = server;
          looksToWait = LOOKS_BEFORE_START;
          loop.schedule(options.pause().toNanos(), this::checkProgress);
        });
  }

  /**
   * Postpones the first use of the destination until the node is idle, but only for a limited time.
   * The first calls then need not share the processors with the start of the S3 client. May be
   * called by any thread.
   *
   * @param newProgress returns a number that changes while the node serves calls
   */
  public void yieldTo(LongSupplier newProgress) {
    loop.execute(() -> progress = newProgress);
  }

  /**
   * Sets how the node brings its newest snapshot up to date before an upload. A large state rarely
   * needs a snapshot for the node itself. May be called by any thread.
   *
   * @param newRefresher returns a future that completes when the upload may begin
   */
  public void refreshWith(Supplier<CompletableFuture<?>> newRefresher) {
    loop.execute(() -> refresher = newRefresher);
  }

  /** Stops further checks and uploads. May be called by any thread. */
  public void close() {
    closed = true;
  }

  /**
   * Uploads the node's newest snapshot now, unless the archive already has one that is as new. May
   * be called from any thread.
   *
   * @return a future that completes when the archive has the snapshot, or fails with an {@link
   *     IOException}
   */
  public CompletableFuture<ArchiveStatus> uploadNow() {
    CompletableFuture<ArchiveStatus> done = new CompletableFuture<>();
    loop.execute(
        () -> {
          lastArrival = null; // An upload that an operator asks for does not wait for the interval.
          attempt(true);
          status
              .problem()
              .ifPresentOrElse(
                  problem -> done.completeExceptionally(new IOException(problem)),
                  () -> done.complete(status));
        });
    return done;
  }

  private void checkProgress() {
    if (closed) {
      return;
    }
    long before = lastProgress;
    lastProgress = progress.getAsLong();
    idleLooks = lastProgress == before ? idleLooks + 1 : 0;
    if (looksToWait > 0) {
      looksToWait--;
    } else if (looksToYield > 0 && idleLooks < LOOKS_UNTIL_IDLE) {
      looksToYield--;
    } else {
      attempt(false);
    }
    loop.schedule(options.pause().toNanos(), this::checkProgress);
  }

  /**
   * Returns whether this node leads and has a recent snapshot. Requests one if an upload is due.
   */
  private boolean isReadyToUpload() throws IOException {
    Node from = requireNonNull(node);
    boolean leads = from.isLeader().getAsBoolean();
    // While the destination fails, new snapshots would be written for nothing.
    if (!leads || problem.isPresent()) {
      refresh = null;
      return leads;
    }
    if (refresh == null) {
      List<SnapshotMeta> kept = await(from.snapshots().get());
      if (kept.isEmpty() || tooEarly(kept.get(0))) {
        return false;
      }
      refresh = refresher.get();
    }
    if (!refresh.isDone()) {
      return false;
    }
    refresh = null;
    return true;
  }

  /**
   * @param isOrdered whether an operator has asked for the upload
   */
  private void attempt(boolean isOrdered) {
    looksToYield = 0;
    try {
      if (!checked) {
        destination.check();
        checked = true;
      }
      if (isOrdered || isReadyToUpload()) {
        uploadNewest();
      }
      if (looksToRead-- <= 0) {
        read();
        requireRecent();
      }
      succeeded();
    } catch (Throwable e) { // Catch errors too, or the next check would not be scheduled.
      failed(e);
    }
    publish();
  }

  private void uploadNewest() throws IOException {
    Node from = requireNonNull(node, "the archive has not begun");
    List<SnapshotMeta> kept = await(from.snapshots().get());
    if (kept.isEmpty() || kept.get(0).getIndex() <= newestIndex || tooEarly(kept.get(0))) {
      return;
    }
    SnapshotMeta newest = kept.get(0);
    try {
      upload(from, newest);
    } catch (IOException e) {
      read();
      if (newestIndex < newest.getIndex()) {
        throw e;
      }
      return; // The archive has a newer snapshot: another leader has uploaded it.
    }
    read();
    if (problem.isPresent()) {
      // The snapshot may be as old as the problem, so the next one must not wait.
      lastArrival = null;
    }
    uploads++;
    log.info("snapshot {} was uploaded to {}", newest.getId(), destination);
  }

  private boolean tooEarly(SnapshotMeta newest) {
    return lastArrival != null && loop.now() - lastArrival < intervalNanos(newest);
  }

  private long intervalNanos(SnapshotMeta next) {
    return options.interval().toNanos() * (1 + next.getSize() / BYTES_PER_INTERVAL);
  }

  private void upload(Node from, SnapshotMeta newest) throws IOException {
    try (SnapshotSource source = await(from.openSnapshot().apply(newest.getId()))) {
      destination.upload(source);
    }
  }

  private void read() throws IOException {
    List<SnapshotMeta> there = destination.list();
    looksToRead = options.looksPerRead();
    long newest = there.isEmpty() ? 0 : there.get(0).getIndex();
    if (newest > newestIndex) {
      lastArrival = loop.now();
      lateSince = null;
    }
    newestIndex = newest;
    oldestIndex = there.isEmpty() ? 0 : there.get(there.size() - 1).getIndex();
  }

  /**
   * Fails if the leader has not uploaded a snapshot for a long time. A follower that can read the
   * archive has no other way to notice that the leader uploads nothing. The leader takes its
   * snapshots at other indexes than this node, so the archive may be behind this node's newest
   * snapshot. But the archive should not stay behind the second newest one.
   */
  private void requireRecent() throws IOException {
    List<SnapshotMeta> kept =
        await(requireNonNull(node, "the archive has not begun").snapshots().get());
    if (kept.size() < 2 || kept.get(1).getIndex() <= newestIndex) {
      lateSince = null;
    } else if (lateSince == null) {
      lateSince = loop.now();
    } else if (loop.now() - lateSince > LATE.toNanos() + intervalNanos(kept.get(0))) {
      throw new IOException(
          "no new snapshot has arrived there for more than 10 minutes. Either the leader's upload is"
              + " slow, or the leader's /health says why it fails");
    }
  }

  private static <T> T await(CompletableFuture<T> answer) throws IOException {
    try {
      return answer.get(ANSWER_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new IOException(String.valueOf(cause.getMessage()), cause);
    } catch (TimeoutException e) {
      throw new IOException(
          "could not read this node's snapshots within " + ANSWER_SECONDS + " s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  private void succeeded() {
    failuresInARow = 0;
    if (problem.isPresent()) {
      log.info("{} can be used again", destination);
      problem = Optional.empty();
    }
  }

  private void failed(Throwable e) {
    looksToWait = Math.min(LONGEST_WAIT, 1 << Math.min(failuresInARow, 10)) - 1;
    failuresInARow++;
    failures++;
    looksToRead = 0; // Only a successful read can clear the problem.
    String why = e instanceof IOException ? String.valueOf(e.getMessage()) : e.toString();
    if (!closed && !problem.equals(Optional.of(why))) {
      log.warn("cannot upload snapshots to {}; this node will retry: {}", destination, why);
      log.debug("because of", e);
    }
    problem = Optional.of(why);
  }

  private void publish() {
    status =
        new ArchiveStatus(
            destination.toString(), newestIndex, oldestIndex, uploads, failures, problem);
  }
}
