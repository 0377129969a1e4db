package io.raftlessons.cluster.partition;

import io.raftlessons.cluster.archive.Archive;
import io.raftlessons.cluster.partition.SnapshotFetcher.Progress;
import io.raftlessons.replication.keyvalue.KeyValuePartitions.Written;
import io.raftlessons.snapshots.DamagedSnapshot;
import io.raftlessons.snapshots.SnapshotSink;
import io.raftlessons.snapshots.SnapshotSource;
import io.raftlessons.snapshots.SnapshotStore;
import io.raftlessons.snapshots.TrustedSnapshotStore;
import io.raftlessons.wire.SnapshotMeta;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of a node. This store says which records of the partitions are in durable
 * snapshots, and keeps the entries of the Raft log that the archive needs: if the nodes lose their
 * own snapshots but not their logs, the archive and a log together still contain the whole state.
 */
public final class NodeSnapshots implements TrustedSnapshotStore {
  /** How many snapshots are remembered until the archive has them. */
  private static final int MAX_REMEMBERED = 64;

  /** The number of the snapshot from which the node has started. No written one has it. */
  private static final long RESTORED = -1;

  /** The last two snapshots that this node has started from, or has written and published. */
  private record Covered(Written newest, Written secondNewest) {}

  /** A snapshot of the Raft group's leader that ends at this index. */
  private record Incoming(long index, Progress progress) {}

  private final SnapshotStore store;
  private final Supplier<Written> written;
  private final Optional<Archive> archive;

  /** The number that {@link #written} had when the last snapshot began or was published. */
  private long seen;

  private volatile Covered covered = new Covered(Written.NONE, Written.NONE);

  /** Whether the newest snapshot in the store came from the Raft leader. */
  private volatile boolean isNewestReceived;

  /** Up to where the latest snapshots cover the partitions, by the index of the snapshot. */
  private final ConcurrentSkipListMap<Long, long[]> byIndex = new ConcurrentSkipListMap<>();

  /** The last snapshot that the leader has begun to send; null if none or if it was dropped. */
  private volatile @Nullable Incoming incoming;

  private final AtomicLong writtenBytes = new AtomicLong();

  /** The snapshots that are open for reading. */
  private final Set<Source> reading = ConcurrentHashMap.newKeySet();

  /**
   * @param written returns the snapshot that the state machine has written last
   * @param archive receives the snapshots, if there is one
   */
  public NodeSnapshots(SnapshotStore store, Supplier<Written> written, Optional<Archive> archive) {
    this.store = store;
    this.written = written;
    this.archive = archive;
  }

  /**
   * Returns for each partition the first LSN that is not in the newest snapshot; empty if there is
   * none. May be called on any thread.
   */
  long[] newest() {
    return covered.newest().lsns();
  }

  /**
   * Returns whether a restart would use a snapshot of the Raft leader. That snapshot has a higher
   * index than the one of {@link #newest}, but may have fewer records. May be called on any thread.
   */
  boolean isNewestReceived() {
    return isNewestReceived;
  }

  /**
   * Returns the snapshot after which all records must stay in the logs; {@link Written#NONE} if no
   * record may be deleted. It is the second newest snapshot, because the newest one may turn out to
   * be damaged. May be called on any thread.
   */
  Written neededFrom() {
    return covered.secondNewest();
  }

  /**
   * Returns for each partition the first LSN that is not in the newest archived snapshot; empty if
   * there is none, or if this node has not taken that snapshot lately. May be called on any thread.
   */
  Optional<long[]> archived() {
    return archive.map(present -> byIndex.get(present.status().newestIndex()));
  }

  /**
   * Returns the progress of the snapshot that the Raft group is receiving or restoring; empty if
   * there is none. May be called on any thread.
   *
   * @param appliedIndex the last entry of the Raft log that the state machine contains
   */
  Optional<Progress> incoming(long appliedIndex) {
    return Optional.ofNullable(incoming)
        .filter(snapshot -> snapshot.index() > appliedIndex)
        .map(Incoming::progress);
  }

  /** Returns how many bytes of snapshots this node has written. May be called on any thread. */
  long writtenBytes() {
    return writtenBytes.get();
  }

