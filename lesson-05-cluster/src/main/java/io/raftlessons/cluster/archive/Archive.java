package io.raftlessons.cluster.archive;

import static java.util.Objects.requireNonNull;

import io.raftlessons.cluster.state.WriteListener;
import io.raftlessons.core.Role;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.snapshots.SnapshotSource;
import io.raftlessons.wire.SnapshotMeta;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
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
 * <p>An upload is due if the archive lacks a write and its newest snapshot is one interval old. So
 * no write waits longer than the interval, and an idle cluster uploads nothing.
 *
 * <p>Every node reads the archive, because every node truncates its own log. When the leader
 * changes, two nodes may upload at the same time. The {@link Destination} must accept simultaneous
 * uploads.
 *
 * <p>The state belongs to the event loop, which blocks while a snapshot is uploaded. {@link
 * #status} does not need that loop, so the lag keeps growing while the destination hangs.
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

  /** The time that an upload may take before it counts as late, plus a second for each MiB. */
  private static final Duration UPLOAD_TIME = Duration.ofSeconds(30);

  /** Number of checks between two reads of a follower that expects an upload. */
  private static final int LOOKS_WHILE_DUE = 2;

  /** How many of this node's snapshots keep their coverage. Only the newest one is uploaded. */
  private static final int MAX_COVERAGES = 4;

  /** How long the Raft server may take to list or open its snapshots. */
  private static final long ANSWER_SECONDS = 60;

  /** An intact snapshot in the destination. */
  public record Stored(SnapshotMeta meta, Coverage coverage) {}

  /** The store that receives the snapshots. Its methods block. Logs show its {@code toString}. */
  public interface Destination {
    /**
     * Verifies that the destination can store snapshots. The archive calls this method until it
     * succeeds once, before it uploads a snapshot.
     *
     * @throws IOException if the destination cannot be reached or cannot store snapshots
     */
    default void check() throws IOException {}

    /**
     * Stores a snapshot. Returns when the snapshot is durable and was verified by reading it back.
     * Uploading the same snapshot again is not an error.
     */
    void upload(SnapshotSource source, Coverage coverage) throws IOException;

    /**
     * Returns the snapshots that a restore could use, newest first.
     *
     * @throws SnapshotsLostException if the destination is gone or belongs to another cluster
     */
    List<Stored> inspect() throws IOException;

    /** Deletes old snapshots unless that is already done. Returns the reason if it fails. */
    Optional<String> prune() throws IOException;
  }

  /**
   * The methods of the Raft server that the archive uses.
   *
   * @param snapshots returns the snapshots that the server keeps, newest first
   */
  record Node(
      BooleanSupplier isLeader,
      LongSupplier lastIndex,
      LongSupplier logTimeMillis,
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
            String.format(
                Locale.ROOT,
                "out of range: pause %s, %d checks per read, interval %s",
                pause,
                looksPerRead,
                interval));
      }
    }

    /** Returns options that check the node each second and list the archive every 30 seconds. */
    public static Options every(Duration interval) {
      return new Options(Duration.ofSeconds(1), 30, interval);
    }
  }

  private static final Stored NOTHING =
      new Stored(SnapshotMeta.getDefaultInstance(), Coverage.NONE);

  private final EventLoop loop;
  private final Destination destination;
  private volatile @Nullable Node node;
  private final Options options;
  private final Path logDirectory;
  private final long maxLogBytes;
  private final Backlog backlog = new Backlog();
  private final BacklogFile backlogFile;

  /** The coverage of this node's latest snapshots, by their index. */
  private final ConcurrentSkipListMap<Long, Coverage> coverages = new ConcurrentSkipListMap<>();

  /** The result of the last attempt, without the lag. */
  private volatile ArchiveStatus status;

  /** The archive's newest intact snapshot; {@link #NOTHING} if none is known. */
  private volatile Stored archived = NOTHING;

  /** The log time at which this archive began, in milliseconds. */
  private volatile long begunMillis;

  /** Whether this node has begun to use the destination. Until then, it reports no late upload. */
  private volatile boolean isInUse;

  /**
   * The index up to which archived snapshots belong to a history that the cluster has lost, as
   * after {@code cluster recover}; 0 if none do. Their positions say nothing about today's writes.
   */
  private long divergedIndex;

  private long oldestIndex;

  /** The highest index that the archive ever had. A damaged snapshot needs a newer successor. */
  private long highestIndex;

  /** When the archive last got a new snapshot, by the loop's clock; null if it never did. */
  private @Nullable Long lastArrival;

  /** Since when this follower has expected an upload, by the loop's clock; null if it does not. */
  private @Nullable Long dueSince;

  /** When the last {@link #refresh} was requested, by the loop's clock. */
  private long lastRefresh;

  /** Whether the last upload of this node has failed. */
  private boolean isRetry;

  /** See {@link #askLeaderWith}. */
  private volatile Supplier<CompletableFuture<?>> leaderUpload =
      () -> CompletableFuture.completedFuture(null);

  /** The last upload for which this follower has asked the leader. */
  private CompletableFuture<?> reminder = CompletableFuture.completedFuture(null);

  private Optional<String> pruneProblem = Optional.empty();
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
   * @param logDirectory the directory with the files of the Raft log. The archive keeps its file
   *     {@code backlog.json} beside that directory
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
    backlogFile =
        new BacklogFile(
            logDirectory.resolveSibling("backlog.json"), backlog, destination.toString());
    backlogFile.load();
  }

  /** Returns the state with the present lag. May be called by any thread. */
  public ArchiveStatus status() {
    Node server = node;
    OptionalLong oldest = backlog.oldestMissing(begunMillis);
    long lag = 0;
    if (server != null && oldest.isPresent()) {
      lag = Math.max(1, (server.logTimeMillis().getAsLong() - oldest.getAsLong()) / 1_000);
    }
    long limit = interval().plus(uploadTime()).toSeconds();
    return status.withLag(lag, limit, isInUse && lag > limit);
  }

  /** Returns the listener that must observe the node's state machine from its start. */
  public WriteListener writes() {
    return backlog;
  }

  /**
   * Notes a snapshot that this node has taken. May be called by any thread.
   *
   * @param lsns for each partition the first LSN that is not in the snapshot
   */
  public void snapshotTaken(SnapshotMeta meta, long[] lsns) {
    coverages.put(meta.getIndex(), backlog.coverage(meta.getIndex(), lsns, meta.getTime()));
    if (coverages.size() > MAX_COVERAGES) {
      coverages.pollFirstEntry();
    }
    backlogFile.save();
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
    begin(
        new Node(
            () -> raft.state() == Role.LEADER,
            () -> raft.indexes().lastLogIndex(),
            () -> raft.logTime().orElseGet(Instant::now).toEpochMilli(),
            raft::snapshots,
            raft::openSnapshot));
  }

  void begin(Node server) {
    loop.execute(
        () -> {
          begunMillis = server.logTimeMillis().getAsLong();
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

  /**
   * Sets how this node asks the leader for an upload. May be called by any thread.
   *
   * @param request returns a future that completes when the archive has all confirmed writes
   */
  public void askLeaderWith(Supplier<CompletableFuture<?>> request) {
    leaderUpload = request;
  }

  /**
   * Has the leader upload a snapshot if the archive lacks a write that this node has applied. May
   * be called by any thread.
   *
   * @return a future that completes when the archive has these writes, or fails with the reason
   */
  public CompletableFuture<?> flush() {
    if (!backlog.hasWrites()) {
      return CompletableFuture.completedFuture(null);
    }
    // A failed request does not matter if another stopping node has caused the upload.
    return ifWritesAreMissing(
        () ->
            leaderUpload
                .get()
                .thenRun(() -> {})
                .exceptionallyCompose(
                    failure -> ifWritesAreMissing(() -> CompletableFuture.failedFuture(failure))));
  }

  /** Reads the archive, and then runs an action unless the archive has all writes. */
  private CompletableFuture<Void> ifWritesAreMissing(Supplier<CompletableFuture<Void>> action) {
    CompletableFuture<Boolean> isComplete = new CompletableFuture<>();
    loop.execute(
        () -> {
          try {
            read();
            isComplete.complete(isComplete());
          } catch (IOException | RuntimeException e) {
            isComplete.completeExceptionally(e);
          }
        });
    return isComplete.thenCompose(
        complete -> complete ? CompletableFuture.completedFuture(null) : action.get());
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
   * @param isOrdered whether an operator or another node has asked for the upload
   */
  private void attempt(boolean isOrdered) {
    looksToYield = 0;
    isInUse = true;
    try {
      boolean leads = server().isLeader().getAsBoolean();
      // The read comes first, so that no snapshot is taken for a destination that is down.
      boolean reads = looksToRead-- <= 0;
      if (reads) {
        read();
      }
      if (!checked) {
        destination.check();
        checked = true;
      }
      if (isOrdered) {
        if (leads) {
          compareWithNewest();
        }
        uploadNewest();
      } else if (!leads) {
        watchLeader();
      } else if (isReadyToUpload()) {
        uploadNewest();
      }
      if (reads) {
        pruneProblem = leads ? destination.prune() : Optional.empty();
      }
      if (refresh == null) {
        succeeded();
      }
    } catch (Throwable e) { // Catch errors too, or the next check would not be scheduled.
      failed(e);
    }
    publish();
  }

  private Node server() {
    return requireNonNull(node, "the archive has not begun");
  }

  /** Returns whether the archive certainly has all writes that this node knows. */
  private boolean isComplete() {
    return archived.coverage().hasPositions() && backlog.isCoveredBy(archived.coverage());
  }

  /** Returns whether the archive's newest snapshot is one interval old. */
  private boolean hasIntervalPassed() {
    // Log time survives restarts and changes of the leader, but may run slower than the clock.
    long age = server().logTimeMillis().getAsLong() - archived.meta().getTime();
    return age >= interval().toMillis()
        || (lastArrival != null && loop.now() - lastArrival >= interval().toNanos());
  }

  private Duration interval() {
    return options.interval().multipliedBy(1 + archived.meta().getSize() / BYTES_PER_INTERVAL);
  }

  private Duration uploadTime() {
    return UPLOAD_TIME.plusSeconds(archived.meta().getSize() >> 20);
  }

  /** Returns whether an upload is due and has its snapshot. Requests the snapshot if necessary. */
  private boolean isReadyToUpload() throws IOException {
    if (isComplete() || (archived.coverage().hasPositions() && !hasIntervalPassed())) {
      refresh = null;
      return false;
    }
    if (refresh == null && needsSnapshot()) {
      lastRefresh = loop.now();
      refresh = refresher.get();
    }
    if (refresh != null && !refresh.isDone()) {
      return false;
    }
    refresh = null;
    return true;
  }

  private boolean needsSnapshot() throws IOException {
    List<SnapshotMeta> kept = await(server().snapshots().get());
    if (kept.isEmpty()) {
      return backlog.hasWrites(); // A new node takes its first snapshot by itself.
    }
    Coverage coverage = coverages.get(kept.get(0).getIndex());
    if (coverage == null || kept.get(0).getIndex() <= highestIndex) {
      return true;
    }
    // While uploads fail, a snapshot for each attempt would be written for nothing.
    return isRetry
        ? loop.now() - lastRefresh >= interval().toNanos()
        : !backlog.isCoveredBy(coverage);
  }

  /**
   * Asks the leader for an upload that is due and does not arrive. The leader may have version 0.9,
   * or may know that the records which this follower has skipped are no writes.
   */
  private void watchLeader() {
    refresh = null;
    if (backlog.isCoveredBy(archived.coverage()) || !hasIntervalPassed()) {
      dueSince = null;
      return;
    }
    looksToRead = Math.min(looksToRead, LOOKS_WHILE_DUE);
    if (dueSince == null) {
      dueSince = loop.now();
    } else if (loop.now() - dueSince >= uploadTime().toNanos() / 2 && reminder.isDone()) {
      dueSince = loop.now() + interval().toNanos();
      reminder =
          leaderUpload
              .get()
              .whenComplete(
                  (done, failure) -> log.debug("asked the leader for an upload", failure));
    }
  }

  private void uploadNewest() throws IOException {
    refresh = null;
    List<SnapshotMeta> kept = await(server().snapshots().get());
    if (kept.isEmpty() || hasArrived(kept.get(0))) {
      requireSameHistory();
      return;
    }
    SnapshotMeta newest = kept.get(0);
    Coverage coverage = coverages.getOrDefault(newest.getIndex(), Coverage.estimate(newest));
    try (SnapshotSource source = await(server().openSnapshot().apply(newest.getId()))) {
      destination.upload(source, coverage);
    } catch (IOException e) {
      isRetry = true;
      read();
      if (!hasArrived(newest)) {
        throw e;
      }
      requireSameHistory();
      return; // The archive has a newer snapshot: another leader has uploaded it.
    }
    read();
    if (!hasArrived(newest)) {
      isRetry = true;
      throw new IOException(
          "snapshot " + newest.getId() + " is missing or damaged after its upload");
    }
    uploads++;
    log.info("snapshot {} was uploaded to {}", newest.getId(), destination);
    pruneProblem = destination.prune();
  }

  /** Marks an archived snapshot that blocks the one which this leader has just taken. */
  private void compareWithNewest() throws IOException {
    List<SnapshotMeta> kept = await(server().snapshots().get());
    if (kept.isEmpty() || !hasArrived(kept.get(0))) {
      return;
    }
    SnapshotMeta other = archived.meta();
    if (other.getIndex() != kept.get(0).getIndex() || other.getTime() != kept.get(0).getTime()) {
      divergedIndex = other.getIndex();
    }
    read(); // The archive may also have lost the snapshot after the last read.
  }

  private void requireSameHistory() throws IOException {
    long index = archived.meta().getIndex();
    if (index > 0 && index <= divergedIndex) {
      throw new IOException(
          String.format(
              Locale.ROOT,
              "it has a snapshot at index %d that is not from this leader's log, as after 'cluster recover' or a rollback of the disks. Uploads resume when the log passes that index; to upload at once, set a destination with a new prefix",
              index));
    }
  }

  private boolean hasArrived(SnapshotMeta snapshot) {
    return snapshot.getIndex() <= archived.meta().getIndex();
  }

  private void read() throws IOException {
    try {
      found(destination.inspect());
    } catch (SnapshotsLostException e) {
      found(List.of());
      throw e;
    }
    looksToRead = options.looksPerRead();
  }

  private void found(List<Stored> intact) {
    Stored newest = intact.isEmpty() ? NOTHING : intact.get(0);
    long index = newest.meta().getIndex();
    // Leader Completeness: a leader's log has every committed entry of its own history.
    if (server().isLeader().getAsBoolean() && index > server().lastIndex().getAsLong()) {
      divergedIndex = index;
    } else if (intact.isEmpty()) {
      divergedIndex = 0;
    }
    if (index <= divergedIndex) {
      newest = new Stored(newest.meta().toBuilder().clearTime().build(), Coverage.NONE);
    }
    if (!hasArrived(newest.meta())) {
      lastArrival = loop.now();
      dueSince = null;
      isRetry = false;
    } else if (newest.meta().getIndex() < archived.meta().getIndex()) {
      log.warn("snapshot {} in {} is lost or damaged", archived.meta().getId(), destination);
    }
    archived = newest;
    highestIndex = Math.max(highestIndex, newest.meta().getIndex());
    oldestIndex = intact.isEmpty() ? 0 : intact.get(intact.size() - 1).meta().getIndex();
    if (backlog.archived(newest.coverage(), newest.meta().getTime())) {
      backlogFile.save();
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
            destination.toString(),
            archived.meta().getIndex(),
            oldestIndex,
            uploads,
            failures,
            problem,
            Optional.empty(),
            Optional.empty(),
            pruneProblem);
  }
}
