package io.raftlessons.cluster.ingress;

import java.time.Duration;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToIntFunction;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Components;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.thread.Scheduler;
import org.eclipse.jetty.util.thread.SerializedExecutor;
import org.jspecify.annotations.Nullable;

/**
 * Reads the bodies of requests. A client that sends slowly occupies a connection and some memory,
 * but no thread.
 *
 * <p>The memory is limited: a body of more than {@value #SMALL_BYTES} bytes needs a block for each
 * started {@value #SMALL_BYTES} bytes until the cluster has stored it. While the body arrives, it
 * has blocks for at least 1 MiB. Further large bodies wait; small ones never wait. While others
 * wait, a client loses its blocks if it sends less than {@value #SLOW_BYTES} bytes in {@value
 * #WATCH_SECONDS} seconds.
 *
 * <p>Receivers get large bodies one at a time, because parsing a body takes several times its size,
 * and the blocks do not count that memory. Thread-safe.
 */
final class BodyReader {
  /** The longest body for a built-in service, and of a request that does not declare its length. */
  static final int MAX_BYTES = 1 << 20;

  private static final byte[] NO_BYTES = {};
  private static final int SMALL_BYTES = 16 << 10;
  private static final int SLOW_BYTES = 64 << 10;

  /** Time in which a client must send {@link #SLOW_BYTES} while others wait for a block. */
  private static final int WATCH_SECONDS = 2;

  /** Gets the body of a request, or the reason why it could not be read. */
  interface Receiver {
    /**
     * @param stored must be called when the body is no longer in the memory of this object's user.
     *     Until then, the body keeps its blocks
     */
    void accept(byte[] body, @Nullable HttpError failure, Runnable stored);
  }

  private final int longest;
  private final Duration maxTime;
  private final BodyBlocks allBlocks;
  private final ToIntFunction<Request> queueOf;
  private final Executor oneAtATime;

  /**
   * @param longest the longest body that a request may declare, in bytes
   * @param budget the bytes of all blocks without the reserve; at least twice the longest body
   * @param reserve the bytes of the reserve of {@link BodyBlocks}
   * @param maxTime time in which the rest of a body, or {@value #SLOW_BYTES} more bytes, must
   *     arrive. For a large body that had to wait, the time starts again when it gets its block
   * @param queueOf returns the queue of a large body in {@link BodyBlocks}
   * @param threads runs the receivers of large bodies
   */
  BodyReader(
      int longest,
      long budget,
      long reserve,
      Duration maxTime,
      ToIntFunction<Request> queueOf,
      Executor threads) {
    this.longest = longest;
    this.maxTime = maxTime;
    this.queueOf = queueOf;
    // SerializedExecutor keeps finished tasks until it is idle, so its tasks must not hold bodies.
    Executor serialized = new SerializedExecutor(threads);
    Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    oneAtATime =
        task -> {
          waiting.add(task);
          serialized.execute(() -> waiting.remove().run());
        };
    allBlocks = new BodyBlocks(blocks(budget), blocks(reserve));
  }

  private static int blocks(long bytes) {
    return (int) ((bytes + SMALL_BYTES - 1) / SMALL_BYTES);
  }

  /**
   * Reads the body of a request.
   *
   * @param receiver is called once: on this thread if a small body has already arrived, or later
   */
  void read(Request request, Receiver receiver) {
    Reading reading = new Reading(request, receiver);
    if (request.getLength() > 2L * reading.maxBytes) {
      reading.fail(tooLarge(request.getLength(), reading.maxBytes));
    } else {
      reading.read();
    }
  }

  static HttpError tooLarge(long bytes, int maxBytes) {
    return new HttpError(
            413,
            HttpError.INGRESS,
            "the body is larger than " + maxBytes + " bytes: it has at least " + bytes)
        .with("Connection", "close");
  }

  /**
   * Reads one body. Only one thread at a time reads, but the timer may end the reading at any
   * moment.
   */
  private final class Reading {
    private final Request request;
    private final int maxBytes;

    /** Number of blocks that the body needs if it is large. */
    private final int blocks;

    private final Receiver receiver;

    /** The scheduler and the threads, which the request no longer has after its answer. */
    private final Components components;

    private final AtomicBoolean ended = new AtomicBoolean();

    /** Begins with the received bytes, unless the body is too large or the reading has ended. */
    private byte[] body = NO_BYTES;

    /** Number of bytes received, including those that were discarded. */
    private final AtomicLong received = new AtomicLong();

    private final AtomicInteger heldBlocks = new AtomicInteger();

    /** The queue of a large body. Set before the body takes blocks. */
    private volatile int queue;

    /** Ends the reading when the time is over. Null while no timer is running. */
    private volatile Scheduler.@Nullable Task timer;

