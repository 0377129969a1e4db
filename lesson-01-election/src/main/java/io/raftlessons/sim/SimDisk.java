package io.raftlessons.sim;

import io.raftlessons.runtime.Disk;
import io.raftlessons.runtime.DiskNames;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * A disk in memory. In a crash it may lose, tear and reorder writes that were not synced, as real
 * disks do.
 *
 * <p>Every call takes virtual time, which it <em>charges</em> to the calling loop. A crash happens
 * at a certain time. Calls that a loop made after that time have no effect, although the loop has
 * already run. A sync counts only if it ended before the crash. The restarted server uses the same
 * disk object, but files that the crashed server had open can no longer be used.
 *
 * <p>Files and names are separate, as on POSIX systems: a synced file may be missing after a crash
 * if its directory was not synced. Not thread-safe, because the simulator has only one thread.
 */
public final class SimDisk implements Disk {
  /** The number of bytes that a device writes as a whole, unless it loses power in the middle. */
  public static final int SECTOR_BYTES = 512;

  /** How long a hung sync takes, in nanoseconds. The duration is decades, longer than any run. */
  public static final long HANG_NANOS = 1L << 60;

  /** The clock of the loop that calls the disk. */
  public interface Clock {
    /** Returns the calling loop's time in nanoseconds, including everything that was charged. */
    long now();

    /** Advances the calling loop's time, which delays everything that it does later. */
    void charge(long nanos);

    /**
     * Returns a time before which no crash can happen any more. The disk forgets how to undo
     * changes that are durable by then. Within a task a loop's time runs ahead of the world's time,
     * so a world that crashes servers between events returns its own time. The disk refuses a crash
     * before a time that it has relied on.
     */
    default long worldNow() {
      return now();
    }
  }

  /** How a crash treats changes that no completed sync covers. */
  public enum CrashMode {
    /** All changes survive, because the cache was written just in time. */
    KEEP_ALL,
    /** No change survives. */
    DROP_ALL,
    /**
     * Changes survive up to a random point, which may lie within a write. Changes of names survive
     * up to a random change.
     */
    TORN,
    /**
     * Any sectors of any writes survive. Changes of names survive in any combination that is
     * possible.
     */
    REORDERED,
    /**
     * Each file gets one of the other modes at random. Changes of names usually survive up to a
     * random change.
     */
    RANDOM;

    private static final List<CrashMode> SCRIPTED = List.of(KEEP_ALL, DROP_ALL, TORN, REORDERED);

    CrashMode orOneOf(RandomGenerator random) {
      return this == RANDOM ? SCRIPTED.get(random.nextInt(SCRIPTED.size())) : this;
    }
  }

  /** The moment at which {@link #crashAt} stops the machine. */
  public enum CrashPoint {
    /**
     * Before the operation has any effect. A sync that is interrupted here makes nothing durable.
     */
    BEFORE,
    /** After the operation has taken effect, but before its caller learns of it. */
    AFTER
  }

  /**
   * Thrown if the machine goes down during a call. It is an Error because no server code may handle
   * it: the server is gone. The owner of the loop catches it and calls {@link SimDisk#crash}.
   */
  public static final class Crash extends Error {
    private static final long serialVersionUID = 1L;

    Crash(String operation) {
      super("crash at " + operation, null, false, false);
    }
  }

  /**
   * The faults of a disk, which may be changed at any time. Probabilities are from 0 to 1, times in
   * nanoseconds.
   */
  public static final class Faults {
    /** The duration of every call except a sync; at least 1. */
    public long operationNanos = 10_000;

    /** The shortest and the longest duration of a sync. */
    public long syncNanosMin = 200_000;

    public long syncNanosMax = 2_000_000;

    /** The probability that a sync takes {@link #slowSyncNanos} longer. */
    public double slowSyncProbability;

    public long slowSyncNanos = 100_000_000;

    /** The probability that a sync takes {@link SimDisk#HANG_NANOS}. */
    public double hangSyncProbability;

    /** The capacity of the disk in bytes. A write beyond it is cut short and fails (ENOSPC). */
    public long capacityBytes = Long.MAX_VALUE;

    /** The probability that a read fails (EIO). */
    public double readErrorProbability;

    /** The probability that a sync fails (EIO). */
    public double syncErrorProbability;

    /**
     * The probability that a failed sync of a file silently drops the data that it should have
     * written.
     */
    public double dropAfterSyncErrorProbability = 0.5;
  }

