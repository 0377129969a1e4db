package io.raftlessons.runtime;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The file system operations that the stores need. Names are relative to the disk's root and use
 * {@code /}. Every call blocks, so it belongs on an I/O loop.
 *
 * <p>Written data is durable after {@link File#sync}. A created, renamed or deleted name is durable
 * after {@link #syncDirectory} of its directory. Until then a crash may keep any part of these
 * changes. After a failed sync the state of the file is unknown, and the store must stop using it:
 * a second sync may succeed although data was lost.
 */
public interface Disk {
  /**
   * Opens a file for reading and writing. Creates it if it does not exist.
   *
   * @throws IOException if the directory does not exist or the file cannot be opened
   */
  File open(String name) throws IOException;

  /**
   * Opens a file like {@link #open}, for large appends that are synced at once and rarely read. The
   * disk may write them without keeping them in memory. They still need {@link File#sync}.
   */
  default File openUncached(String name) throws IOException {
    return open(name);
  }

  boolean exists(String name) throws IOException;

  /**
   * Atomically renames {@code from}, which is a file or a directory with its content, to {@code
   * to}. If both are files, {@code to} is replaced.
   *
   * @throws IOException if {@code from} does not exist, or if {@code to} exists and cannot be
   *     replaced
   */
  void rename(String from, String to) throws IOException;

  /** Deletes a file. A missing file is not an error. */
  void delete(String name) throws IOException;

  /**
   * Deletes an empty directory. A missing directory is not an error.
   *
   * @throws IOException if it is not empty, or if it is a file
   */
  void deleteDirectory(String name) throws IOException;

  /** Creates the directory and its parents, durably. An existing directory is not an error. */
  void createDirectories(String name) throws IOException;

  /** Makes every creation, rename and deletion in this directory durable. "" is the root. */
  void syncDirectory(String name) throws IOException;

  /** Returns the names (without the directory) of the files in a directory, sorted. */
  List<String> list(String directory) throws IOException;

  /** Returns the names (without the directory) of the directories in a directory, sorted. */
  List<String> listDirectories(String directory) throws IOException;

  /**
   * Takes an exclusive lock. The lock is released when the process ends, at the latest.
   *
   * @throws IOException if another process holds the lock; the message says so
   */
  Closeable lock(String name) throws IOException;

  /** An open file. Only one thread at a time may use it. */
  interface File extends Closeable {
    long size() throws IOException;

    /**
     * Reads from {@code position} until the buffer is full or the file ends.
     *
     * @return the number of bytes read; smaller than the buffer only at the end of the file, never
     *     negative
     */
    int read(long position, ByteBuffer target) throws IOException;

    /** Writes all remaining bytes of the buffer. A gap before {@code position} reads as zeros. */
    void writeAt(long position, ByteBuffer source) throws IOException;

    /** Cuts the file to {@code size} bytes, or extends it with zeros. */
    void truncate(long size) throws IOException;

    /** Makes the content and the size durable. */
    void sync() throws IOException;

    /**
     * Releases what a file from {@link Disk#openUncached} holds for its large appends. The file
     * stays open, and later writes work as in any other file.
     */
    default void endAppends() throws IOException {}
  }
}
