package io.raftlessons.kvstore;

import static io.raftlessons.emptypage.RaftServer.NOBODY;
import static io.raftlessons.emptypage.members.MemberServer.MAX_SERVERS;
import static io.raftlessons.emptypage.network.Network.MAX_PACKET_BYTES;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.replica.RaftReplica;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.storage.SavedState;
import io.raftlessons.emptypage.storage.Storage;
import io.raftlessons.emptypage.storage.StorageFile;
import io.raftlessons.runtime.Disk;
import io.raftlessons.runtime.FileLookup;
import io.raftlessons.runtime.PrivateFiles;
import io.raftlessons.runtime.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/**
 * The directory of a cluster. A server gets new files only once: with empty files, a server that
 * has run before could vote twice in a term, and would forget entries that it has confirmed.
 *
 * <p>The cluster's id lies in this directory, and again in that of each server. Two clusters use
 * the same indexes and terms for different entries, so Raft cannot recognize a foreign log.
 */
record ClusterFiles(Path root, Classes classes) {
  private static final String ID_FILE = "cluster-id";
  private static final String DATABASE = "raft.db";

  String clusterId() throws IOException {
    if (!FileLookup.exists(root.resolve(ID_FILE))) {
      String advice =
          hasAnyServer()
              ? "Copy it from the directory of a server, or from a copy of this directory"
              : "Check -Ddata, or run init";
      throw new IOException(root + " has no file " + ID_FILE + ". " + advice);
    }
    return Files.readString(root.resolve(ID_FILE));
  }

  void requireNoServer() throws IOException {
    if (hasAnyServer()) {
      throw new IOException(root + " already has a server. Run it, or choose another -Ddata");
    }
  }

  /** Creates the first voters of a new cluster. */
  void createCluster(Snapshot snapshot) throws IOException {
    write(root, ID_FILE, UUID.randomUUID().toString());
    for (int server : snapshot.voters()) {
      writeId(server);
      load(server).save(new Saved(snapshot.term(), NOBODY, List.of()), snapshot);
    }
  }

  /** Creates the empty files of a further server. */
  void createServer(int server) throws IOException {
    if (wasCreated(server)) {
      throw new IOException(
          "s" + server + " was created before, and could vote twice. " + joinAdvice());
    }
    write(root, joinFile(server), clusterId());
    writeId(server);
    load(server);
  }

  /** Refuses a directory of another cluster. Gives the id to a directory of 0.10 or 0.11. */
  void requireSameCluster(int server) throws IOException {
    Path idFile = directoryOf(server).resolve(ID_FILE);
    if (!FileLookup.exists(idFile) && isNumberUsed(server)) {
      requireNoNewerDirectory(server);
      writeId(server);
    }
    if (!hasClusterId(idFile)) {
      throw new IOException(
          directoryOf(server)
              + " belongs to another cluster, for example to the one before the last init."
              + " The command show prints its data. Move it away, and put back the server's own"
              + " directory. To undo an init, see docs/learn/kvstore.md.\n"
              + replaceAdvice(server));
    }
    if (!hasClusterId(root.resolve(markFile(server)))) {
      writeId(server); // a crash has come between the two files
    }
  }

  /** Refuses a directory without an id if the server has had one with an id. */
  private void requireNoNewerDirectory(int server) throws IOException {
    if (hasClusterId(root.resolve(markFile(server)))) {
      throw new IOException(
          directoryOf(server)
              + " is from version 0.10 or 0.11, because it has no file cluster-id, but this server"
              + " has had a newer directory. With the old one, it could vote twice and forget"
              + " entries. Put back the newer directory.\n"
              + "To return to the old data, stop all servers, put back the old directories of all"
              + " of them, and delete the files has-id-* beside them.\n"
              + removeAdvice(server));
    }
  }

  private void writeId(int server) throws IOException {
    write(directoryOf(server), ID_FILE, clusterId());
    write(root, markFile(server), clusterId());
  }

