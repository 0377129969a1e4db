package io.raftlessons.snapshots.sim;

import io.raftlessons.core.Effects;
import io.raftlessons.core.RaftCore;
import io.raftlessons.core.Role;
import io.raftlessons.membership.sim.SimGroup;
import io.raftlessons.replication.LogWrite.TrimLog;
import io.raftlessons.runtime.Disk;
import io.raftlessons.sim.Check;
import io.raftlessons.sim.SimDisk;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.snapshots.SnapshotEffect.Restore;
import io.raftlessons.snapshots.SnapshotEffect.StoreChunk;
import io.raftlessons.wire.Envelope;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Faults that concern snapshots. Servers are cut off until they need a snapshot. Servers crash
 * while they send or receive a snapshot or shorten their log. Also, snapshots are damaged on the
 * disk.
 */
final class SnapshotFaults implements Check {
  private static final long MILLI = 1_000_000;

  /** What a server must do next to cause a crash. */
  private enum Trap {
    NONE,
    SENDS,
    RECEIVES,
    RESTORES,
    CUTS,
    /**
     * A server has received a whole snapshot. In the case of HAS_RECEIVED, the sender of the
     * snapshot crashes.
     */
    HAS_RECEIVED
  }

  private final SimWorld world;
  private final SimRandom random;
  private final SimGroup.Setting setting;
  private final SnapshotCalls calls;
  private boolean active = true;
  private Trap trap = Trap.NONE;
  private long pauseAfterTrap;

  /** Servers with a damaged snapshot that have not started since. */
  private final Set<String> damaged = new TreeSet<>();

  SnapshotFaults(SimWorld world, SimRandom random, SimGroup.Setting setting, SnapshotCalls calls) {
    this.world = world;
    this.random = random;
    this.setting = setting;
    this.calls = calls;
  }

  void begin() {
    world.after(0, this::callOn);
    world.after(0, this::next);
  }

  void stop() {
    active = false;
    trap = Trap.NONE;
  }

  /** Asks a server for a snapshot, and schedules the next call of this method. */
  private void callOn() {
    if (!active) {
      return;
    }
    String id = any();
    if (world.operation()) {
      calls.snapshot(id, setting.members().get(id));
    }
    world.after(random.between(5 * MILLI, 300 * MILLI), this::callOn);
  }

  private void next() {
    if (!active) {
      return;
    }
    switch (random.nextInt(12)) {
      case 0, 1, 2 -> isolateServer();
      case 3, 4 -> setTrap(Trap.SENDS, "the next server that sends a snapshot crashes meanwhile");
      case 5, 6 ->
          setTrap(Trap.RECEIVES, "the next server that receives a snapshot crashes meanwhile");
      case 7 ->
          setTrap(Trap.RESTORES, "the next server that restores a snapshot crashes meanwhile");
      case 8 ->
          setTrap(Trap.HAS_RECEIVED, "the next server that has sent a whole snapshot crashes");
      case 9 -> setTrap(Trap.CUTS, "the next server that shortens its log crashes meanwhile");
      default -> damage();
    }
    world.after(random.between(20 * MILLI, 600 * MILLI), this::next);
  }

  private String any() {
    return world.ids().get(random.nextInt(world.ids().size()));
  }

  /**
   * Cuts off a server. Often this is the leader, after it has got many commands that will never be
   * committed.
   */
  private void isolateServer() {
    String away = random.chance(0.5) ? leader() : any();
    int burst = random.chance(0.5) ? random.nextInt(80) : 0;
    long pause = random.between(100 * MILLI, 1_200 * MILLI);
    if (!world.fault("cut off " + away + ", with " + burst + " client calls")) {
      return;
    }
    world.reach().count("fault: server kept away");
    for (String peer : world.ids()) {
      world.network().cut(peer, away);
      world.network().cut(away, peer);
    }
    setting.service().burst(away, burst);
    for (long part = 1; part <= 3; part++) {
      later(pause * part / 3, () -> calls.snapshotAllExcept(away, setting.members()));
    }
    later(
        pause + 20 * MILLI,
        () -> {
          world.note("cuts heal");
          world.network().healAll();
        });
  }

  private void later(long nanos, Runnable task) {
    world.after(
        nanos,
        () -> {
          if (active) {
            task.run();
          }
        });
  }

  private String leader() {
    for (String id : world.ids()) {
      RaftCore core = world.core(id);
      if (core != null && core.role() == Role.LEADER) {
        return id;
      }
    }
    return any();
  }

  private void setTrap(Trap next, String words) {
    long pause = random.between(0, 400 * MILLI);
    if (world.fault(words)) {
      trap = next;
      pauseAfterTrap = pause;
    }
  }

