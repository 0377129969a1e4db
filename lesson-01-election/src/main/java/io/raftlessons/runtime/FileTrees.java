package io.raftlessons.runtime;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/**
 * Deletes directories with their content, and never follows a symbolic link. Guava has such
 * methods, but a program that embeds the library may exclude Guava.
 *
 * @hidden
 */
@Internal
public final class FileTrees {
  private FileTrees() {}

  /** Deletes a file, a symbolic link, or a directory with its content, if the path exists. */
  public static void delete(Path path) throws IOException {
    deleteContent(path);
    Files.deleteIfExists(path);
  }

  /** Empties a directory. Does nothing for a file, a symbolic link or a missing path. */
  public static void deleteContent(Path directory) throws IOException {
    Files.walkFileTree(
        directory,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            return deleteUnlessRoot(file);
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException failure)
              throws IOException {
            if (failure instanceof NoSuchFileException) {
              return FileVisitResult.CONTINUE;
            }
            throw failure;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path emptied, @Nullable IOException failure)
              throws IOException {
            if (failure != null) {
              throw failure;
            }
            return deleteUnlessRoot(emptied);
          }

          private FileVisitResult deleteUnlessRoot(Path path) throws IOException {
            if (!path.equals(directory)) {
              Files.deleteIfExists(path);
            }
            return FileVisitResult.CONTINUE;
          }
        });
  }
}
