package io.raftlessons.runtime;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.mapdb.CC;
import org.mapdb.DB;
import org.mapdb.DataInput2;
import org.mapdb.StoreWAL;
import org.mapdb.volume.ByteArrayVol;
import org.mapdb.volume.Volume;
import org.mapdb.volume.VolumeFactory;

/**
 * Opens a MapDB database on a {@link Disk}, with commits that survive a crash.
 *
 * <p>MapDB 3.1 overwrites its file in place at each commit, and never replays its write-ahead log.
 * So a crash during a commit can destroy a database from {@code DBMaker.fileDB}. This volume
 * (MapDB's word for a file) syncs each commit to a redo file first. The main file has MapDB's own
 * format, which has no checksums for records.
 */
public final class MapDbVolume extends Volume {
  private final AtomicFile file;
  private final StoreLock lock;

  /** Whether MapDB has finished opening the database. */
  private boolean opened;

  private MapDbVolume(AtomicFile file, StoreLock lock) {
    this.file = file;
    this.lock = lock;
  }

  /**
   * Opens and locks a database for one thread at a time. Creates it if it is missing.
   *
   * <p>Changes stay in memory until {@code commit} makes them durable together; {@code close} drops
   * them. The database reports a disk error as an {@link UncheckedIOException}. After a failed
   * commit all further commits fail.
   *
   * @param name the file; {@code <name>.redo} and {@code <name>.lock} are created beside it
   * @throws IOException if the file cannot be opened, is damaged, or is in use
   */
  public static DB open(Disk disk, String name) throws IOException {
    return open(disk, name, StoreLock.take(disk, name));
  }

  /** Opens a database that owns this lock. Closes the lock if opening fails. */
  static DB open(Disk disk, String name, StoreLock lock) throws IOException {
    try {
      AtomicFile file = new AtomicFile(disk, name);
      try {
        return new MapDbVolume(file, lock).database(name, file.recover());
      } catch (IOException e) {
        try (file) {
          throw e;
        }
      }
    } catch (IOException e) {
      lock.closeAfter(e);
      throw e;
    }
  }

  private DB database(String name, boolean exists) throws IOException {
    VolumeFactory volumes =
        new VolumeFactory() {
          @Override
          public Volume makeVolume(
              String wanted, boolean readOnly, long wait, int shift, long size, boolean fixed) {
            // The other volumes are MapDB's write-ahead log, which only buffers one transaction.
            return wanted.equals(name) ? MapDbVolume.this : new ByteArrayVol();
          }

          @Override
          public boolean exists(String wanted) {
            return exists;
          }

          @Override
          public boolean handlesReadonly() {
            return false;
          }
        };
    try {
      // The only option that is on is the checksum of the header, as in files from DBMaker.
      StoreWAL store =
          StoreWAL.make(
              name, volumes, 0, false, 0, CC.PAGE_SIZE, 0, false, false, false, true, false);
      DB db = new DB(store, exists, false, MapDbVolume.class.getClassLoader(), 0);
      // Reads the catalog of names, to report a damaged catalog here.
      db.getAllNames();
      opened = true;
      sync();
      return db;
    } catch (RuntimeException | AssertionError e) {
      throw failure("open", name, e);
    }
  }

  /** Describes a failure of MapDB, which reacts to a damaged file with any exception or error. */
  static IOException failure(String action, String name, Throwable cause) {
    String reason =
        cause instanceof UncheckedIOException
            ? Reasons.of(cause)
            : "the file may be damaged (" + cause + "). " + RepairAdvice.TEXT;
    return new IOException("cannot " + action + " " + name + " with MapDB: " + reason, cause);
  }

  /** Commits all writes. MapDB calls this method once, at the end of each of its commits. */
  @Override
  public void sync() {
    // MapDB creates a database with several syncs, and cannot use one that is half created.
    if (opened) {
      change(file::commit);
    }
  }

  private void change(StoreLock.Work work) {
    try {
      lock.write(work);
    } catch (IOException e) {
      throw new UncheckedIOException(Reasons.of(e), e);
    }
  }

  private ByteBuffer read(long offset, int length) {
    try {
      return ByteBuffer.wrap(lock.run(() -> file.read(offset, length)));
    } catch (IOException e) {
      throw new UncheckedIOException(Reasons.of(e), e);
    }
  }

  private void write(long offset, byte[] bytes) {
    change(() -> file.write(offset, bytes));
  }

  @Override
  public void close() {
    closed.set(true);
    try {
      lock.close(file::close);
    } catch (IOException e) {
      throw new UncheckedIOException(Reasons.of(e), e);
    }
  }

  @Override
  public void putData(long offset, byte[] source, int from, int length) {
    write(offset, Arrays.copyOfRange(source, from, from + length));
  }

  @Override
  public void putData(long offset, ByteBuffer source) {
    write(offset, ByteBuffer.allocate(source.remaining()).put(source).array());
  }

  @Override
  public void putLong(long offset, long value) {
    write(offset, ByteBuffer.allocate(Long.BYTES).putLong(value).array());
  }

  @Override
  public void putInt(long offset, int value) {
    write(offset, ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
  }

  @Override
  public void putByte(long offset, byte value) {
    write(offset, new byte[] {value});
  }

  @Override
  public void clear(long from, long to) {
    write(from, new byte[Math.toIntExact(to - from)]);
  }

  @Override
  public void getData(long offset, byte[] target, int from, int length) {
    read(offset, length).get(target, from, length);
  }

  @Override
  public DataInput2 getDataInput(long offset, int length) {
    return new DataInput2.ByteArray(read(offset, length).array());
  }

  @Override
  public long getLong(long offset) {
    return read(offset, Long.BYTES).getLong();
  }

  @Override
  public int getInt(long offset) {
    return read(offset, Integer.BYTES).getInt();
  }

  @Override
  public byte getByte(long offset) {
    return read(offset, 1).get();
  }

  @Override
  public long length() {
    return file.size();
  }

  @Override
  public void ensureAvailable(long size) {
    file.growTo(size);
  }

  @Override
  public void truncate(long size) {
    throw new UnsupportedOperationException("a MapDB file with transactions never shrinks");
  }

  @Override
  public int sliceSize() {
    return -1;
  }

  @Override
  public boolean isSliced() {
    return false;
  }

  @Override
  public boolean isReadOnly() {
    return false;
  }

  @Override
  public @Nullable File getFile() {
    return null;
  }

  @Override
  public boolean getFileLocked() {
    return true;
  }
}