  /**
   * Returns whether a snapshot is open and has been read lately, as it is while it is sent. The
   * Raft leader keeps a snapshot open forever if its receiver dies. Must be called at regular
   * intervals on the loop {@code log}.
   */
  boolean isBeingRead(long now) {
    boolean isAnyRead = false;
    for (Source source : reading) {
      isAnyRead |= !source.hasStalled(now);
    }
    return isAnyRead;
  }

  /**
   * Notes up to where the snapshot from which this node has started covers the partitions.
   * Otherwise a node that restarts between any two snapshots would never delete records.
   */
  synchronized void startedFrom(long[] lsns) {
    if (covered.newest().lsns().length == 0) {
      covered = new Covered(new Written(RESTORED, lsns), Written.NONE);
    }
  }

  /** Lets the archive ask for a new snapshot before an upload; see {@link Archive#refreshWith}. */
  void refreshWith(Supplier<CompletableFuture<?>> refresher) {
    archive.ifPresent(present -> present.refreshWith(refresher));
  }

  private synchronized void published(long index, Written snapshot) {
    covered = new Covered(snapshot, covered.newest());
    byIndex.put(index, snapshot.lsns());
    while (byIndex.size() > MAX_REMEMBERED) {
      byIndex.pollFirstEntry();
    }
  }

  @Override
  public long mayCutTo() throws IOException {
    long own = store.mayCutTo();
    return archive.isEmpty() ? own : Math.min(own, archive.get().mayCutTo());
  }

  @Override
  public SnapshotSink create(SnapshotMeta meta) throws IOException {
    seen = written.get().number();
    return new Sink(store.create(meta), meta);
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
  public SnapshotSource open(String id) throws IOException {
    Source source = new Source(store.open(id));
    reading.add(source);
    return source;
  }

  private final class Source implements SnapshotSource {
    private final SnapshotSource source;

    /** Whether the snapshot was opened or read after the last call of {@link #hasStalled}. */
    private final AtomicBoolean isActive = new AtomicBoolean(true);

    /** When {@link #isActive} was last found to be true; for the loop {@code log}. */
    private long activeAt;

    Source(SnapshotSource source) {
      this.source = source;
    }

    boolean hasStalled(long now) {
      if (isActive.getAndSet(false)) {
        activeAt = now;
      }
      return now - activeAt >= CatchUp.STALL_NANOS;
    }

    @Override
    public SnapshotMeta meta() {
      return source.meta();
    }

    @Override
    public InputStream stream() throws IOException {
      return new FilterInputStream(source.stream()) {
        @Override
        public int read(byte[] bytes, int from, int length) throws IOException {
          isActive.set(true);
          return super.read(bytes, from, length);
        }
      };
    }

    @Override
    public void close() throws IOException {
      reading.remove(this);
      source.close();
    }
  }

  private final class Sink extends SnapshotSink {
    private final SnapshotSink sink;

    /** Has a size only if the snapshot comes from the leader. */
    private final SnapshotMeta begun;

    private boolean isPublished;

    Sink(SnapshotSink sink, SnapshotMeta begun) {
      this.sink = sink;
      this.begun = begun;
    }

    private void wrote(int bytes) {
      writtenBytes.addAndGet(bytes);
      if (begun.getSize() > 0) {
        incoming = new Incoming(begun.getIndex(), new Progress(sink.offset(), begun.getSize()));
      }
    }

    @Override
    public String id() {
      return sink.id();
    }

    @Override
    public long offset() {
      return sink.offset();
    }

    @Override
    public void write(int oneByte) throws IOException {
      sink.write(oneByte);
      wrote(1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      sink.write(bytes, from, length);
      wrote(length);
    }

    @Override
    public SnapshotMeta publish() throws IOException {
      Written last = written.get();
      // If the state machine has written nothing meanwhile, the snapshot came from the leader.
      boolean isReceived = last.number() == seen;
      seen = last.number();
      SnapshotMeta meta = sink.publish();
      isPublished = true;
      isNewestReceived = isReceived;
      if (!isReceived) {
        published(meta.getIndex(), last);
        archive.ifPresent(present -> present.snapshotTaken(meta, last.lsns()));
      }
      return meta;
    }

    @Override
    public void cancel() throws IOException {
      if (begun.getSize() > 0 && !isPublished) {
        incoming = null;
      }
      sink.cancel();
    }
  }
}
