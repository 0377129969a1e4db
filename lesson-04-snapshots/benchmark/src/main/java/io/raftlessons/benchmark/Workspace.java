package io.raftlessons.benchmark;

import io.raftlessons.runtime.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;

/**
 * Owns the processes and the data of the benchmark, so that one call removes them all. The methods
 * are synchronized because Ctrl-C closes the workspace from another thread.
 */
final class Workspace implements AutoCloseable {
  private final Path directory;
  private final List<Process> processes = new ArrayList<>();
  private boolean closed;

  /** Creates a workspace in a new subdirectory of {@code parent}. */
  Workspace(Path parent) throws IOException {
    directory = Files.createTempDirectory(Files.createDirectories(parent), "benchmark-data-");
  }

  /** Returns the type of the file system, such as {@code ext4}. */
  String fileSystem() throws IOException {
    return Files.getFileStore(directory).type();
  }

  /** Creates a directory that exists until {@link #clear}. */
  synchronized Path newDirectory(String name) throws IOException {
    checkOpen();
    return Files.createDirectories(directory.resolve(name)).toAbsolutePath();
  }

  /** Starts a process that runs until {@link #clear} at the latest. */
  synchronized Process start(ProcessBuilder builder) throws IOException {
    checkOpen();
    Process process = builder.start();
    processes.add(process);
    return process;
  }

  /** Kills all processes, waits until they have ended, and deletes all data. */
  synchronized void clear() throws IOException {
    processes.forEach(Process::destroyForcibly);
    processes.forEach(process -> process.onExit().join());
    processes.clear();
    FileTrees.deleteContent(directory);
  }

  /** Throws a {@link CancellationException} if the workspace is closed. */
  synchronized void checkOpen() {
    if (closed) {
      throw new CancellationException();
    }
  }

  /** Clears the workspace and deletes its directory. A second call has no effect. */
  @Override
  public synchronized void close() throws IOException {
    closed = true;
    clear();
    Files.deleteIfExists(directory);
  }
}
