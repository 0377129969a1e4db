package io.raftlessons.cluster.config;

import com.google.common.base.Throwables;
import io.raftlessons.runtime.FileLookup;
import io.raftlessons.runtime.Reasons;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Explains errors of the files on this machine, so that users do not blame the cluster. */
public final class LocalFiles {
  /** The file in which Linux describes this process. */
  private static final Path PROCESS_STATUS = Path.of("/proc/self/status");

  /** Matches the real and the effective user id in that file. */
  private static final Pattern USER_IDS = Pattern.compile("\\nUid:\\s+\\d+\\s+(\\d+)");

  private LocalFiles() {}

  /**
   * Returns the message of an exception for the user. For the error of a file, the message names
   * the file and the reason; the JDK's message often is only the file's name.
   */
  public static String reason(IOException failure) {
    if (failure instanceof FileSystemException local) {
      return "%s on this machine: %s".formatted(local.getFile(), why(local));
    }
    return Reasons.of(failure);
  }

  /** Returns {@link #reason(IOException)} for a message that already names this file. */
  public static String reason(Path named, IOException failure) {
    return failure instanceof FileSystemException local && named.toString().equals(local.getFile())
        ? why(local) + " on this machine"
        : reason(failure);
  }

  private static String why(FileSystemException failure) {
    if (failure instanceof AccessDeniedException) {
      return "permission denied for user " + user(System.getProperty("user.name"), PROCESS_STATUS);
    } else if (failure.getReason() != null) {
      return failure.getReason();
    } else if (failure instanceof NoSuchFileException) {
      return "no such file or directory";
    } else if (failure instanceof FileAlreadyExistsException) {
      return "a file with this name exists";
    } else if (failure instanceof NotDirectoryException) {
      return "not a directory";
    } else if (failure instanceof DirectoryNotEmptyException) {
      return "the directory is not empty";
    }
    return failure.getClass().getSimpleName();
  }

  /**
   * Returns the name of this process's user, and the numeric id if the system reveals it.
   *
   * @param name the JVM's name for the user: "?" if the id has no name, as in a container
   */
  static String user(String name, Path processStatus) {
    Matcher ids;
    try {
      ids = USER_IDS.matcher(Files.readString(processStatus, StandardCharsets.ISO_8859_1));
    } catch (IOException e) {
      return name; // Only Linux has the file.
    }
    if (!ids.find()) {
      return name;
    }
    return name.equals("?") ? "id " + ids.group(1) : "%s (id %s)".formatted(name, ids.group(1));
  }

  /** Returns whether a missing permission has caused a failure. */
  public static boolean isDenied(Throwable failure) {
    return Throwables.getCausalChain(failure).stream()
        .anyMatch(AccessDeniedException.class::isInstance);
  }

  /**
   * Returns whether a file exists.
   *
   * @throws ConfigException if this user may not look. {@link Files#exists} returns false then,
   *     although the file may be there
   */
  public static boolean exists(Path file) {
    try {
      return FileLookup.exists(file);
    } catch (AccessDeniedException e) {
      throw new ConfigException("cannot access " + reason(e));
    }
  }
}