  /**
   * Counts what has happened since the disk was created.
   *
   * @param writesLost writes that a crash removed completely or in part
   * @param writesTorn writes of which a crash kept only a part of a sector, or only a prefix
   * @param writesReordered writes that survived a crash at least in part, although an earlier one
   *     did not
   * @param directoryEntriesLost creations, renamings and deletions that a crash undid
   * @param noSpaceErrors writes that did not fit
   * @param readErrors reads that failed
   * @param syncErrors syncs of files and directories that failed
   * @param slowSyncs syncs that were slow but ended
   * @param hungSyncs syncs that did not end
   */
  public record Reached(
      long writesLost,
      long writesTorn,
      long writesReordered,
      long directoryEntriesLost,
      long noSpaceErrors,
      long readErrors,
      long syncErrors,
      long slowSyncs,
      long hungSyncs) {
    /** Returns how many calls failed. */
    long errors() {
      return noSpaceErrors + readErrors + syncErrors;
    }

    void addTo(ReachCounters reach) {
      reach.add("disk: unsynced write lost", writesLost);
      reach.add("disk: unsynced write torn", writesTorn);
      reach.add("disk: unsynced writes reordered", writesReordered);
      reach.add("disk: unsynced name lost", directoryEntriesLost);
      reach.add("disk: no space", noSpaceErrors);
      reach.add("disk: failed read", readErrors);
      reach.add("disk: failed sync", syncErrors);
      reach.add("disk: slow sync", slowSyncs);
      reach.add("disk: hung sync", hungSyncs);
    }
  }

  private final RandomGenerator random;
  private final SimDiskDevice device;
  private SimDirectory root = new SimDirectory();

  /** The locked names, each with an object that identifies its holder. */
  private final TreeMap<String, Object> locks = new TreeMap<>();

  /**
   * @param random a seeded generator that only this disk uses
   * @param faults the faults; they are read again at every call
   */
  public SimDisk(Clock clock, RandomGenerator random, Faults faults) {
    this.random = random;
    this.device = new SimDiskDevice(clock, random, faults);
  }

  /** Crashes the machine like {@link #crash(long, CrashMode)}, with {@link CrashMode#RANDOM}. */
  public void crash(long atNanos) {
    crash(atNanos, CrashMode.RANDOM);
  }

  /**
   * Crashes the machine at this time and restarts it. Afterwards the disk has the files, names and
   * locks that a restarted server finds. Calls that began at this time or later have no effect.
   *
   * @throws IllegalArgumentException if the time is before a {@link Clock#worldNow} on which the
   *     disk has relied
   */
  public void crash(long atNanos, CrashMode mode) {
    device.restart(atNanos);
    locks.clear();
    root.crash(atNanos, mode, random, device.losses);
    device.usedBytes = root.bytes();
  }

  /**
   * @throws Crash if the machine has gone down and {@link #crash} has not restarted it yet
   */
  void requirePower() {
    device.up();
  }

  /**
   * Returns another disk with the same content. Call this after a crash, while no server uses the
   * disk.
   */
  SimDisk copy(Clock clock, RandomGenerator random, Faults faults) {
    SimDisk copy = new SimDisk(clock, random, faults);
    copy.root = root.copy();
    copy.device.usedBytes = device.usedBytes;
    return copy;
  }

  /**
   * Returns how many calls so far changed or synced something. {@link #crashAt} uses these numbers.
   */
  public long operations() {
    return device.operations();
  }

  /**
   * Makes a future call throw a {@link Crash}: the one with which {@link #operations} reaches this
   * number. All calls after it throw a crash, too, until {@link #crash}.
   */
  public void crashAt(long operation, CrashPoint point) {
    device.crashAt(operation, point);
  }

  /** Returns whether {@link #crashAt} has planned a crash since the last {@link #crash}. */
  public boolean isCrashPlanned() {
    return device.isCrashPlanned();
  }

  /** Works like {@link #crashAt(long, CrashPoint)}, with a random crash point. */
  public void crashAt(long operation) {
    crashAt(operation, random.nextBoolean() ? CrashPoint.BEFORE : CrashPoint.AFTER);
  }

  @Override
  public File open(String name) throws IOException {
    device.up();
    SimDirectory directory = directoryOf(DiskNames.file(name));
    String leaf = DiskNames.leaf(name);
    SimFile file = directory.file(leaf);
    if (file == null) {
      demandNoDirectory(name);
      long start = device.begin("create " + name);
      file = new SimFile();
      directory.change(start, null, leaf, file);
      device.end("create " + name);
    } else {
      device.look();
    }
    return new SimHandle(name, file, device);
  }

