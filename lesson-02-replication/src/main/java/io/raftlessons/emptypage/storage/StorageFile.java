package io.raftlessons.emptypage.storage;

import io.raftlessons.runtime.Disk;
import io.raftlessons.runtime.Internal;
import io.raftlessons.runtime.MapDbVolume;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.mapdb.DB;

/**
 * Runs a storage on a MapDB file, and moves its state to a new file from time to time. MapDB does
 * not reuse all the space that it frees, so the file would grow although the log stays short.
 */
@Internal
public final class StorageFile implements Storage, Closeable {
  /** The constructor of a storage. */
  public interface Factory {
    Storage create(DB db) throws IOException;
  }

  static final int ENTRIES_PER_FILE = 20_000;

  private final Disk disk;
  private final String name;
  private final Factory factory;

  /** Keeps other processes out during a move, in which the database releases its own lock. */
  private final Closeable lock;

  private DB db;
  private Storage storage;
  private int snapshotIndex; // of the state with which the file was opened

  public StorageFile(Disk disk, String name, Factory factory) throws IOException {
    this.disk = disk;
    this.name = name;
    this.factory = factory;
    lock = disk.lock(name + ".move.lock");
    try {
      db = MapDbVolume.open(disk, name);
    } catch (IOException e) {
      lock.close();
      throw e;
    }
    try {
      storage = factory.create(db);
    } catch (IOException | RuntimeException | Error e) {
      close();
      throw e;
    }
  }

  @Override
  public Optional<Stored> load() throws IOException {
    Optional<Stored> stored = storage.load();
    snapshotIndex = stored.map(Stored::snapshotIndex).orElse(0);
    return stored;
  }

  @Override
  public void save(Stored next) {
    // Rounding makes the moves independent of restarts, which would reset a count.
    boolean staysInFile =
        next.snapshotIndex() / ENTRIES_PER_FILE == snapshotIndex / ENTRIES_PER_FILE;
    if (staysInFile) {
      storage.save(next);
      return;
    }
    try {
      replaceFile(next);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Saves as a snapshot file does: a crash leaves the whole old file, or the whole new one. */
  private void replaceFile(Stored next) throws IOException {
    String temporary = name + ".tmp";
    disk.delete(temporary); // a crash may have left these two files
    disk.delete(temporary + ".redo");
    try (DB newDb = MapDbVolume.open(disk, temporary)) {
      Storage newStorage = factory.create(newDb);
      newStorage.load();
      newStorage.save(next);
    }

    db.close();
    disk.delete(name + ".redo"); // or a restart could repeat an old commit in the new file
    disk.syncDirectory("");
    disk.rename(temporary, name);
    disk.syncDirectory("");

    db = MapDbVolume.open(disk, name);
    storage = factory.create(db);
    load();
  }

  @Override
  public void close() {
    try (lock) {
      db.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
