package io.raftlessons.cluster.launcher;

import com.google.common.io.MoreFiles;
import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.config.LocalFiles;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.control.ControlFile;
import io.raftlessons.cluster.node.DirectoryWatch;
import io.raftlessons.runtime.DesktopFiles;
import io.raftlessons.runtime.FileTrees;
import io.raftlessons.runtime.PortableFiles;
import io.raftlessons.runtime.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * The data directory of a cluster, as the launcher uses it. The directory contains {@code
 * cluster.json}, a lock file, the control file, the logs, and a directory for each node.
 */
final class ClusterDirectory {
  private static final String LOCK = "launcher.lock";
  private static final String LOGS = "logs";
  private static final String UNFINISHED = "restore.tmp";
  private static final String S3 = "s3";
  private static final String MINE = "mine";
  private static final String JOINING = "joining";

  /** The end of the name of a file that is not complete. */
  private static final String TEMPORARY = ".tmp";

  private final Path root;

  ClusterDirectory(Path root) {
    this.root = root;
  }

  Path root() {
    return root;
  }

  Path controlFile() {
    return ControlFile.in(root);
  }

  Path logs() {
    return root.resolve(LOGS);
  }

  Path log(int node) {
    return logs().resolve(ClusterConfig.nodeName(node) + ".log");
  }

  Path studentClasses() {
    return root.resolve(MINE);
  }

  /** Returns the file that stores the output of a launcher in the background. */
  Path launcherOutput() {
    return logs().resolve("launcher.out");
  }

  /** Creates the directory if it is missing, hides its entries, and checks that it is writable. */
  void create() {
    if (Files.exists(root) && !Files.isDirectory(root)) {
      throw new CommandException(root + " is not a directory; choose another one with --data");
    }
    try {
      PrivateFiles.createDirectories(root);
      // After a mistyped --data, an entry such as "logs" belongs to another program.
      if (hasCluster() || foreignFiles().isEmpty()) {
        PrivateFiles.hide(root.resolve(ClusterIdentity.FILE));
        ownNames().forEach(name -> PrivateFiles.hide(root.resolve(name)));
      }
      if (!Files.isDirectory(logs())) {
        PrivateFiles.createSubdirectory(logs());
      }
      Path probe = Files.createTempFile(root, "probe", null);
      Files.delete(probe);
    } catch (IOException e) {
      throw new CommandException(
          "cannot write in the data directory " + root + ": " + LocalFiles.reason(root, e), e);
    }
  }

  /** Returns whether the directory contains a cluster, running or not. */
  boolean hasCluster() {
    return LocalFiles.exists(root.resolve(ClusterIdentity.FILE));
  }

  /** Checks that the directory contains a cluster, running or not. */
  void requireCluster() {
    if (!hasCluster()) {
      throw new CommandException("there is no cluster's data in " + root);
    }
  }

  /** Returns whether the directory contains the data of the launcher's S3 store. */
  boolean hasS3Store() {
    return LocalFiles.exists(root.resolve(S3));
  }

  /** Returns whether the directory contains nodes that a recovery has moved away. */
  boolean hasNodesSetAside() {
    return LocalFiles.exists(root.resolve(SetAside.PARENT));
  }

  /**
   * Returns the identity of the cluster. Creates a new identity if the directory contains no
   * cluster yet. The caller must hold the lock.
   */
  ClusterIdentity identity(String name) throws IOException {
    if (!hasCluster()) {
      refuseForeignFiles();
      refuseInterruptedRestore();
      write(ClusterIdentity.FILE, ClusterIdentity.create(name).json());
    }
    ClusterIdentity identity = ClusterIdentity.read(root);
    if (!identity.name().equals(name)) {
      throw new CommandException(
          "%s belongs to cluster '%s', not '%s': set %s, or give another directory with --data"
              .formatted(root, identity.name(), name, Settings.CLUSTER_NAME.flag()));
    }
    return identity;
  }

