package io.raftlessons.cluster.launcher;

import io.raftlessons.runtime.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * A log file with a maximum size. A full file is renamed to {@code NAME.1}, the previous one to
 * {@code NAME.2}, and so on; the oldest file is deleted. Thread-safe.
 *
 * <p>Logback's {@code RollingFileAppender} does not fit here. It throws no exception if it cannot
 * open or write a file, but the launcher must refuse to start or tell the user. It reads the path
 * as a pattern, so a data directory with a percent sign breaks the rotation. And it keeps at most
 * 21 files, while the setting {@code log-files} allows 100.
 */
final class RotatingLog implements Closeable {
  private final Path file;
  private final long maxBytes;
  private final int kept;
  private OutputStream out;
  private long size;

  /**
   * Opens the file for appending.
   *
   * @param kept number of full files to keep, at least 1
   */
  RotatingLog(Path file, long maxBytes, int kept) throws IOException {
    this.file = file;
    this.maxBytes = maxBytes;
    this.kept = kept;
    out = open();
    size = Files.size(file);
  }

  /** Appends a line. Readers of the file see it at once. */
  synchronized void line(String text) throws IOException {
    byte[] bytes = (text + "\n").getBytes(StandardCharsets.UTF_8);
    if (size > 0 && size + bytes.length > maxBytes) {
      rotate();
    }
    out.write(bytes);
    size += bytes.length;
  }

  private void rotate() throws IOException {
    out.close();
    for (int n = kept - 1; n >= 1; n--) {
      if (Files.exists(closed(n))) {
        Files.move(closed(n), closed(n + 1), StandardCopyOption.REPLACE_EXISTING);
      }
    }
    Files.move(file, closed(1), StandardCopyOption.REPLACE_EXISTING);
    out = open();
    size = 0;
  }

  private Path closed(int n) {
    return file.resolveSibling(file.getFileName() + "." + n);
  }

  private OutputStream open() throws IOException {
    PrivateFiles.open(file).close(); // A log may contain keys and the errors of handlers.
    return Files.newOutputStream(file, StandardOpenOption.APPEND);
  }

  @Override
  public synchronized void close() throws IOException {
    out.close();
  }
}
