package io.raftlessons.runtime;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Objects.requireNonNullElse;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps data from the other accounts of this machine. Thread-safe.
 *
 * <p>Files have the mode 600, and directories have 700. Only in a directory with the setgid bit,
 * the directory's group gets what the umask allows. Subdirectories get the bit too, so that an
 * operator can open all data to an account that makes backups. On Windows, all files inherit the
 * permissions of their directory.
 */
public final class PrivateFiles {
  private static final Logger LOG = LoggerFactory.getLogger(PrivateFiles.class);

  /** Whether exposed data was logged. A file system without modes would log each file. */
  private static final AtomicBoolean WARNED_OF_EXPOSURE = new AtomicBoolean();

  /** Whether an entry was logged that its directory's group cannot get. */
  private static final AtomicBoolean WARNED_OF_GROUP = new AtomicBoolean();

  private PrivateFiles() {}

  /**
   * Creates a private directory, and returns its path.
   *
   * @throws IOException if the directory exists or cannot be created
   */
  public static Path createDirectory(Path directory) throws IOException {
    Files.createDirectory(directory, modeOfNewDirectory(directory));
    hideEntry(directory); // Only Linux passes the setgid bit on by itself.
    return directory;
  }

  /**
   * Works like {@link #createDirectory}, but leaves a directory that exists as it is. Missing
   * parents get the usual permissions, because other programs may share them.
   */
  public static Path createDirectories(Path directory) throws IOException {
    if (FileLookup.isDirectory(directory)) {
      return directory;
    }
    Path parent = directory.getParent();
    if (parent != null && !FileLookup.isDirectory(parent)) {
      Files.createDirectories(parent);
    }
    return createSubdirectory(directory);
  }

  /**
   * Creates an empty private file, and returns its path.
   *
   * @throws IOException if the file exists or cannot be created
   */
  public static Path createFile(Path file) throws IOException {
    return Files.createFile(file, modeOfNewFile(file));
  }

  /** Opens a file in a data directory for reading and writing, and creates it if it is missing. */
  public static FileChannel open(Path file) throws IOException {
    hideEntry(file);
    try {
      return FileChannel.open(file, Set.of(CREATE, READ, WRITE), modeOfNewFile(file));
    } catch (AccessDeniedException e) {
      throw FileLookup.denied(file, e);
    }
  }

  /**
   * Creates a directory in a data directory if it is missing, and returns its path. Missing parents
   * become private too.
   */
  public static Path createSubdirectory(Path directory) throws IOException {
    if (!FileLookup.isDirectory(directory)) {
      Path parent = parentOf(directory);
      if (!FileLookup.exists(parent)) {
        createSubdirectory(parent);
      }
      Files.createDirectories(directory, modeOfNewDirectory(directory));
    }
    hideEntry(directory);
    return directory;
  }

  /**
   * Gives a file, or a directory and everything in it, the group and the permissions for other
   * accounts that a new entry would get. The owner's permissions stay. Skips symbolic links and
   * missing files. Logs a warning instead of failing.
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

  private static FileAttribute<?>[] modeOfNewFile(Path file) throws IOException {
    return PortableFiles.mode(file, sharingGroup(file).isPresent() ? "rw-rw----" : "rw-------");
  }

  private static FileAttribute<?>[] modeOfNewDirectory(Path directory) throws IOException {
    return PortableFiles.mode(
        directory, sharingGroup(directory).isPresent() ? "rwxrwx---" : "rwx------");
  }

  /** Returns the group of an entry's directory; empty unless that directory has the setgid bit. */
  private static Optional<Integer> sharingGroup(Path entry) throws IOException {
    return PortableFiles.modeOf(parentOf(entry)).filter(FileMode::hasSetgid).map(FileMode::group);
  }

  /** Returns the directory of an entry. The root of the file system is its own directory. */
  private static Path parentOf(Path entry) {
    return requireNonNullElse(entry.toAbsolutePath().getParent(), entry);
  }

  private static void hideEntry(Path entry) {
    if (!Files.exists(entry, NOFOLLOW_LINKS) || Files.isSymbolicLink(entry)) {
      return;
    }
    try {
      Optional<FileMode> mode = PortableFiles.modeOf(entry);
      if (mode.isEmpty()) {
        return;
      }
      Optional<Integer> group = sharingGroup(entry);
      if (group.isPresent()) {
        share(entry, mode.get(), group.get());
      } else {
        PortableFiles.changeMode(entry, mode.get(), mode.get().forOwner());
      }
    } catch (IOException e) {
      if (Files.exists(entry, NOFOLLOW_LINKS) && !WARNED_OF_EXPOSURE.getAndSet(true)) {
        LOG.warn(
            "other accounts may be able to read {}, because its mode cannot be changed: {}. Run"
                + " 'chmod go-rwx' on a directory above it. This warning appears only once",
            entry,
            Reasons.of(e));
      }
    }
  }

  /**
   * Gives an entry to the group of its directory.
   *
   * @throws IOException if accounts outside of that group keep their permissions
   */
  private static void share(Path entry, FileMode mode, int group) throws IOException {
    FileMode shared = mode.sharedWith(group);
    if (shared.equals(mode)) {
      return;
    }
    try {
      PortableFiles.changeMode(entry, mode, shared);
      // The system drops the setgid bit without an error if this account is not in the group.
      if (shared.hasSetgid() && PortableFiles.modeOf(entry).filter(FileMode::hasSetgid).isEmpty()) {
        warnOfGroup(entry, group);
      }
    } catch (IOException e) {
      // Only the owner can change a mode, and several accounts of the group may use the directory.
      LOG.debug("cannot give {} to the group {}", entry, group, e);
      if (mode.group() != group && Files.exists(entry)) {
        warnOfGroup(entry, group);
      }
      if (mode.isOpenBeyond(group)) {
        PortableFiles.changeMode(entry, mode, mode.forOwner());
      }
    }
  }

  private static void warnOfGroup(Path entry, int group) {
    if (!WARNED_OF_GROUP.getAndSet(true)) {
      LOG.warn(
          "the directory of {} has the setgid bit, but its group {} cannot get all entries. If that"
              + " group needs them, run this program as their owner and as a member of the group."
              + " This warning appears only once",
          entry,
          group);
    }
  }
}
