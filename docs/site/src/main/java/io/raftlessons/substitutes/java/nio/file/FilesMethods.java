package io.raftlessons.substitutes.java.nio.file;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;

/** Methods of {@link Files} that do not link in TeaVM, or that fail for an absolute path. */
final class FilesMethods {
  private FilesMethods() {}

  public static String readString(Path file) throws IOException {
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
  }

  public static Path writeString(Path file, CharSequence text, OpenOption... options)
      throws IOException {
    return Files.write(file, text.toString().getBytes(StandardCharsets.UTF_8), options);
  }

  public static Path createDirectories(Path directory, FileAttribute<?>... attributes)
      throws IOException {
    Path parent = directory.toAbsolutePath().getParent();
    if (parent != null && !Files.isDirectory(directory)) {
      Files.createDirectories(parent);
      Files.createDirectory(directory);
    }
    return directory;
  }
}