  @Override
  public boolean exists(String name) {
    device.up();
    device.look();
    SimDirectory directory = root.find(DiskNames.parent(DiskNames.file(name)));
    return directory != null && directory.view().containsKey(DiskNames.leaf(name));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    device.up();
    DiskNames.renaming(from, to);
    SimDirectory directory = directoryOf(from);
    SimNode moved = directory.view().get(DiskNames.leaf(from));
    SimNode replaced = directory.view().get(DiskNames.leaf(to));
    if (moved == null) {
      throw new IOException("no such file: " + from);
    }
    boolean isFile = moved instanceof SimFile && !(replaced instanceof SimDirectory);
    if (replaced != null && replaced != moved && !isFile) {
      throw new IOException(to + " already exists");
    }
    long start = device.begin("rename " + from);
    if (replaced != moved) {
      if (replaced instanceof SimFile file) {
        unlink(file);
      }
      directory.change(start, DiskNames.leaf(from), DiskNames.leaf(to), moved);
    }
    device.end("rename " + from);
  }

  @Override
  public void delete(String name) throws IOException {
    device.up();
    demandNoDirectory(DiskNames.file(name));
    SimDirectory directory = root.find(DiskNames.parent(name));
    SimFile file = directory == null ? null : directory.file(DiskNames.leaf(name));
    if (directory == null || file == null) {
      device.look();
      return;
    }
    long start = device.begin("delete " + name);
    unlink(file);
    directory.change(start, DiskNames.leaf(name), null, file);
    device.end("delete " + name);
  }

  @Override
  public void deleteDirectory(String name) throws IOException {
    device.up();
    SimDirectory parent = root.find(DiskNames.parent(DiskNames.file(name)));
    SimNode node = parent == null ? null : parent.view().get(DiskNames.leaf(name));
    if (parent == null || node == null) {
      device.look();
      return;
    }
    if (!(node instanceof SimDirectory directory)) {
      throw new IOException(name + " is a file");
    }
    if (!directory.view().isEmpty()) {
      throw new IOException("directory is not empty: " + name);
    }
    long start = device.begin("delete directory " + name);
    parent.change(start, DiskNames.leaf(name), null, node);
    device.end("delete directory " + name);
  }

  private void unlink(SimFile file) {
    file.linked = false;
    device.usedBytes -= file.view().size();
  }

  @Override
  public void createDirectories(String name) throws IOException {
    device.up();
    if (root.find(DiskNames.directory(name)) != null) {
      device.look();
      return;
    }
    createDirectories(DiskNames.parent(name));
    SimDirectory parent = directoryOf(name);
    if (parent.view().containsKey(DiskNames.leaf(name))) {
      throw new IOException(name + " is a file");
    }
    long start = device.begin("create directory " + name);
    parent.make(start, DiskNames.leaf(name));
    device.end("create directory " + name);
  }

  @Override
  public void syncDirectory(String name) throws IOException {
    device.up();
    SimDirectory directory = directory(DiskNames.directory(name));
    device.relyOn(directory.settle(device.worldNow()));
    directory.synced(device.sync("directory '" + name + "'", null));
    device.end("sync directory " + name);
  }

  @Override
  public List<String> list(String directory) throws IOException {
    return list(directory, SimFile.class);
  }

  @Override
  public List<String> listDirectories(String directory) throws IOException {
    return list(directory, SimDirectory.class);
  }

  private List<String> list(String name, Class<? extends SimNode> kind) throws IOException {
    device.up();
    device.look();
    TreeMap<String, SimNode> names = new TreeMap<>(directory(DiskNames.directory(name)).view());
    names.values().removeIf(node -> !kind.isInstance(node));
    return new ArrayList<>(names.keySet());
  }

  /** {@inheritDoc} Here a lock is not a file, and taking it needs no time. */
  @Override
  public Closeable lock(String name) throws IOException {
    device.up();
    directoryOf(DiskNames.file(name));
    Object holder = new Object();
    if (locks.putIfAbsent(name, holder) != null) {
      throw new IOException("directory " + DiskNames.parent(name) + " is in use");
    }
    return () -> locks.remove(name, holder);
  }

  /**
   * Releases all locks, as the operating system does when a process is killed. The files keep their
   * content.
   */
  public void releaseLocks() {
    locks.clear();
  }

  private SimDirectory directoryOf(String name) throws IOException {
    return directory(DiskNames.parent(name));
  }

  private SimDirectory directory(String name) throws IOException {
    SimDirectory directory = root.find(name);
    if (directory == null) {
      throw new IOException("no such directory: " + name);
    }
    return directory;
  }

  private void demandNoDirectory(String name) throws IOException {
    if (root.find(name) != null) {
      throw new IOException(name + " is a directory");
    }
  }

  /**
   * Returns counters of the faults that have happened so far. A test can assert that it reached
   * them.
   */
  public Reached reached() {
    return device.reached();
  }
}
