package io.raftlessons.cluster.config;

import java.io.File;
import java.nio.file.Path;
import java.util.stream.IntStream;

/**
 * Interprets the paths in settings. A path that exists exactly as it is written always means that
 * file, because any other meaning would separate a node from its data.
 *
 * @param home the user's home directory
 */
record TypedPaths(Path workingDirectory, String home) {
  /** Returns whether the path exists as it is written, with any node's name for {@code {node}}. */
  boolean exists(String path) {
    return !path.isEmpty()
        && IntStream.rangeClosed(1, Settings.MAX_NODES)
            .mapToObj(node -> path.replace("{node}", ClusterConfig.nodeName(node)))
            .distinct()
            .map(
                name ->
                    new File(name).isAbsolute()
                        ? new File(name)
                        : new File(workingDirectory.toFile(), name))
            .anyMatch(File::exists);
  }

  /** Replaces a leading {@code ~} by the home directory, unless the path exists as written. */
  String expand(String path) {
    boolean inHome = path.equals("~") || path.startsWith("~/");
    return inHome && !exists(path) ? home + path.substring(1) : path;
  }
}
