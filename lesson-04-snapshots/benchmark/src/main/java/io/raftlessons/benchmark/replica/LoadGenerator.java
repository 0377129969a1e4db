package io.raftlessons.benchmark.replica;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Keeps a fixed number of commands in flight. One thread submits them, one at a time. */
final class LoadGenerator {
  /** Time that the last commands get to complete after the end of a load, in seconds. */
  private static final int DRAIN_SECONDS = 20;

  /** Upper bound of a recorded latency. The options allow no load that lasts as long. */
  private static final long MAX_LATENCY_NANOS = HOURS.toNanos(2);

  private static final int LATENCY_DIGITS = 3;

  private LoadGenerator() {}

  /** Runs a load on the calling thread until its time is over or a command fails. */
  static LoadResult run(Engine engine, Load load) throws InterruptedException {
    // Random bytes, because a store could compress others.
    byte[] template = new byte[load.payload()];
    ThreadLocalRandom.current().nextBytes(template);
    Semaphore slots = new Semaphore(load.inFlight());
    // The histogram has a fixed size, so recording takes neither a lock nor memory.
    Histogram latencies = new AtomicHistogram(MAX_LATENCY_NANOS, LATENCY_DIGITS);
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    long now = System.nanoTime();
    long start = now + (long) (load.warmUpSeconds() * 1e9);
    long end = start + (long) (load.seconds() * 1e9);

    long submitted = 0;
    while (failure.get() == null && end - now > 0 && slots.tryAcquire(end - now, NANOSECONDS)) {
      byte[] command = template.clone();
      ByteBuffer.wrap(command).putLong(submitted++);
      now = System.nanoTime();
      long submittedAt = now;
      BiConsumer<@Nullable Object, @Nullable Throwable> onCompletion =
          (result, error) -> {
            long completedAt = System.nanoTime();
            if (error != null) {
              failure.compareAndSet(null, error);
            } else if (completedAt - start >= 0 && end - completedAt > 0) {
              latencies.recordValue(completedAt - submittedAt);
            }
            slots.release();
          };
      var unused = engine.submit(command).whenComplete(onCompletion);
    }

    String problem = "";
    if (!slots.tryAcquire(load.inFlight(), DRAIN_SECONDS, SECONDS)) {
      problem = "a command had no result after " + DRAIN_SECONDS + " s";
    }
    if (failure.get() != null) {
      problem = "a command failed: " + failure.get();
    }
    return new LoadResult(submitted, latencies.getTotalCount(), Latency.of(latencies), problem);
  }
}
