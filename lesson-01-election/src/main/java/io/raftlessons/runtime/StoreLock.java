package io.raftlessons.runtime;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Protects the files of an open store. No other process and no other store can open them, and one
 * thread at a time can use the store. So a program can close a store at any moment: {@link #close}
 * waits for the running call, and all later calls fail. They also fail after the first failed
 * {@link #write}.
 *
 * @hidden
 */
@Internal
public final class StoreLock {
  /**
   * A call that returns a value.
   *
   * @hidden
   */
  @FunctionalInterface
  public interface Query<T> {
    T run() throws IOException;
  }

  /**
   * A call that returns nothing.
   *
   * @hidden
   */
  @FunctionalInterface
  public interface Work {
    void run() throws IOException;
  }

  private final String store;
  private final Closeable file;
  private boolean closed;

  /** The first failed write; null if there was none. */
  private @Nullable Exception failure;

  private StoreLock(String store, Closeable file) {
    this.store = store;
    this.file = file;
  }

  /**
   * Locks the file {@code <store>.lock}. It stays on the disk, because another process may be about
   * to lock it.
   *
   * @param store the name of the store on the disk, which is also used in messages
   * @throws IOException if the store is open already; the message says what to do
   */
  public static StoreLock take(Disk disk, String store) throws IOException {
    return new StoreLock(store, disk.lock(store + ".lock"));
  }

  /** Works like {@link #take(Disk, String)} for a file that is not on a {@link Disk}. */
  static StoreLock take(Path store) throws IOException {
    return new StoreLock(store.toString(), ProcessLock.take(Path.of(store + ".lock")));
  }

  /** Returns a lock for a store whose files the caller has locked already. */
  static StoreLock withoutFile(String store) {
    return new StoreLock(store, () -> {});
  }

  /**
   * Runs a call when no other one is running.
   *
   * @throws IOException if the store is closed, if a write has failed, or if the call throws it
   */
  public synchronized <T> T run(Query<T> call) throws IOException {
    if (closed) {
      throw new IOException(
          "the store " + store + " is closed. Stop the server before you close its stores");
    }
    if (failure != null) {
      throw new IOException(
          store
              + " failed earlier and is not used any more; restart the server when the disk is"
              + " well. First failure: "
              + Reasons.of(failure),
          failure);
    }
    return call.run();
  }

  /** Works like {@link #run(Query)}. */
  public void run(Work call) throws IOException {
    run(
        () -> {
          call.run();
          return store;
        });
  }

  /**
   * Runs a call that writes. After a failed write the content of the disk is unknown, and a later
   * sync may succeed although data was lost. So all later calls fail.
   */
  void write(Work call) throws IOException {
    run(
        () -> {
          try {
            call.run();
          } catch (IOException | RuntimeException e) {
            failure = e;
            throw e;
          }
        });
  }

  /** Returns whether a write has failed. */
  boolean hasFailed() {
    return failure != null;
  }

  /** Closes the store without a last call, see {@link #close(Work)}. */
  public void close() throws IOException {
    close(() -> {});
  }

  /** Closes the store because it could not be opened. Adds a new error to that failure. */
  public void closeAfter(Throwable failure) {
    try {
      close();
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
  }

  /**
   * Runs the last call of the store, and then releases its files. Does nothing if the store is
   * closed.
   */
  public synchronized void close(Work last) throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    try (file) {
      last.run();
    }
  }
}