  /** Opens the files of a server that was created before. */
  SavedState open(int server) throws IOException {
    if (!FileLookup.exists(filesOf(server).resolve(DATABASE))) {
      throw new IOException(
          filesOf(server).resolve(DATABASE) + " is missing. " + adviceWithoutFiles(server));
    }
    PrivateFiles.hide(directoryOf(server));
    for (String name : List.of(ID_FILE, markFile(server), joinFile(server))) {
      PrivateFiles.hide(root.resolve(name));
    }
    try {
      if (classes.snapshotFile(new RealDisk(filesOf(server))).read().isEmpty()) {
        throw new IOException("the snapshot file is missing");
      }
      return load(server);
    } catch (IOException | RuntimeException | AssertionError e) { // MapDB throws all three
      String problem = "cannot open the files in " + filesOf(server) + ": " + e;
      long freeBytes = filesOf(server).toFile().getUsableSpace();
      throw new IOException(problem + "\n" + adviceAfterFailure(server, freeBytes), e);
    }
  }

  /** Judges by the free space, because the text of an error depends on the system's language. */
  String adviceAfterFailure(int server, long freeBytes) throws IOException {
    if (freeBytes < MAX_PACKET_BYTES) { // a snapshot can be as large as a packet
      return "The disk is full. Keep these files, free some space, and try again";
    }
    return "Check that s"
        + server
        + " does not run already, and that you can write there. Otherwise the files are damaged.\n"
        + replaceAdvice(server);
  }

  private SavedState load(int server) throws IOException {
    Disk disk = new RealDisk(filesOf(server));
    Storage storage = new StorageFile(disk, DATABASE, classes::storage);
    return new SavedState(storage, classes.snapshotFile(disk));
  }

  private String adviceWithoutFiles(int server) throws IOException {
    if (!hasAnyServer()) {
      return "No server has files. Check -Ddata, or run init, which restores the bucket's snapshot";
    } else if (!wasCreated(server)) {
      return "Create the server with: join " + server;
    } else if (FileLookup.exists(directoryOf(server))) {
      return "Check that -Dmine chooses the same classes as for init. " + replaceAdvice(server);
    }
    return replaceAdvice(server);
  }

  private String replaceAdvice(int server) throws IOException {
    return removeAdvice(server)
        + ".\nIf most voters are lost, stop all servers, move their directories away, and run init."
        + " That loses the writes after the bucket's snapshot, so keep the old directories, which"
        + " may have their only copy";
  }

  private String removeAdvice(int server) throws IOException {
    return "If its files are lost, remove the server with DELETE /voters/"
        + server
        + ". "
        + joinAdvice();
  }

  private String joinAdvice() throws IOException {
    for (int server = 0; server < MAX_SERVERS; server++) {
      if (!wasCreated(server)) {
        return "Create a new one with: join " + server;
      }
    }
    return "All seven numbers are used, so only a new cluster from init can have new servers";
  }

  private boolean wasCreated(int server) throws IOException {
    return FileLookup.exists(directoryOf(server)) || isNumberUsed(server);
  }

  private boolean isNumberUsed(int server) throws IOException {
    return server < RaftReplica.FIRST_SERVERS || hasClusterId(root.resolve(joinFile(server)));
  }

  private boolean hasClusterId(Path file) throws IOException {
    return FileLookup.exists(file) && Files.readString(file).equals(clusterId());
  }

  /** Returns the file which proves that a server's own directory has the cluster's id. */
  private static String markFile(int server) {
    return "has-id-" + server;
  }

  /** Returns the file that outlasts a server's directory. It names the cluster of the server. */
  private static String joinFile(int server) {
    return "joined-" + server;
  }

  private boolean hasAnyServer() throws IOException {
    for (int server = 0; server < MAX_SERVERS; server++) {
      if (FileLookup.exists(directoryOf(server))) {
        return true;
      }
    }
    return false;
  }

  private Path directoryOf(int server) throws IOException {
    Path directory = root.resolve("s" + server);
    // In a cluster of version 0.10, the bucket has taken the name "s3".
    boolean isTaken = server == 3 && LocalS3.holdsBucket(directory);
    return isTaken ? root.resolve("server" + server) : directory;
  }

  private Path filesOf(int server) throws IOException {
    return directoryOf(server).resolve(classes.fileFormat());
  }

  /** Writes a whole file or none, because half an id would look like that of another cluster. */
  private static void write(Path directory, String name, String text) throws IOException {
    Disk disk = new RealDisk(directory);
    String temporary = name + ".tmp";
    try {
      disk.open(temporary).close(); // creates a private file
      Files.writeString(directory.resolve(temporary), text, TRUNCATE_EXISTING, SYNC);
    } catch (IOException e) {
      String problem = "cannot write in " + directory + ": " + e;
      throw new IOException(problem + ". Check the free space and the permissions", e);
    }
    disk.rename(temporary, name);
    disk.syncDirectory("");
  }
}
