package io.raftlessons.runtime;

import static io.raftlessons.runtime.Latches.awaitUninterrupted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CallbackThreadsTest {
  private static final Duration SOON = Duration.ofSeconds(20);

  private final CallbackThreads callbacks = new CallbackThreads("callbacks-under-test");
  private final List<String> ran = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() throws InterruptedException {
    assertThat(callbacks.close(10, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void callbackCanWaitForALaterOne() {
    CompletableFuture<String> future = new CompletableFuture<>();
    callbacks.execute(() -> ran.add("got " + future.join()));
    callbacks.execute(() -> future.complete("an answer"));
    await().atMost(SOON).until(() -> !ran.isEmpty());
    assertThat(ran).containsExactly("got an answer");
  }

  /** A thread pool cannot detect that a thread waits for a latch, unlike a wait for a future. */
  @Test
  void callbackCanWaitForALaterOneOfItsBatch() {
    CountDownLatch latch = new CountDownLatch(2);
    callbacks.execute(
        new CallbackBatch(
            List.of(
                () -> {
                  awaitUninterrupted(latch);
                  ran.add("first");
                },
                latch::countDown,
                latch::countDown)));
    await().atMost(SOON).until(() -> !ran.isEmpty());
  }

  @Test
  void manyCallbacksCanWaitAtTheSameTime() {
    int many = 50;
    CountDownLatch latch = new CountDownLatch(1);
    for (int i = 0; i < many; i++) {
      callbacks.execute(
          () -> {
            awaitUninterrupted(latch);
            ran.add("done");
          });
    }
    callbacks.execute(latch::countDown);
    await().atMost(SOON).until(() -> ran.size() == many);
  }

  @Test
  void callbacksThatDoNotBlockRunInOrder() {
    List<String> expected = IntStream.range(0, 2000).mapToObj(Integer::toString).toList();
    for (String number : expected) {
      callbacks.execute(() -> ran.add(number));
    }
    await().atMost(SOON).until(() -> ran.size() == expected.size());
    assertThat(ran).isEqualTo(expected);
  }

  @Test
  void interruptFlagOfACallbackDoesNotReachTheNextOne() {
    Runnable interrupts =
        () -> {
          ran.add("interrupted: " + Thread.currentThread().isInterrupted());
          Thread.currentThread().interrupt();
        };
    callbacks.execute(new CallbackBatch(List.of(interrupts, interrupts)));
    await().atMost(SOON).until(() -> ran.size() == 2);
    assertThat(ran).containsOnly("interrupted: false");
  }

  @Test
  void callbackThatThrowsDoesNotStopItsBatch() {
    callbacks.execute(
        new CallbackBatch(
            List.of(
                () -> {
                  throw new OutOfMemoryError("injected");
                },
                () -> ran.add("second"),
                () -> ran.add("third"))));
    await().atMost(SOON).until(() -> ran.size() == 2);
    assertThat(ran).containsExactly("second", "third");
  }

  /**
   * An observer must not see two events at the same time, however many threads the executor has.
   */
  @Test
  void blockedTaskDelaysOnlyTheTasksOfItsSerialExecutor() {
    SerialExecutor serial = new SerialExecutor(callbacks);
    CountDownLatch latch = new CountDownLatch(1);
    serial.execute(
        () -> {
          awaitUninterrupted(latch);
          ran.add("first");
        });
    serial.execute(
        () -> {
          ran.add("second");
          throw new IllegalStateException("a bug in the user's callback");
        });
    serial.execute(() -> ran.add("third"));
    callbacks.execute(() -> ran.add("of another executor"));
    await().atMost(SOON).until(() -> !ran.isEmpty());
    assertThat(ran).containsExactly("of another executor");
    latch.countDown();
    await().atMost(SOON).until(() -> ran.size() == 4);
    assertThat(ran).containsExactly("of another executor", "first", "second", "third");
  }
}
