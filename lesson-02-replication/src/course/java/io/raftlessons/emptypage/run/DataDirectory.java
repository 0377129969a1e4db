package io.raftlessons.emptypage.run;

import static io.raftlessons.emptypage.network.Network.MAX_PACKET_BYTES;

import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.emptypage.snapshotfile.SnapshotFile;
import io.raftlessons.emptypage.storage.SavedState;
import io.raftlessons.emptypage.storage.Storage;
import io.raftlessons.emptypage.storage.StorageFile;
import io.raftlessons.runtime.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The open files of one server. Only the classes that have written the files can read them. */
record DataDirectory(StorageFile log, SavedState state) implements AutoCloseable {
  private static final String FILE = "raft.db";

  /** Opens the files. Only a new server may lack them: any other would forget its vote. */
  static DataDirectory open(Path path, Class<?> storage, Class<?> file, boolean isNew)
      throws IOException {
    if (!isNew && !Files.exists(path.resolve(FILE))) {
      throw new IOException(path.resolve(FILE) + " is missing. A server needs its own files");
    }
    StorageFile log = null;
    try {
      RealDisk disk = new RealDisk(path);
      log = new StorageFile(disk, FILE, db -> (Storage) OwnClass.construct(storage, db));
      SnapshotFile snapshots = (SnapshotFile) OwnClass.construct(file, disk);
      return new DataDirectory(log, new SavedState(log, snapshots));
    } catch (IOException | RuntimeException | AssertionError e) { // MapDB throws all three
      if (log != null) {
        log.close();
      }
      if (Files.exists(path) && path.toFile().getUsableSpace() < MAX_PACKET_BYTES) {
        throw new IOException("the disk of " + path + " is full: " + e + ". Free some space", e);
      }
      throw new IOException("the files in " + path + " are damaged or in use: " + e, e);
    }
  }

  @Override
  public void close() {
    log.close();
  }
}
