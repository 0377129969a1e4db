package io.raftlessons.course;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import io.raftlessons.runtime.PortableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.UUID;

/**
 * Writes a user's file so that a full disk leaves the old or the new content. The file keeps its
 * symbolic links, hard links, owner and permissions.
 *
 * <p>The content goes to a hidden draft, which then takes the file's name. That also survives a
 * crash. If a rename is forbidden, or would lose a hard link or an attribute, the file is
 * overwritten once the disk has provided the room.
 */
public final class FileReplacement {
  /** Copies a file with its attributes. A test passes one that fails as on a shared folder. */
  interface AttributeCopier {
    void copy(Path file, Path draft) throws IOException;
  }

  private FileReplacement() {}

  /**
   * Creates or replaces a file. A power failure may bring back the old content: the directory is
   * not synced, because some shared folders refuse that.
   *
   * @throws IOException if the file cannot be written; the message names the file and the reason
   */
  public static void write(Path file, byte[] content) throws IOException {
    try {
      if (Files.isRegularFile(file)) {
        replace(file.toRealPath(), content);
      } else if (!Files.notExists(file)) {
        Files.write(file, content); // A device or a pipe, such as /dev/stdout, must stay one.
      } else if (Files.isSymbolicLink(file)) {
        write(file.resolveSibling(Files.readSymbolicLink(file)), content);
      } else {
        writeThroughDraft(file.toAbsolutePath(), content);
      }
    } catch (IOException e) {
      throw naming(file, e);
    }
  }

  private static void replace(Path file, byte[] content) throws IOException {
    if (!Files.isWritable(file)) {
      throw new AccessDeniedException(file.toString()); // A rename would ignore the protection.
    }
    if (Files.isWritable(file.resolveSibling(""))) {
      writeThroughDraft(file, content);
    } else {
      overwrite(file, content);
    }
  }

  private static void writeThroughDraft(Path file, byte[] content) throws IOException {
    writeThroughDraft(file, content, (from, to) -> Files.copy(from, to, COPY_ATTRIBUTES));
  }

  static void writeThroughDraft(Path file, byte[] content, AttributeCopier copier)
      throws IOException {
    Path draft = file.resolveSibling(".draft-" + UUID.randomUUID());
    boolean exists = Files.exists(file);
    try {
      boolean hasAttributes = exists && copy(file, draft, copier);
      Files.write(draft, content);
      PortableFiles.syncFile(draft);
      if (!exists) {
        PortableFiles.rename(draft, file);
      } else if (hasAttributes && PortableFiles.haveSameOwnersAndLinkCount(draft, file)) {
        renameOrOverwrite(draft, file, content);
      } else {
        overwrite(file, content);
      }
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  /**
   * Copies a file, and returns whether the copy has its attributes. A shared folder that gives all
   * files to one other user refuses to set them.
   */
  private static boolean copy(Path file, Path draft, AttributeCopier copier) throws IOException {
    try {
      copier.copy(file, draft);
      return true;
    } catch (FileSystemException refused) {
      Files.copy(file, draft, REPLACE_EXISTING); // Any other cause, such as a full disk, recurs.
      return false;
    }
  }

  /** Overwrites a file that refuses the rename, such as one that is mounted into a container. */
  static void renameOrOverwrite(Path draft, Path file, byte[] content) throws IOException {
    try {
      PortableFiles.rename(draft, file);
    } catch (FileSystemException refused) {
      overwrite(file, content);
    }
  }

  /** Writes the end that needs new room first, so that a full disk changes no old byte. */
  private static void overwrite(Path file, byte[] content) throws IOException {
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rws")) {
      long oldLength = out.length();
      int overlap = (int) Math.min(oldLength, content.length);
      try {
        out.seek(overlap);
        out.write(content, overlap, content.length - overlap);
      } catch (IOException e) {
        out.setLength(oldLength);
        throw e;
      }
      out.seek(0);
      out.write(content, 0, overlap);
      out.setLength(content.length);
      out.getFD().sync();
    }
  }

  /** Returns a failure that names the user's file. The original names the draft, or no file. */
  private static IOException naming(Path file, IOException cause) {
    IOException failure;
    if (cause instanceof AccessDeniedException) {
      failure = new AccessDeniedException(file.toString());
    } else if (cause instanceof NoSuchFileException) {
      failure = new NoSuchFileException(file.toString());
    } else {
      String reason =
          cause instanceof FileSystemException named ? named.getReason() : cause.getMessage();
      failure = new FileSystemException(file.toString(), null, reason);
    }
    failure.initCause(cause);
    return failure;
  }
}
