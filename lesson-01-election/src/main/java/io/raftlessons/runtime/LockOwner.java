package io.raftlessons.runtime;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The line in a lock file that names the process which holds the {@link ProcessLock}: its id, its
 * start time, and the device and inode of the file.
 *
 * <p>The line outlives a crash, and it is copied with the directory. So it counts only while the
 * operating system confirms it, and nobody ever has to delete a lock file.
 */
final class LockOwner {
  private static final Pattern LINE = Pattern.compile("([0-9]{1,18}) .*\n");
  private static final int MAX_LINE_BYTES = 256;
  private static final Path PROCESSES = Path.of("/proc");

  private LockOwner() {}

  /** Names this process in the file. No sync is needed, because no owner survives a reboot. */
  static void record(Path file, FileChannel channel) throws IOException {
    erase(channel);
    ByteBuffer line = US_ASCII.encode(line(ProcessHandle.current(), file));
    while (line.hasRemaining()) {
      RealDisk.uninterrupted(() -> channel.write(line, line.position()));
    }
  }

  static void erase(FileChannel channel) throws IOException {
    RealDisk.uninterrupted(() -> channel.truncate(0));
  }

  /** Returns the id of the other process that owns the file, if there is one. */
  static OptionalLong find(Path file, FileChannel channel) throws IOException {
    ByteBuffer content = ByteBuffer.allocate(MAX_LINE_BYTES);
    RealDisk.uninterrupted(() -> channel.read(content, 0));
    Matcher line = LINE.matcher(US_ASCII.decode(content.flip()));
    if (!line.matches()) {
      return OptionalLong.empty();
    }
    long id = Long.parseLong(line.group(1));
    // A restarted container gives its process the id of the crashed one. Linux can also give that
    // id to a thread of this process, and then lists the open files of this process under the id.
    if (id == ProcessHandle.current().pid() || Files.exists(PROCESSES.resolve("self/task/" + id))) {
      return OptionalLong.empty();
    }
    // Linux knows the open files of a process. Its start times change when the clock is set, and
    // it soon gives the inode of a deleted file to a new one.
    boolean owns =
        Files.isDirectory(PROCESSES.resolve("self/fd"))
            ? hasOpen(id, file)
            : isDescribedBy(line.group(), id, file);
    return owns ? OptionalLong.of(id) : OptionalLong.empty();
  }

  /** Returns whether a running process and this very file have the properties in the line. */
  static boolean isDescribedBy(String line, long id, Path file) throws IOException {
    Optional<ProcessHandle> process = ProcessHandle.of(id);
    return process.isPresent() && line.equals(line(process.get(), file));
  }

  static String line(ProcessHandle process, Path file) throws IOException {
    return process.pid()
        + " "
        + process.info().startInstant().map(Object::toString).orElse("unknown")
        + " "
        + Files.readAttributes(file, BasicFileAttributes.class).fileKey()
        + "\n";
  }

  private static boolean hasOpen(long id, Path file) {
    try (DirectoryStream<Path> descriptors =
        Files.newDirectoryStream(
            PROCESSES.resolve(id + "/fd"), descriptor -> refersTo(descriptor, file))) {
      return descriptors.iterator().hasNext();
    } catch (IOException | DirectoryIteratorException endedOrOfAnotherUser) {
      return false;
    }
  }

  private static boolean refersTo(Path descriptor, Path file) {
    try {
      return Files.isSameFile(descriptor, file);
    } catch (IOException closedMeanwhile) {
      return false;
    }
  }
}
