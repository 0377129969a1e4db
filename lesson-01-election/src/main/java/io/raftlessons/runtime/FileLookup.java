package io.raftlessons.runtime;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;

/**
 * Finds out whether a file exists. The methods of {@link Files} also return false if this account
 * may not look, so their callers would take data for missing. The methods of this class throw an
 * {@link AccessDeniedException} then. They follow symbolic links.
 *
 * @hidden
 */
@Internal
public final class FileLookup {
  private FileLookup() {}

  public static boolean exists(Path path) throws AccessDeniedException {
    return attributesOf(path).isPresent();
  }

  public static boolean isDirectory(Path path) throws AccessDeniedException {
    return attributesOf(path).filter(BasicFileAttributes::isDirectory).isPresent();
  }

  static boolean isRegularFile(Path path) throws AccessDeniedException {
    return attributesOf(path).filter(BasicFileAttributes::isRegularFile).isPresent();
  }

  /** Returns an exception whose message has the reason. The JDK's message has only the path. */
  static AccessDeniedException denied(Path path, AccessDeniedException cause) {
    AccessDeniedException denied =
        new AccessDeniedException(path.toString(), null, "permission denied");
    denied.initCause(cause);
    return denied;
  }

  private static Optional<BasicFileAttributes> attributesOf(Path path)
      throws AccessDeniedException {
    try {
      return Optional.of(Files.readAttributes(path, BasicFileAttributes.class));
    } catch (AccessDeniedException e) {
      throw denied(path, e);
    } catch (IOException missing) {
      // The JDK has no subclass for a path that leads through a regular file.
      return Optional.empty();
    }
  }
}
