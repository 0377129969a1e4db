package io.raftlessons.cluster.partition;

import io.raftlessons.cluster.archive.Archive;
import io.raftlessons.replication.keyvalue.KeyValuePartitions.Written;
import io.raftlessons.snapshots.DamagedSnapshot;
import io.raftlessons.snapshots.SnapshotSink;
import io.raftlessons.snapshots.SnapshotSource;
import io.raftlessons.snapshots.SnapshotStore;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;

/**
 * The snapshots of a node. This store says which records of the partitions are in durable
 * snapshots, and keeps the entries of the Raft log that the archive needs: if the nodes lose their
 * own snapshots but not their logs, the archive and a log together still contain the whole state.
 */
public final class NodeSnapshots implements SnapshotStore {
  /** How many snapshots are remembered until the archive has them. */
  private static final int MAX_REMEMBERED = 64;

  /** The last two snapshots that this node has written and published since its start. */
  private record Covered(Written newest, Written secondNewest) {}

  private final SnapshotStore store;
  private final Supplier<Written> written;
  private final Optional<Archive> archive;

  /** The number that {@link #written} had when the last snapshot began or was published. */
  private long seen;

  private volatile Covered covered = new Covered(Written.NONE, Written.NONE);

  /** Up to where the latest snapshots cover the partitions, by the index of the snapshot. */
  private final ConcurrentSkipListMap<Long, long[]> byIndex = new ConcurrentSkipListMap<>();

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
   * Returns for each partition the first LSN that is not in the newest snapshot of this start;
   * empty if there is no such snapshot. May be called on any thread.
   */
  long[] newest() {
    return covered.newest().lsns();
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

  private void published(long index, Written snapshot) {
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
    return new Sink(store.create(meta));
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
    return store.open(id);
  }

  private final class Sink extends SnapshotSink {
    private final SnapshotSink sink;

    Sink(SnapshotSink sink) {
      this.sink = sink;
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
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      sink.write(bytes, from, length);
    }

    @Override
    public SnapshotMeta publish() throws IOException {
      Written last = written.get();
      // If the state machine has written nothing meanwhile, the snapshot came from the leader.
      boolean isReceived = last.number() == seen;
      seen = last.number();
      SnapshotMeta meta = sink.publish();
      if (!isReceived) {
        published(meta.getIndex(), last);
      }
      return meta;
    }

    @Override
    public void cancel() throws IOException {
      sink.cancel();
    }
  }
}
