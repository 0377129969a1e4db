package io.raftlessons.snapshots;

import io.raftlessons.runtime.Disk;
import io.raftlessons.runtime.DiskNames;
import io.raftlessons.runtime.Reasons;
import io.raftlessons.runtime.UnknownFormatException;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores snapshots in files. Each snapshot has a directory {@code snapshots/<id>} with two files.
 * {@code meta.json} is described in {@link MetaJson}, and {@code state.bin} contains the content
 * and nothing else.
 *
 * <p><b>Publishing.</b> A snapshot is written in the directory {@code <id>.tmp}. Both files are
 * synced, and then this directory. After that it is renamed, and its parent directory is synced. So
 * after a crash the snapshot is either complete or missing. (HashiCorp's store never syncs the
 * directory of the snapshot. Without that, a crash may keep the name and lose the files.) To remove
 * a snapshot, the store first renames it to {@code <id>.old.tmp}. It deletes the files only when
 * the new name is durable.
 *
 * <p><b>Retention.</b> After each new snapshot, the store deletes all but the newest few. It also
 * keeps the new one, even if that is older. A snapshot without a readable meta does not count and
 * is never removed. The log and {@link #damaged} name it, so that an operator can look at it.
 *
 * <p><b>Opening.</b> The store removes unfinished work that a crash has left. If a snapshot has
 * another format, the store does not open.
 *
 * <p>The store never appends to a file after a failed write. So a failure affects only one
 * snapshot, and the store can still be used, even after the disk was full.
 *
 * <p>The methods may block, and only one loop at a time may use the store. This class does not lock
 * the directory; the caller must do that.
 */
public final class FileSnapshotStore implements TrustedSnapshotStore {
  static final String META = "meta.json";
  static final String STATE = "state.bin";

  /**
   * The size of the longest meta file, which is mostly configuration. A longer file is damaged, and
   * no memory is allocated for it.
   */
  static final int MAX_META_BYTES = 1 << 20;

  private static final String OLD = ".old" + SnapshotMetas.TEMPORARY;
  private static final Logger LOG = LoggerFactory.getLogger(FileSnapshotStore.class);

  /**
   * The settings of the store.
   *
   * @param directory the directory of the server. The snapshots are in its subdirectory {@code
   *     snapshots}
   * @param retain how many of the newest snapshots are kept, at least 1
   * @param bufferBytes how many bytes are written and read at a time, at least 1
   * @param syncBytes how many bytes are written before they are synced, at least 1. If a large file
   *     were synced only at its end, the syncs of the log would have to wait
   */
  public record Options(String directory, int retain, int bufferBytes, long syncBytes) {
    public Options {
      if (retain < 1 || bufferBytes < 1 || syncBytes < 1) {
        throw new IllegalArgumentException(
            String.format(
                Locale.ROOT,
                "out of range: retain %d, buffer of %d, sync after %d bytes",
                retain,
                bufferBytes,
                syncBytes));
      }
    }

    /** Two snapshots, 64 KiB at a time, a sync each 8 MiB. */
    public static Options defaults(String directory) {
      return new Options(directory, 2, 1 << 16, 8 << 20);
    }
  }

  private final Disk disk;
  private final Options options;
  private final LongSupplier millis;
  private final String directory;

  /** Directories with a sink that may still write, each with the id of its snapshot. */
  private final TreeMap<String, String> writing = new TreeMap<>();

  /**
   * Ids of snapshots that may already have their final name although their publishing has not
   * succeeded.
   */
  private final TreeSet<String> doubtful = new TreeSet<>();

  /** Ids of damaged snapshots that were already logged. */
  private final TreeSet<String> told = new TreeSet<>();

  private FileSnapshotStore(Disk disk, LongSupplier millis, Options options) {
    this.disk = disk;
    this.millis = millis;
    this.options = options;
    this.directory = DiskNames.in(options.directory(), "snapshots");
  }

  /**
   * Opens the store, and creates it if there is none.
   *
   * @param millis returns the wall-clock time in milliseconds, for ids
   * @throws UnknownFormatException if another version has written one of the snapshots
   */
  public static FileSnapshotStore open(Disk disk, LongSupplier millis, Options options)
      throws IOException {
    FileSnapshotStore store = new FileSnapshotStore(disk, millis, options);
    store.recover();
    return store;
  }

  private void recover() throws IOException {
    disk.createDirectories(directory);
    // A process that was killed may have renamed a directory without syncing its parent. Make the
    // new names durable now. Otherwise a snapshot that is in use could disappear, or a removed one
    // could come back without its files.
    disk.syncDirectory(directory);
    for (String name : disk.listDirectories(directory)) {
      if (isTemporary(name)) {
        LOG.info("removing {}, which unfinished work has left", path(name));
        deleteAll(name);
      }
    }
    scan();
  }

  @Override
  public SnapshotSink create(SnapshotMeta meta) throws IOException {
    TreeSet<String> taken = new TreeSet<>(disk.listDirectories(directory));
    taken.addAll(writing.values());
    SnapshotMeta begun = SnapshotMetas.begin(meta, millis, taken::contains);
    String making = temporary(begun.getId());
    deleteAll(making);
    disk.createDirectories(path(making));
    Disk.File state = disk.open(path(making) + "/" + STATE);
    writing.put(making, begun.getId());
    return new FileSnapshotSink(this, making, begun, !meta.getId().isEmpty(), state, options);
  }

  private String temporary(String id) {
    String name = id + SnapshotMetas.TEMPORARY;
    for (int n = 2; writing.containsKey(name); n++) {
      name = id + "-" + n + SnapshotMetas.TEMPORARY;
    }
    return name;
  }

  /** Publishes the snapshot of a sink, which has written and synced the content. */
  void publish(String name, SnapshotMeta meta) throws IOException {
    String id = meta.getId();
    boolean again = disk.exists(path(id));
    if (again && hasIntactCopy(meta)) {
      discard(name, id);
      return;
    }
    byte[] text = MetaJson.encode(meta);
    if (text.length > MAX_META_BYTES) {
      throw new IOException("the meta of snapshot " + id + " has " + text.length + " bytes");
    }
    String making = path(name);
    try (Disk.File file = disk.open(making + "/" + META)) {
      file.writeAt(0, ByteBuffer.wrap(text));
      file.sync();
    }
    disk.syncDirectory(making);
    if (again) {
      remove(id);
    }
    doubtful.add(id);
    disk.rename(making, path(id));
    disk.syncDirectory(directory);
    doubtful.remove(id);
    writing.remove(name);
    reap(id);
  }

  /**
   * Returns whether the store already has this snapshot undamaged, so that the new copy is not
   * needed.
   */
  private boolean hasIntactCopy(SnapshotMeta meta) throws IOException {
    SnapshotMeta other;
    try (SnapshotSource source = open(meta.getId())) {
      other = source.meta();
    } catch (IOException e) {
      LOG.warn("{} cannot be read and is replaced by a new copy", path(meta.getId()), e);
      return false;
    }
    if (!other.equals(meta)) {
      throw new IOException("another snapshot is called " + meta.getId());
    }
    return true;
  }

  /** Removes everything that a sink has written for a snapshot. */
  void discard(String name, String id) throws IOException {
    writing.remove(name);
    if (disk.exists(path(id)) && doubtful.contains(id)) {
      remove(id);
    }
    doubtful.remove(id);
    deleteAll(name);
  }

  private void reap(String published) {
    try {
      for (SnapshotMeta surplus : SnapshotMetas.surplus(list(), options.retain(), published)) {
        removeIfPossible(surplus.getId());
      }
    } catch (IOException e) {
      // This does not affect the new snapshot.
      LOG.warn("cannot list the old snapshots; trying again after the next snapshot", e);
    }
  }

  /** Windows cannot remove a snapshot that is being read. That must not keep the older ones. */
  private void removeIfPossible(String id) {
    try {
      remove(id);
    } catch (IOException e) {
      LOG.warn(
          "cannot remove an old snapshot; trying again after the next snapshot: {}", e.toString());
    }
  }

  private void remove(String id) throws IOException {
    deleteAll(id + OLD);
    disk.rename(path(id), path(id + OLD));
    // Otherwise a crash might bring back the name without the files.
    disk.syncDirectory(directory);
    deleteAll(id + OLD);
  }

  private void deleteAll(String name) throws IOException {
    String path = path(name);
    if (disk.exists(path)) {
      for (String file : disk.list(path)) {
        disk.delete(path + "/" + file);
      }
      disk.deleteDirectory(path);
    }
  }

  @Override
  public List<SnapshotMeta> list() throws IOException {
    return scan().metas();
  }

  @Override
  public List<DamagedSnapshot> damaged() throws IOException {
    return scan().damaged();
  }

  private record Scan(List<SnapshotMeta> metas, List<DamagedSnapshot> damaged) {}

  private Scan scan() throws IOException {
    Scan scan = new Scan(new ArrayList<>(), new ArrayList<>());
    for (String id : disk.listDirectories(directory)) {
      if (isTemporary(id) || doubtful.contains(id)) {
        continue;
      }
      try {
        scan.metas().add(readMeta(id));
      } catch (UnknownFormatException e) {
        throw e;
      } catch (IOException e) {
        scan.damaged().add(new DamagedSnapshot(id, Reasons.of(e)));
        if (told.add(id)) {
          LOG.warn(
              "{} is damaged and is not used. Check the disk, and keep these files until the server"
                  + " has taken a newer snapshot",
              path(id),
              e);
        }
      }
    }
    scan.metas().sort(SnapshotMetas.NEWEST_FIRST);
    return scan;
  }

  private SnapshotMeta readMeta(String id) throws IOException {
    String name = path(id) + "/" + META;
    if (!disk.exists(name)) {
      throw new SnapshotDamagedException(id, "there is no " + name);
    }
    byte[] bytes;
    try (Disk.File file = disk.open(name)) {
      long size = file.size();
      if (size > MAX_META_BYTES) {
        throw new SnapshotDamagedException(id, name + " has " + size + " bytes, too many");
      }
      bytes = new byte[(int) size];
      file.read(0, ByteBuffer.wrap(bytes));
    }
    try {
      SnapshotMeta meta = MetaJson.decode(name, bytes);
      if (!meta.getId().equals(id)) {
        throw new SnapshotDamagedException(id, name + " belongs to snapshot " + meta.getId());
      }
      return meta;
    } catch (MetaJson.BrokenException e) {
      throw new SnapshotDamagedException(id, name + ": " + Reasons.of(e));
    }
  }

  @Override
  public SnapshotSource open(String id) throws IOException {
    if (!SnapshotMetas.isId(id) || doubtful.contains(id) || !disk.exists(path(id))) {
      throw new IOException("no snapshot " + id + " in " + directory);
    }
    SnapshotMeta meta = readMeta(id);
    String name = path(id) + "/" + STATE;
    if (!disk.exists(name)) {
      throw new SnapshotDamagedException(id, "there is no " + name);
    }
    FileSnapshotSource source = new FileSnapshotSource(meta, name, disk.open(name));
    try {
      source.verify(options.bufferBytes());
      return source;
    } catch (IOException | RuntimeException | Error e) {
      source.closeAfter(e);
      throw e;
    }
  }

  private String path(String name) {
    return DiskNames.in(directory, name);
  }

  private static boolean isTemporary(String name) {
    return name.endsWith(SnapshotMetas.TEMPORARY);
  }
}
