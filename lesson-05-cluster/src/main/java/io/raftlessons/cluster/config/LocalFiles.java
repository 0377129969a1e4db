package io.raftlessons.cluster.config;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;

/** Explains errors of the files on this machine, so that users do not blame the cluster. */
public final class LocalFiles {
  private LocalFiles() {}

  /**
   * Returns the message of an exception for the user. For the error of a file, the message names
   * the file and the reason; the JDK's message often is only the file's name.
   */
  public static String reason(IOException failure) {
    if (failure instanceof FileSystemException local) {
      return "%s on this machine: %s".formatted(local.getFile(), why(local));
    }
    return Objects.requireNonNullElse(failure.getMessage(), failure.toString());
  }

  /** Returns {@link #reason(IOException)} for a message that already names this file. */
  public static String reason(Path named, IOException failure) {
    return failure instanceof FileSystemException local && named.toString().equals(local.getFile())
        ? why(local) + " on this machine"
        : reason(failure);
  }

  private static String why(FileSystemException failure) {
    if (failure instanceof AccessDeniedException) {
      return "permission denied for user " + System.getProperty("user.name");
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
      Files.readAttributes(file, BasicFileAttributes.class);
      return true;
    } catch (AccessDeniedException e) {
      throw new ConfigException("cannot access " + reason(e));
    } catch (IOException e) {
      return false;
    }
  }
}
