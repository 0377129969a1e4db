package io.raftlessons.course.lab.launcher;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps later builds from deleting the jars of a running command. {@code ./lab raft run}, for
 * example, needs its jars whenever it restarts a server. A lease is a shared lock on a file beside
 * the jars, so it ends with its process.
 */
public final class BuildLease {
  private static final String FILE = Bootstrap.LEASE;

  /** The locked files. The garbage collector would close a channel without a reference. */
  private static final Map<Path, FileChannel> HELD = new HashMap<>();

  private BuildLease() {}

  /** Lets commands take leases on the directory of a new build. */
  static void prepare(Path build) throws IOException {
    Files.createFile(build.resolve(FILE));
  }

  /** Takes a lease on the classes of this JVM, if {@code lab} has built them. */
  public static void holdUntilExit() throws IOException {
    File first = new File(System.getProperty("java.class.path").split(File.pathSeparator, 2)[0]);
    File file = new File(first.isDirectory() ? first : first.getParentFile(), FILE);
    if (HELD.isEmpty() && file.isFile()) {
      FileChannel channel = FileChannel.open(file.toPath(), READ);
      HELD.put(file.toPath().toRealPath(), channel);
      channel.lock(0, Long.MAX_VALUE, true);
    }
  }

  /** Returns whether any process holds a lease on the directory of a build. */
  static boolean isHeld(Path build) throws IOException {
    Path file = build.resolve(FILE);
    if (!Files.isWritable(file)) {
      return false;
    }
    if (HELD.containsKey(file.toRealPath())) {
      return true; // Java throws if a process locks a file twice.
    }
    try (FileChannel channel = FileChannel.open(file, WRITE)) {
      return channel.tryLock() == null;
    }
  }
}