  /**
   * Writes the identity of a cluster into an empty directory. If the cluster has members already,
   * the node in this directory has to join them. The caller must hold the lock.
   */
  void adopt(ClusterIdentity identity) throws IOException {
    refuseForeignFiles();
    if (identity.bootstrapped()) {
      write(JOINING, "");
    } else {
      refuseInterruptedRestore();
    }
    write(ClusterIdentity.FILE, identity.json());
  }

  /** Returns whether the node in this directory must still become a voter of its cluster. */
  boolean isJoining() {
    return LocalFiles.exists(root.resolve(JOINING));
  }

  /** Records that the node in this directory is a voter of its cluster. */
  void joined() {
    try {
      Files.deleteIfExists(root.resolve(JOINING));
    } catch (IOException e) {
      throw new CommandException(
          "cannot delete " + root.resolve(JOINING) + ": " + LocalFiles.reason(e), e);
    }
  }

  /** Creates the data of a new cluster's nodes. */
  interface NodeMaker {
    /**
     * @param unfinished the directory in which to create the nodes' directories
     * @return the log index at which the new nodes start
     */
    long make(ClusterIdentity identity, Path unfinished) throws IOException;
  }

  /**
   * Creates a cluster in a directory that contains none. The cluster exists only after all of its
   * nodes are complete. The caller must hold the lock.
   *
   * @return the log index at which the new cluster starts
   * @throws IOException if it fails; in this case there is no cluster
   */
  long restore(ClusterIdentity identity, NodeMaker maker) throws IOException {
    refuseForeignFiles();
    Path unfinished = root.resolve(UNFINISHED);
    FileTrees.delete(unfinished);
    PrivateFiles.createSubdirectory(unfinished);
    long index;
    try {
      index = maker.make(identity, unfinished);
    } catch (IOException | RuntimeException e) {
      FileTrees.delete(unfinished);
      throw e;
    }
    try (Stream<Path> made = Files.list(unfinished)) {
      for (Path node : made.filter(file -> !DesktopFiles.matches(file)).sorted().toList()) {
        PortableFiles.rename(node, root.resolve(node.getFileName()));
      }
    }
    // After a power failure, the identity must not exist without the directories of the nodes.
    PortableFiles.syncDirectory(root);
    write(ClusterIdentity.FILE, identity.json());
    FileTrees.delete(unfinished);
    return index;
  }

  /** Refuses to create an empty cluster where the operator expects restored data. */
  private void refuseInterruptedRestore() {
    if (LocalFiles.exists(root.resolve(UNFINISHED))) {
      throw new CommandException(
          "a restore into %s was interrupted: run 'cluster restore' again, or choose another directory with --data for an empty cluster"
              .formatted(root));
    }
  }

  /**
   * Decides the number of partitions, unless the cluster has partitions already. Data whose {@code
   * cluster.json} has format 2 has none: its Raft group has all keys, and the partitions take them
   * over.
   *
   * @param partitions the number for a cluster without partitions
   */
  ClusterIdentity withPartitions(ClusterIdentity identity, int partitions) {
    if (identity.partitions() > 0) {
      return identity;
    }
    ClusterIdentity divided = identity.withPartitions(partitions);
    write(ClusterIdentity.FILE, divided.json());
    return divided;
  }

  /** Records that the first nodes have the first configuration. The caller must hold the lock. */
  void bootstrapped(ClusterIdentity identity) {
    write(ClusterIdentity.FILE, identity.afterBootstrap().json());
  }

  /**
   * Checks that the directory contains a cluster. The caller must hold the lock.
   *
   * @throws io.raftlessons.cluster.config.ConfigException if the identity is damaged or has another
   *     format
   */
  void requireOwn() throws IOException {
    ClusterIdentity.read(root);
  }

  /** Refuses a directory that contains other files, because the user probably mistyped its name. */
  private void refuseForeignFiles() throws IOException {
    List<String> foreign = foreignFiles();
    if (!foreign.isEmpty()) {
      throw new CommandException(
          "%s is not a cluster's directory: it has no %s, but it contains '%s'; choose another one with --data"
              .formatted(root, ClusterIdentity.FILE, foreign.get(0)));
    }
  }

