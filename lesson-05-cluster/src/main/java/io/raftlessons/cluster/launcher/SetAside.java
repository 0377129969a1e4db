package io.raftlessons.cluster.launcher;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.LocalFiles;
import io.raftlessons.runtime.PortableFiles;
import io.raftlessons.runtime.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The directory to which a recovery moves the survivors that it does not continue. Each recovery
 * has a numbered directory below {@link #PARENT}, so none overwrites the data of another.
 *
 * @param root the data directory of the cluster
 */
record SetAside(Path root, Path path) {
  static final String PARENT = "set-aside";

  /** Also keeps commands from taking the directory for that of a new cluster. */
  private static final String NOTE = "README.txt";

  private static final String NOTE_TEXT =
      """
      'cluster recover' has moved these nodes here. They may have writes that the recovered cluster
      lacks. Do not move them back: together, they could form a quorum of the old cluster.
      See "The majority is lost" in docs/operate/members.md.
      """;

  /**
   * Returns the place for these nodes, without creating it.
   *
   * @param isResumed whether an interrupted run may have moved other nodes already
   */
  static SetAside choose(Path root, List<Integer> nodes, boolean isResumed) {
    int count = 0;
    while (LocalFiles.exists(numbered(root, count + 1).path())) {
      count++;
    }
    if (count > 0) {
      List<String> present = numbered(root, count).nodes();
      boolean hasRoom = nodes.stream().map(ClusterConfig::nodeName).noneMatch(present::contains);
      if (present.isEmpty() || (isResumed && hasRoom)) {
        return numbered(root, count);
      }
    }
    return numbered(root, count + 1);
  }

  private static SetAside numbered(Path root, int number) {
    return new SetAside(root, root.resolve(PARENT).resolve(Integer.toString(number)));
  }

  /** Returns the names of the nodes that are here. */
  List<String> nodes() {
    return new ClusterDirectory(path).nodes().stream().map(ClusterConfig::nodeName).toList();
  }

  /** Creates the directory durably, unless it exists. */
  void create() throws IOException {
    PrivateFiles.createSubdirectory(path);
    PrivateFiles.open(path.resolve(NOTE)).close();
    Files.writeString(path.resolve(NOTE), NOTE_TEXT);
    for (Path directory : List.of(path, root.resolve(PARENT), root)) {
      PortableFiles.syncDirectory(directory);
    }
  }

  /** Moves the directory of a stopped node here, atomically and durably. */
  void take(int node) throws IOException {
    String name = ClusterConfig.nodeName(node);
    try {
      PortableFiles.rename(root.resolve(name), path.resolve(name));
    } catch (IOException e) {
      throw new CommandException(
          "cannot move %s to %s: %s. Take it out of the data directory yourself, and run 'cluster recover' again"
              .formatted(name, path, LocalFiles.reason(e)),
          e);
    }
    PortableFiles.syncDirectory(path);
    PortableFiles.syncDirectory(root);
  }
}
