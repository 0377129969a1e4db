package io.raftlessons.core;

import io.raftlessons.runtime.EventLoop;
import io.raftlessons.runtime.Internal;
import io.raftlessons.wire.Envelope;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes to disk in batches (group commit). One sync is in flight at a time, and writes that arrive
 * meanwhile go to disk together with the next one. A message that promises something waits for the
 * sync of the newest batch that has writes.
 *
 * <p>All methods run on the loop of the owner.
 *
 * @param <W> a write
 * @hidden
 */
@Internal
public final class GroupCommit<W> {
  /**
   * Makes writes durable, in order. Blocks, on the loop of the disk.
   *
   * @hidden
   */
  public interface Writer<W> {
    void write(List<W> writes) throws IOException;
  }

  /**
   * Writes that one sync makes durable, and the messages that may leave only after it.
   *
   * @hidden
   */
  public record Batch<W>(List<W> writes, List<Envelope> messages) {
    Batch() {
      this(new ArrayList<>(), new ArrayList<>());
    }
  }

  /**
   * How many messages may wait for one sync. Behind a hung disk further ones are dropped, which the
   * protocols tolerate.
   */
  private static final int MAX_WAITING_MESSAGES = 10_000;

  private final EventLoop owner;
  private final EventLoop disk;
  private final Writer<W> writer;
  private final Consumer<Batch<W>> written;
  private final Consumer<Throwable> failed;
  private Batch<W> collecting = new Batch<>();

  /** The batch that the loop of the disk is writing; null if it is idle. */
  private @Nullable Batch<W> inFlight;

  /**
   * @param written called on the loop of the owner when a batch is durable. The callback sends its
   *     messages
   * @param failed stops the server, because it is unknown what is on the disk. Called on the loop
   *     of the disk
   */
  public GroupCommit(
      EventLoop owner,
      EventLoop disk,
      Writer<W> writer,
      Consumer<Batch<W>> written,
      Consumer<Throwable> failed) {
    this.owner = owner;
    this.disk = disk;
    this.writer = writer;
    this.written = written;
    this.failed = failed;
  }

  /** Adds a write to the next sync. */
  public void add(W write) {
    collecting.writes().add(write);
  }

  /** Removes writes from the next sync, because a later one replaces them. */
  void remove(Predicate<W> replaced) {
    collecting.writes().removeIf(replaced);
  }

  /** Returns whether some of these writes are not on disk yet. */
  boolean isPending(Predicate<W> which) {
    return collecting.writes().stream().anyMatch(which)
        || (inFlight != null && inFlight.writes().stream().anyMatch(which));
  }

  /**
   * Lets a message wait until all earlier writes are on disk.
   *
   * @return false if they already are, so that the message may leave at once
   */
  public boolean hold(Envelope message) {
    Batch<W> covering = collecting.writes().isEmpty() ? inFlight : collecting;
    if (covering != null && covering.messages().size() < MAX_WAITING_MESSAGES) {
      covering.messages().add(message);
    }
    return covering != null;
  }

  /** Returns whether the next sync should start. */
  public boolean isDue() {
    return inFlight == null && !collecting.writes().isEmpty();
  }

  /** Starts the next sync. Call this only if it {@link #isDue}. */
  public void start() {
    Batch<W> batch = collecting;
    collecting = new Batch<>();
    inFlight = batch;
    disk.execute(() -> write(batch));
  }

  private void write(Batch<W> batch) {
    try {
      writer.write(batch.writes());
      owner.execute(() -> ended(batch));
    } catch (Throwable e) {
      failed.accept(e);
    }
  }

  private void ended(Batch<W> batch) {
    inFlight = null;
    written.accept(batch);
  }
}
