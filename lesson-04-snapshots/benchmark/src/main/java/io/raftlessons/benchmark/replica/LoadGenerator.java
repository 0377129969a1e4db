package io.raftlessons.benchmark.replica;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Keeps a fixed number of commands in flight. One thread submits them, one at a time. */
final class LoadGenerator {
  /** Time that the last commands get to complete after the end of a load, in seconds. */
  private static final int DRAIN_SECONDS = 20;

  private LoadGenerator() {}

  /** Runs a load on the calling thread until its time is over or a command fails. */
  static LoadResult run(Engine engine, Load load) throws InterruptedException {
    // Random bytes, because a store could compress others.
    byte[] template = new byte[load.payload()];
    ThreadLocalRandom.current().nextBytes(template);
    Semaphore slots = new Semaphore(load.inFlight());
    LongAdder measured = new LongAdder();
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    long start = System.nanoTime() + (long) (load.warmUpSeconds() * 1e9);
    long end = start + (long) (load.seconds() * 1e9);
    BiConsumer<@Nullable Object, @Nullable Throwable> onCompletion =
        (result, error) -> {
          long now = System.nanoTime();
          if (error != null) {
            failure.compareAndSet(null, error);
          } else if (now - start >= 0 && end - now > 0) {
            measured.increment();
          }
          slots.release();
        };

    long submitted = 0;
    while (failure.get() == null) {
      long remaining = end - System.nanoTime();
      if (remaining <= 0 || !slots.tryAcquire(remaining, NANOSECONDS)) {
        break;
      }
      byte[] command = template.clone();
      ByteBuffer.wrap(command).putLong(submitted++);
      var unused = engine.submit(command).whenComplete(onCompletion);
    }

    String problem = "";
    if (!slots.tryAcquire(load.inFlight(), DRAIN_SECONDS, SECONDS)) {
      problem = "a command had no result after " + DRAIN_SECONDS + " s";
    }
    if (failure.get() != null) {
      problem = "a command failed: " + failure.get();
    }
    return new LoadResult(submitted, measured.sum(), problem);
  }
}
