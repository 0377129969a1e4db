package io.raftlessons.replication;

import io.raftlessons.runtime.Disk;
import io.raftlessons.runtime.EventLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fills the file of the next segment with zeros, on its own loop. An append to such a file does not
 * change the file size, so its sync need not write metadata. If the preparation fails, is late or
 * was not started, the store creates the segment without it.
 *
 * <p>The store's thread creates, renames and deletes the file. The loop writes to the open file
 * from {@link #start} until it reports that the file is ready. After {@link #close} the file has no
 * name any more. So the loop can still write to it, but never to a file of a store that is opened
 * later.
 *
 * <p>The loop hands over the file in a separate task after its sync. A sync takes time, and only
 * the next task of the loop can be sure that this time has passed. This is true in the simulator's
 * virtual time as well.
 */
final class Preallocator {
  private static final Logger LOG = LoggerFactory.getLogger(Preallocator.class);
  private static final int CHUNK_BYTES = 256 << 10;

  private enum State {
    FILLING,
    READY,
    FAILED,
    UNWANTED
  }

  private final Disk disk;
  private final EventLoop loop;
  private final String path;
  private final int bytes;
  private final ByteBuffer zeros;
  private @Nullable Filling current;

  Preallocator(Disk disk, EventLoop loop, String path, int bytes) {
    this.disk = disk;
    this.loop = loop;
    this.path = path;
    this.bytes = bytes;
    this.zeros = ByteBuffer.allocateDirect(Math.min(bytes, CHUNK_BYTES));
  }

  String path() {
    return path;
  }

  /** Begins to prepare a file, unless one is ready or in preparation. */
  void start() {
    if (current != null && !current.is(State.FAILED)) {
      return;
    }
    current = null;
    try {
      // A file whose sync has failed cannot be trusted, so begin with an empty one.
      disk.delete(path);
      Filling filling = new Filling(disk.open(path));
      current = filling;
      loop.execute(filling::step);
    } catch (IOException e) {
      notPrepared(e);
    }
  }

  /** Returns whether {@link #take} would return a file. */
  boolean isReady() {
    return current != null && current.is(State.READY);
  }

  /**
   * Returns the filled and synced file, or null. The caller must rename it before the next {@link
   * #start}.
   */
  Disk.@Nullable File take() {
    if (current == null || !current.is(State.READY)) {
      return null;
    }
    Disk.File file = current.file;
    current = null;
    return file;
  }

  /** Stops the preparation without waiting. After this, the loop uses no file that has a name. */
  void close() throws IOException {
    Filling filling = current;
    if (filling == null) {
      return;
    }
    current = null;
    if (!filling.becomes(State.UNWANTED) && filling.is(State.READY)) {
      filling.file.close();
    }
    disk.delete(path);
  }

  private void notPrepared(Exception cause) {
    LOG.warn(
        "{}: cannot prepare the next segment, it will be created when it is needed: {}",
        path,
        cause.toString());
  }

  /**
   * A file in preparation. Until it is ready, only the loop may use its fields, except {@code
   * state}.
   */
  private final class Filling {
    private final Disk.File file;
    private final AtomicReference<State> state = new AtomicReference<>(State.FILLING);
    private long filled;

    Filling(Disk.File file) {
      this.file = file;
    }

    boolean is(State expected) {
      return state.get() == expected;
    }

    boolean becomes(State next) {
      return state.compareAndSet(State.FILLING, next);
    }

    private void step() {
      if (is(State.UNWANTED)) {
        release();
        return;
      }
      try {
        if (filled < bytes) {
          zeros.clear().limit((int) Math.min(zeros.capacity(), bytes - filled));
          int chunk = zeros.remaining();
          file.writeAt(filled, zeros);
          filled += chunk;
          loop.execute(this::step);
        } else {
          file.sync();
          loop.execute(this::publish);
        }
      } catch (IOException | RuntimeException e) {
        notPrepared(e);
        abandon();
      } catch (Error e) {
        becomes(State.FAILED); // otherwise the store would wait for this file for ever
        throw e;
      }
    }

    private void publish() {
      if (!becomes(State.READY)) {
        release();
      }
    }

    private void abandon() {
      try {
        // An unfinished file must not take space that the log needs.
        file.truncate(0);
      } catch (IOException e) {
        LOG.warn("{}: cannot truncate the file: {}", path, e.toString());
      }
      release();
      becomes(State.FAILED);
    }

    private void release() {
      try {
        file.close();
      } catch (IOException e) {
        LOG.warn("{}: cannot close the file: {}", path, e.toString());
      }
    }
  }
}