  @Override
  public void stepped(String server, RaftCore core, Object input, Effects effects) {
    boolean springs =
        switch (trap) {
          case RECEIVES -> stores(effects, chunk -> chunk.offset() > 0);
          case RESTORES -> !effects.of(Restore.class).isEmpty();
          case CUTS -> !effects.of(TrimLog.class).isEmpty();
          case HAS_RECEIVED -> stores(effects, StoreChunk::last);
          case SENDS, NONE -> false;
        };
    if (springs && trap == Trap.HAS_RECEIVED) {
      slow(server);
      springTrap(leader());
    } else if (springs) {
      springTrap(server);
    }
  }

  private static boolean stores(Effects effects, Predicate<StoreChunk> which) {
    return effects.of(StoreChunk.class).stream().anyMatch(which);
  }

  /**
   * Slows down the disk of a server, so that the next leader can send the log before the snapshot
   * is stored.
   */
  private void slow(String server) {
    SimDisk.Faults faults = world.diskFaults(server);
    faults.slowSyncProbability = 1;
    faults.slowSyncNanos = 400 * MILLI;
    later(500 * MILLI, () -> faults.slowSyncProbability = 0);
  }

  @Override
  public void sent(Envelope message) {
    if (trap == Trap.SENDS && message.getInstallSnapshot().getOffset() > 0) {
      springTrap(message.getFrom());
    }
  }

  private void springTrap(String server) {
    world.reach().count("fault: crash of a server that " + trap.name().toLowerCase(Locale.ROOT));
    trap = Trap.NONE;
    long pause = pauseAfterTrap;
    world.after(
        0,
        () -> {
          world.crash(server);
          world.after(pause, () -> world.start(server));
        });
  }

  /**
   * Flips a bit in a snapshot of a member. The server notices the damage at its next start, and may
   * have to stop. So only a server that the group does not need gets a damaged snapshot. Afterwards
   * the server is removed and added again.
   */
  private void damage() {
    String id = any();
    int which = random.nextInt(3);
    long byteAt = random.nextLong(1 << 20);
    int bit = 1 << random.nextInt(8);
    if (!hasHealthyDisk(id)
        || !setting.disks().mayBeLost(id)
        || !world.fault("a snapshot of " + id + " is damaged")) {
      return;
    }
    world.crash(id);
    boolean crashPlanned = world.disk(id).isCrashPlanned();
    world.disk(id).crashAt(Long.MAX_VALUE); // a planned crash must not happen here
    try {
      if (flip(world.disk(id), which, byteAt, bit)) {
        world.reach().count("fault: snapshot damaged");
        if (crashPlanned) {
          world.reach().count("snapshot damaged while a crash was planned");
        }
        damaged.add(id);
        setting.disks().lost(id);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    world.start(id);
  }

  private boolean hasHealthyDisk(String id) {
    SimDisk.Faults faults = world.diskFaults(id);
    return faults.readErrorProbability == 0
        && faults.syncErrorProbability == 0
        && faults.hangSyncProbability == 0
        && faults.capacityBytes == Long.MAX_VALUE;
  }

  /**
   * Flips a bit, usually in the newest snapshot. The newest snapshot is the last one by name,
   * unless the numbers in the names have different lengths.
   */
  private static boolean flip(SimDisk disk, int which, long byteAt, int bit) throws IOException {
    if (!disk.exists("snapshots")) {
      return false;
    }
    List<String> all = disk.listDirectories("snapshots");
    if (all.isEmpty()) {
      return false;
    }
    String victim = all.get(which == 0 ? 0 : all.size() - 1);
    String name = "snapshots/" + victim + (which == 2 ? "/meta.json" : "/state.bin");
    if (!disk.exists(name)) {
      return false;
    }
    try (Disk.File file = disk.open(name)) {
      if (file.size() == 0) {
        return false;
      }
      long position = byteAt % file.size();
      ByteBuffer one = ByteBuffer.allocate(1);
      file.read(position, one);
      file.writeAt(position, ByteBuffer.wrap(new byte[] {(byte) (one.get(0) ^ bit)}));
      file.sync();
      return true;
    }
  }

  /**
   * Notes that a server has started. A server starts with a damaged snapshot only if its log has
   * all entries that the snapshot lacks.
   */
  void started(String id) {
    if (damaged.remove(id)) {
      setting.disks().found(id);
    }
  }

  /**
   * Returns whether a server may stop because its snapshot is damaged. Such a server must be
   * removed, and added again with an empty disk.
   */
  boolean mayStop(String server, Throwable cause) {
    String message = String.valueOf(cause.getMessage());
    boolean gap =
        damaged.contains(server)
            && (message.contains("Some entries are missing")
                || message.contains("no usable snapshot"));
    if (gap) {
      world.reach().count("server stopped because a snapshot is missing");
    }
    return gap;
  }

  @Override
  public void diskReplaced(String server) {
    damaged.remove(server);
  }
}
