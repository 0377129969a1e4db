package io.raftlessons.substitutes.io.raftlessons.course;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes in place, because the browser's files are in memory and have no links or permissions. */
public final class FileReplacement {
  private FileReplacement() {}

  public static void write(Path file, byte[] content) throws IOException {
    Files.write(file, content);
  }
}