    Reading(Request request, Receiver receiver) {
      this.request = request;
      maxBytes = request.getLength() < 0 ? MAX_BYTES : longest;
      blocks = blocks(Math.max(MAX_BYTES, Math.min(request.getLength(), maxBytes)));
      this.receiver = receiver;
      this.components = request.getComponents();
    }

    /** Reads the bytes that have arrived. Continues when there are more of them, or a block. */
    void read() {
      while (!ended.get()) {
        if (received.get() > SMALL_BYTES && heldBlocks.get() == 0) {
          stopTimer(); // A client that waits for a block is not to blame for the delay.
          queue = queueOf.applyAsInt(request);
          if (!allBlocks.take(queue, blocks, this::readWithBlock)) {
            return;
          }
          blockTaken();
        }
        Content.Chunk chunk = request.read();
        if (chunk == null) {
          if (timer == null) {
            startTimer();
          }
          request.demand(this::read);
          return;
        }
        if (Content.Chunk.isFailure(chunk)) {
          fail(
              chunk.getFailure() instanceof TimeoutException
                  ? tooSlow()
                  : HttpError.badRequest("the body ended early"));
          return;
        }
        store(chunk);
      }
    }

    private void store(Content.Chunk chunk) {
      long total = received.addAndGet(chunk.remaining());
      byte[] bytes = body; // The timer may end the reading and replace the field at any moment.
      if (total <= maxBytes) {
        bytes = withRoom(bytes, (int) total);
        chunk.getByteBuffer().get(bytes, (int) total - chunk.remaining(), chunk.remaining());
        body = bytes;
      }
      boolean last = chunk.isLast();
      chunk.release();
      // Read and discard up to twice the limit. Closing a connection with unread bytes resets it,
      // and the client would never see the error message.
      if (total > 2L * maxBytes || (last && total > maxBytes)) {
        fail(tooLarge(total, maxBytes));
      } else if (last) {
        end(bytes.length == total ? bytes : Arrays.copyOf(bytes, (int) total), null);
      }
    }

    /**
     * Returns the array, or a copy with at least this length. A body that has its blocks gets its
     * declared length at once, because growing would need more memory than the blocks cover.
     */
    private byte[] withRoom(byte[] bytes, int length) {
      if (length <= bytes.length) {
        return bytes;
      }
      long wanted =
          heldBlocks.get() > 0 && request.getLength() > 0 ? request.getLength() : 2L * bytes.length;
      return Arrays.copyOf(bytes, (int) Math.max(length, Math.min(wanted, maxBytes)));
    }

    /** Continues with a block that another body has released. */
    private void readWithBlock() {
      blockTaken();
      read();
    }

    private void blockTaken() {
      heldBlocks.set(blocks);
      watchBlock();
      if (ended.get()) {
        keepBlocks(0); // The timer has ended the reading in the meantime.
      }
    }

    private void watchBlock() {
      long before = received.get();
      schedule(
          () -> {
            if (allBlocks.hasWaitingBodies() && received.get() - before < SLOW_BYTES) {
              onTimeout();
            } else if (!ended.get()) {
              watchBlock();
            }
          },
          Duration.ofSeconds(WATCH_SECONDS));
    }

    /** Releases all blocks beyond this number. */
    private void keepBlocks(int kept) {
      int released = heldBlocks.getAndAccumulate(kept, Math::min) - kept;
      if (released > 0) {
        allBlocks.release(queue, released).forEach(components.getExecutor()::execute);
      }
    }

    private Scheduler.Task schedule(Runnable task, Duration delay) {
      return components.getScheduler().schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void startTimer() {
      long before = received.get();
      timer =
          schedule(
              () -> {
                if (received.get() - before < SLOW_BYTES) {
                  onTimeout();
                } else if (!ended.get()) {
                  startTimer();
                }
              },
              maxTime);
    }

    private void stopTimer() {
      Scheduler.Task running = timer;
      if (running != null) {
        running.cancel();
        timer = null;
      }
    }

    private void onTimeout() {
      components.getExecutor().execute(() -> fail(tooSlow()));
    }

    void fail(HttpError why) {
      end(NO_BYTES, why);
    }

    /** Ends the reading, unless it has already ended. */
    private void end(byte[] bytes, @Nullable HttpError failure) {
      if (ended.compareAndSet(false, true)) {
        stopTimer();
        body = NO_BYTES; // Free the buffer, because the call may take long.
        keepBlocks(blocks(bytes.length));
        Executor executor = bytes.length > SMALL_BYTES ? oneAtATime : Runnable::run;
        executor.execute(() -> receiver.accept(bytes, failure, () -> keepBlocks(0)));
      }
    }

    private static HttpError tooSlow() {
      return new HttpError(408, HttpError.INGRESS, "the body arrived too slowly")
          .with("Connection", "close");
    }
  }
}
