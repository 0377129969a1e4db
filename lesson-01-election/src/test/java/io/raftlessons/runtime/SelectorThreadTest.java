package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.Pipe;
import java.nio.channels.SelectionKey;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SelectorThreadTest {
  private static final Duration SOON = Duration.ofSeconds(20);

  private final CompletableFuture<Throwable> died = new CompletableFuture<>();
  private final SelectorThread thread = new SelectorThread("selector-under-test", died::complete);

  @Test
  void unexpectedEndOfTheThreadIsReported() {
    thread.shutDown(20);
    assertThat(died).succeedsWithin(SOON).asString().contains("selector-under-test has ended");
    assertThat(thread.post(() -> {})).isFalse();
  }

  @Test
  void releaseRunsThePostedTasksAndIsNotReported() {
    List<Integer> ran = new CopyOnWriteArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      int number = i;
      thread.post(() -> ran.add(number));
    }
    thread.release(20);
    assertThat(ran).hasSize(1_000).isSorted();
    assertThat(died).isNotDone();
  }

  @Test
  void endlessTasksDoNotStarveAChannel() throws Exception {
    Pipe pipe = Pipe.open();
    CompletableFuture<Boolean> writable = new CompletableFuture<>();
    CompletableFuture<SelectionKey> key = new CompletableFuture<>();
    pipe.sink().configureBlocking(false);
    thread.post(
        new Runnable() {
          @Override
          public void run() {
            thread.post(this);
          }
        });
    thread.post(
        () -> {
          try {
            key.complete(
                thread.register(pipe.sink(), SelectionKey.OP_WRITE, () -> writable.complete(true)));
          } catch (IOException e) {
            key.completeExceptionally(e);
          }
        });
    assertThat(key).succeedsWithin(SOON);
    assertThat(writable).succeedsWithin(SOON);
    thread.release(20);
    assertThat(pipe.sink().isOpen()).isFalse();
    pipe.source().close();
  }
}