  private List<String> foreignFiles() throws IOException {
    List<String> ours = new ArrayList<>(ownNames());
    ours.add(ClusterIdentity.FILE);
    try (Stream<Path> files = Files.list(root)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> !ours.contains(name) && !DesktopFiles.matches(name))
          .sorted()
          .toList();
    }
  }

  private List<String> ownNames() {
    List<String> names =
        new ArrayList<>(
            List.of(LOCK, LOGS, UNFINISHED, S3, MINE, JOINING, controlFile().getFileName() + ""));
    names.add(SetAside.PARENT);
    for (int node = 1; node <= Settings.MAX_NODES; node++) {
      names.add(ClusterConfig.nodeName(node));
    }
    // A process that was killed while it wrote one of these files leaves its temporary file.
    names.add(ClusterIdentity.FILE + TEMPORARY);
    names.add(JOINING + TEMPORARY);
    return names;
  }

  /** Returns the numbers of the nodes that have a directory here. */
  List<Integer> nodes() {
    return IntStream.rangeClosed(1, Settings.MAX_NODES)
        .filter(node -> LocalFiles.exists(node(node)))
        .boxed()
        .toList();
  }

  private Path node(int node) {
    return root.resolve(ClusterConfig.nodeName(node));
  }

  /** Deletes a node's data. The node must not run, and the caller must hold the lock. */
  void deleteNode(int node) {
    try {
      FileTrees.delete(node(node));
    } catch (IOException e) {
      throw new CommandException("cannot delete " + node(node) + ": " + LocalFiles.reason(e), e);
    }
  }

  /**
   * Locks the directory. A process must hold the lock to start nodes or to delete data. The
   * operating system releases the lock when the process ends.
   */
  Closeable lock() {
    try {
      FileChannel channel = PrivateFiles.open(root.resolve(LOCK));
      try {
        if (channel.tryLock() != null) {
          return channel;
        }
      } catch (OverlappingFileLockException e) {
        LoggerFactory.getLogger(ClusterDirectory.class)
            .debug("this process already holds the lock", e);
      }
      channel.close();
      throw new CommandException("a cluster is already running in " + root);
    } catch (IOException e) {
      throw new CommandException(
          "cannot lock the data directory " + root + ": " + LocalFiles.reason(root, e), e);
    }
  }

  /** Returns a watch for a directory that contains a cluster. The caller must hold the lock. */
  DirectoryWatch watch() throws IOException {
    return new DirectoryWatch(root, List.of(), List.of(LOCK, ClusterIdentity.FILE));
  }

  /**
   * Deletes the files of the cluster, and the directory itself if nothing else remains in it. The
   * caller must hold the lock.
   *
   * @return the names of other files, which were not deleted
   */
  List<String> wipe() throws IOException {
    for (String name : ownNames()) {
      FileTrees.delete(root.resolve(name));
    }
    // Delete this file last, so that an interrupted wipe can be repeated.
    Files.deleteIfExists(root.resolve(ClusterIdentity.FILE));
    List<String> left = foreignFiles();
    if (left.isEmpty()) {
      DesktopFiles.deleteIn(root);
      // The root of a disk keeps its lost+found and its trash.
      if (MoreFiles.listFiles(root).isEmpty()) {
        Files.delete(root);
      }
    }
    return left;
  }

  /** Replaces a file. The new content is durable when the method returns. */
  private void write(String name, String content) {
    Path temporary = root.resolve(name + TEMPORARY);
    try {
      PrivateFiles.open(temporary).close();
      Files.write(temporary, content.getBytes(StandardCharsets.UTF_8));
      PortableFiles.syncFile(temporary);
      PortableFiles.rename(temporary, root.resolve(name));
      PortableFiles.syncDirectory(root);
    } catch (IOException e) {
      throw new CommandException(
          "cannot write " + root.resolve(name) + ": " + LocalFiles.reason(e), e);
    }
  }
}
