package io.raftlessons.runtime;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps data from the other accounts of this machine. Thread-safe.
 *
 * <p>A new data directory has the mode 700, and a new file outside of one has 600. The entries of a
 * data directory have no permissions for "others". Their group keeps what the umask allows, so that
 * an operator can open a directory to an account that makes backups. On Windows, all files inherit
 * the permissions of their directory.
 */
public final class PrivateFiles {
  static final String OWNERS_FILE = "rw-------";
  static final String FILE_ENTRY = "rw-rw----";
  private static final String OWNERS_DIRECTORY = "rwx------";
  private static final String DIRECTORY_ENTRY = "rwxrwx---";

  private static final Logger LOG = LoggerFactory.getLogger(PrivateFiles.class);

  /** Whether a failure was logged. A file system without modes would cause one for each file. */
  private static final AtomicBoolean WARNED = new AtomicBoolean();

  private PrivateFiles() {}

  /**
   * Creates a directory that only its owner can use, and returns its path.
   *
   * @throws IOException if the directory exists or cannot be created
   */
  public static Path createDirectory(Path directory) throws IOException {
    return Files.createDirectory(directory, PortableFiles.mode(directory, OWNERS_DIRECTORY));
  }

  /**
   * Works like {@link #createDirectory}, but leaves a directory that exists as it is. Missing
   * parents get the usual permissions, because other programs may share them.
   */
  public static Path createDirectories(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      return directory;
    }
    Path parent = directory.getParent();
    if (parent != null && !Files.isDirectory(parent)) {
      Files.createDirectories(parent);
    }
    Files.createDirectories(directory, PortableFiles.mode(directory, OWNERS_DIRECTORY));
    return directory;
  }

  /**
   * Creates an empty file that only its owner can use, and returns its path.
   *
   * @throws IOException if the file exists or cannot be created
   */
  public static Path createFile(Path file) throws IOException {
    return Files.createFile(file, PortableFiles.mode(file, OWNERS_FILE));
  }

  /** Opens a file in a data directory for reading and writing, and creates it if it is missing. */
  public static FileChannel open(Path file) throws IOException {
    return open(file, FILE_ENTRY);
  }

  /**
   * @param permissions those of a new file
   */
  static FileChannel open(Path file, String permissions) throws IOException {
    hideEntry(file);
    return FileChannel.open(
        file, Set.of(CREATE, READ, WRITE), PortableFiles.mode(file, permissions));
  }

  /** Creates a directory in a data directory if it is missing, and returns its path. */
  public static Path createSubdirectory(Path directory) throws IOException {
    hideEntry(directory);
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory, PortableFiles.mode(directory, DIRECTORY_ENTRY));
    }
    return directory;
  }

  /**
   * Takes the permissions of "others" from a file, or from a directory and everything in it. Skips
   * symbolic links and missing files. Logs a warning instead of failing.
   */
  public static void hide(Path entry) {
    hideEntry(entry);
    if (Files.isDirectory(entry, NOFOLLOW_LINKS)) {
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(entry)) {
        entries.forEach(PrivateFiles::hide);
      } catch (IOException | DirectoryIteratorException e) {
        LOG.debug("cannot list {}", entry, e);
      }
    }
  }

  private static void hideEntry(Path entry) {
    try {
      PortableFiles.removePermissionsOfOthers(entry);
    } catch (IOException e) {
      if (Files.exists(entry, NOFOLLOW_LINKS) && !WARNED.getAndSet(true)) {
        LOG.warn(
            "other accounts may be able to read {}, because its mode cannot be changed: {}. Run"
                + " 'chmod o-rwx' on a directory above it. This warning appears only once",
            entry,
            Reasons.of(e));
      }
    }
  }
}
