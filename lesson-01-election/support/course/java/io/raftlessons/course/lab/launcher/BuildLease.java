package io.raftlessons.course.lab.launcher;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps later builds from deleting the jars of a running command. {@code ./lab raft run}, for
 * example, needs its jars whenever it restarts a server. A lease is a shared lock on a file beside
 * the jars, so it ends with its process.
 */
public final class BuildLease {
  private static final String FILE = "lease";

  /** The locked files. The garbage collector would close a channel without a reference. */
  private static final List<FileChannel> HELD = new ArrayList<>();

  private BuildLease() {}

  /** Lets commands take leases on the directory of a new build. */
  static void prepare(Path build) throws IOException {
    Files.createFile(build.resolve(FILE));
  }

  /** Takes a lease on the jars of this JVM, if the launcher has built them. */
  public static void holdUntilExit() throws IOException {
    String firstJar = System.getProperty("java.class.path").split(File.pathSeparator, 2)[0];
    File file = new File(new File(firstJar).getParentFile(), FILE);
    if (HELD.isEmpty() && file.isFile()) {
      FileChannel channel = FileChannel.open(file.toPath(), READ);
      HELD.add(channel);
      channel.lock(0, Long.MAX_VALUE, true);
    }
  }

  /** Returns whether another process holds a lease on the directory of a build. */
  static boolean isHeld(Path build) throws IOException {
    Path file = build.resolve(FILE);
    if (!Files.isWritable(file)) {
      return false;
    }
    try (FileChannel channel = FileChannel.open(file, WRITE)) {
      return channel.tryLock() == null;
    }
  }
}
