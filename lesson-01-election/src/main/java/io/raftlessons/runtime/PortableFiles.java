package io.raftlessons.runtime;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The operations on files that differ between POSIX systems and Windows: syncs, renames and
 * permissions. No other class uses POSIX attributes or syncs a directory. Thread-safe.
 */
public final class PortableFiles {
  /** The last pause of a refused rename. The pauses double, so their sum is about a second. */
  private static final long LAST_PAUSE_MILLIS = 512;

  private PortableFiles() {}

  /** Makes the content and the attributes of a file durable. */
  public static void syncFile(Path file) throws IOException {
    // On Windows, the sync of a file that is only open for reading does nothing.
    sync(file, WRITE);
  }

  /**
   * Makes every creation, rename and deletion in a directory durable. Does nothing on Windows,
   * where Java cannot open a directory. NTFS keeps its directories consistent, but a power failure
   * can undo their latest changes.
   */
  public static void syncDirectory(Path directory) throws IOException {
    if (isPosix(directory)) {
      sync(directory, READ);
    }
  }

  private static void sync(Path path, OpenOption access) throws IOException {
    try (FileChannel channel = FileChannel.open(path, access)) {
      RealDisk.uninterrupted(
          () -> {
            channel.force(true);
            return channel;
          });
    }
  }

  /**
   * Renames a file or a directory atomically, and replaces a file that has the new name.
   *
   * <p>Windows refuses to replace an open file, and to rename a directory that contains one. Virus
   * scanners open every new file for a moment, so this method retries there for about a second.
   */
  public static void rename(Path from, Path to) throws IOException {
    StoreLock.Query<Path> move = () -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    if (isPosix(from)) {
      move.run();
    } else {
      retryWhileInUse(move, LAST_PAUSE_MILLIS);
    }
  }

  static void retryWhileInUse(StoreLock.Query<Path> move, long lastPauseMillis) throws IOException {
    for (long pause = 1; ; pause *= 2) {
      try {
        move.run();
        return;
      } catch (FileSystemException e) {
        // The JDK has no subclass for a sharing violation.
        boolean inUse =
            e instanceof AccessDeniedException || e.getClass() == FileSystemException.class;
        if (!inUse || pause > lastPauseMillis) {
          throw e;
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pause));
      }
    }
  }

  /**
   * Creates an empty file. On Windows, a file with permissions for only its owner gets an access
   * control list with only its owner, and any other file inherits the list of its directory.
   *
   * @param permissions such as "rw-------"
   * @throws IOException if the file exists or cannot be created
   */
  public static void createFile(Path file, String permissions) throws IOException {
    if (isPosix(file)) {
      Files.createFile(file, mode(file, permissions));
      return;
    }
    Files.createFile(file);
    if (permissions.endsWith("------")) {
      allowOnlyOwner(file);
    }
  }

  private static void allowOnlyOwner(Path file) throws IOException {
    AclFileAttributeView acl = Files.getFileAttributeView(file, AclFileAttributeView.class);
    if (acl == null) {
      throw new FileSystemException(
          file.toString(), null, "this file system cannot hide a file from other users");
    }
    acl.setAcl(
        List.of(
            AclEntry.newBuilder()
                .setType(AclEntryType.ALLOW)
                .setPrincipal(acl.getOwner())
                .setPermissions(AclEntryPermission.values())
                .build()));
  }

  /** Sets permissions such as "rwx------". Does nothing on Windows, which has no such bits. */
  public static void setPermissionsIfPosix(Path path, String permissions) throws IOException {
    if (isPosix(path)) {
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
    }
  }

  /** Returns the attributes that give a new file these permissions. Windows gets none. */
  static FileAttribute<?>[] mode(Path file, String permissions) {
    return isPosix(file)
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }

  /** Returns the mode of a file, or of the target of a symbolic link. Returns empty on Windows. */
  static Optional<FileMode> modeOf(Path path) throws IOException {
    if (!isUnix(path)) {
      return Optional.empty();
    }
    // Unlike the POSIX view, the whole mode has the setgid bit, which Kubernetes' fsGroup needs.
    Map<String, Object> attributes = Files.readAttributes(path, "unix:mode,gid");
    return Optional.of(
        new FileMode(
            (int) requireNonNull(attributes.get("mode")),
            (int) requireNonNull(attributes.get("gid"))));
  }

  /** Changes the mode of a file in place, so that its inode and its content stay. */
  static void changeMode(Path path, FileMode from, FileMode to) throws IOException {
    if (from.group() != to.group()) {
      Files.setAttribute(path, "unix:gid", to.group(), NOFOLLOW_LINKS);
    }
    if (from.bits() != to.bits()) {
      // With NOFOLLOW_LINKS, Java would open and close the file, and so drop this process's lock.
      Files.setAttribute(path, "unix:mode", to.bits());
    }
  }

  /** Returns whether the permission bits let every user read a file. Returns false on Windows. */
  public static boolean hasReadBitForOthers(Path file) throws IOException {
    return isPosix(file)
        && Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
  }

  /**
   * Returns whether two files have the same owner, group and number of hard links. Returns true on
   * Windows, where Java cannot count links.
   */
  public static boolean haveSameOwnersAndLinkCount(Path first, Path second) throws IOException {
    String names = "unix:uid,gid,nlink";
    return !isUnix(first)
        || Files.readAttributes(first, names).equals(Files.readAttributes(second, names));
  }

  private static boolean isUnix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("unix");
  }

  private static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  /** Returns the number of a file's inode as text; "" if the file system has no inodes. */
  static String inode(Path file) throws IOException {
    boolean hasInodes = file.getFileSystem().supportedFileAttributeViews().contains("unix");
    return hasInodes ? Files.getAttribute(file, "unix:ino").toString() : "";
  }
}
