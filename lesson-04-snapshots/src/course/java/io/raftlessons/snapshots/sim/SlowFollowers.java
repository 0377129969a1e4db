package io.raftlessons.snapshots.sim;

import io.raftlessons.core.Effects;
import io.raftlessons.core.RaftCore;
import io.raftlessons.replication.LogWrite.TrimLog;
import io.raftlessons.sim.Check;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.snapshots.DamagedSnapshot;
import io.raftlessons.snapshots.SnapshotSink;
import io.raftlessons.snapshots.SnapshotSource;
import io.raftlessons.snapshots.SnapshotStore;
import io.raftlessons.snapshots.TrustedSnapshotStore;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Two additional faults: followers that cannot store a snapshot for a while, and slow links to
 * followers. The faults have their own random numbers, so that runs without them stay the same.
 */
final class SlowFollowers implements Check {
  private static final long MILLI = 1_000_000;
  private static final long STREAM = 0x736C6F77L;
  private static final String NO_SPACE = "no space left for ";

  /** The end of the id of each snapshot that a restore has created. */
  private static final String RESTORED = "-restored";

  private final SimWorld world;
  private final SimRandom random;
  private final Set<String> full = new TreeSet<>();

  /** For each server, the index up to which it has deleted its log. */
  private final Map<String, Long> cuts = new TreeMap<>();

  private boolean active = true;
  private long lastRefusalAt;

  SlowFollowers(SimWorld world) {
    this.world = world;
    random = new SimRandom(world.seed() ^ STREAM);
  }

  void begin() {
    world.after(random.between(0, 500 * MILLI), this::next);
  }

  void stop() {
    active = false;
    full.clear();
    world.ids().forEach(id -> limitTo(id, 0));
  }

  private void next() {
    if (!active) {
      return;
    }
    String id = world.ids().get(random.nextInt(world.ids().size()));
    long length = random.between(100 * MILLI, 3_000 * MILLI);
    long bytesPerSecond = random.between(5_000, 200_000);
    if (random.chance(0.5)) {
      if (world.fault("no room for snapshots at " + id)) {
        fill(id);
        world.after(length, () -> endFault(id));
      }
    } else if (world.fault("only " + bytesPerSecond + " bytes a second reach " + id)) {
      world.reach().count("fault: slow link");
      limitTo(id, bytesPerSecond);
      world.after(length, () -> limitTo(id, 0));
    }
    world.after(random.between(100 * MILLI, 1_500 * MILLI), this::next);
  }

  private void endFault(String id) {
    // After the random faults, a check may have filled the same disk and rely on its refusals.
    if (active) {
      clear(id);
    } else if (full.contains(id)) {
      world.reach().count("disk stays full for a check");
    }
  }

  private void limitTo(String id, long bytesPerSecond) {
    world.ids().forEach(from -> world.network().limit(from, id, bytesPerSecond));
  }

  /** Prevents this server from storing the snapshots of others, until {@link #clear}. */
  void fill(String id) {
    full.add(id);
  }

  /** Allows this server to store snapshots again. */
  void clear(String id) {
    full.remove(id);
  }

  /**
   * Schedules the restart of a server that has stopped because its full disk refused a snapshot
   * from {@code Raft.restore}. Such a stop is correct, because no server may skip a restore.
   *
   * @return false if the server has stopped for another cause, and is not restarted
   */
  boolean restartAfterRefusedRestore(String id, Throwable cause) {
    String message = String.valueOf(cause.getMessage());
    if (!message.contains(NO_SPACE) || !message.endsWith(RESTORED)) {
      return false;
    }
    world.reach().count("server stopped because it could not store a restore");
    world.after(0, () -> world.crash(id));
    world.after(random.between(100 * MILLI, 1_000 * MILLI), () -> world.start(id));
    return true;
  }

  /** Returns the virtual time at which a full disk last refused a snapshot; 0 if none has. */
  long lastRefusalAt() {
    return lastRefusalAt;
  }

  /** Returns the index up to which a server has deleted its log. */
  long cutTo(String id) {
    return cuts.getOrDefault(id, 0L);
  }

  @Override
  public void stepped(String server, RaftCore core, Object input, Effects effects) {
    effects.of(TrimLog.class).forEach(trim -> cuts.put(server, trim.index()));
  }

  /** Returns a store that fails while its server cannot store snapshots. */
  SnapshotStore store(String id, SnapshotStore store) {
    return new Store(id, store);
  }

  private final class Store implements TrustedSnapshotStore {
    private final String id;
    private final SnapshotStore store;

    Store(String id, SnapshotStore store) {
      this.id = id;
      this.store = store;
    }

    @Override
    public SnapshotSink create(SnapshotMeta meta) throws IOException {
      if (full.contains(id) && !meta.getId().isEmpty()) {
        world.reach().count("snapshot refused by a full disk");
        lastRefusalAt = world.now();
        String why = NO_SPACE + meta.getId();
        switch (random.nextInt(3)) {
          case 0 -> throw new IOException(why);
          case 1 -> throw new IllegalStateException(why);
          default -> throw new AssertionError(why);
        }
      }
      return store.create(meta);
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
    public SnapshotSource open(String snapshot) throws IOException {
      return store.open(snapshot);
    }
  }
}
