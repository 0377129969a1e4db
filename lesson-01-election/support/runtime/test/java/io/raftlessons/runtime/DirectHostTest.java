package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** Tests the loops and the callbacks of {@link RealHost#direct}. */
@Timeout(60)
@SuppressWarnings("deprecation") // The direct mode must keep working.
class DirectHostTest {
  private static final Duration SOON = Duration.ofSeconds(20);

  private final GrpcTransport transport = new GrpcTransport(GrpcOptions.builder("a", 1).build());
  private final RealHost host = RealHost.direct("a", transport);
  private final EventLoop raft = host.loop("raft");
  private final EventLoop apply = host.loop("apply");
  private final List<String> ran = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Boolean> release = new CompletableFuture<>();

  @AfterEach
  void close() {
    release.complete(true);
    host.close();
    transport.close();
  }

  @Test
  void callbackThatRunsAtTheCloseMayWaitForAThreadThatPostsAnother() {
    ThreadEventLoop loop = new ThreadEventLoop("closing");
    DirectCallbacks callbacks = new DirectCallbacks(loop, Runnable::run);
    Runnable other = () -> callbacks.execute(() -> ran.add("second"));
    loop.execute(
        () -> {
          callbacks.execute(
              () -> {
                CompletableFuture.runAsync(other, task -> new Thread(task).start()).join();
                ran.add("first");
              });
          loop.close();
        });
    await().atMost(SOON).untilAsserted(() -> assertThat(ran).containsExactly("first", "second"));
  }

  @Test
  void applyLoopAndCallbacksUseTheThreadOfTheTransport() {
    NetworkLoop network = transport.loop("other").orElseThrow();
    assertThat(CompletableFuture.supplyAsync(network::inLoop, apply::execute).join()).isTrue();
    assertThat(CompletableFuture.supplyAsync(network::inLoop, host.callbacks()).join()).isTrue();
    network.close();
  }

  @Test
  void callbacksRunInOrderAfterTheTaskThatPostedThemEvenIfOneThrows() {
    raft.execute(
        () -> {
          host.callbacks().execute(() -> ran.add("first"));
          host.callbacks().execute(DirectHostTest::bug);
          host.callbacks().execute(() -> ran.add("third"));
          ran.add("task");
        });
    await().atMost(SOON).until(() -> ran.size() == 3);
    assertThat(ran).containsExactly("task", "first", "third");
  }

  @Test
  void timerRunsBetweenCallbacksOfABatchThatExceedsTheLimit() {
    host.limitCallbacks(0);
    Runnable first =
        () -> {
          ran.add("first");
          raft.schedule(0, () -> ran.add("timer"));
          host.callbacks().execute(() -> ran.add("later"));
        };
    host.callbacks()
        .execute(new CallbackBatch(List.of(first, DirectHostTest::bug, () -> ran.add("third"))));
    await().atMost(SOON).until(() -> ran.size() == 4);
    assertThat(ran).containsExactly("first", "timer", "third", "later");
  }

  @Test
  void callbacksThatWaitAtTheCloseStillRun() {
    raft.execute(
        () -> {
          host.callbacks().execute(() -> ran.add("before"));
          host.close();
          host.callbacks().execute(() -> ran.add("after"));
        });
    await().atMost(SOON).until(() -> ran.size() == 2);
    assertThat(ran).containsExactly("before", "after");
  }

  @Test
  void blockingTaskDelaysOnlyTheLaterTasksOfTheApplyLoop() {
    apply.executeBlocking(() -> ran.add("blocking " + release.join() + " " + apply.inLoop()));
    apply.execute(DirectHostTest::bug);
    apply.execute(() -> ran.add("later"));
    EventLoop.Timer due = apply.schedule(0, () -> ran.add("cancelled"));
    raft.schedule(
        1_000_000,
        () -> {
          due.cancel();
          apply.execute(() -> ran.add("last"));
          ran.add("raft");
          release.complete(true);
        });
    await().atMost(SOON).until(() -> ran.contains("last"));
    assertThat(ran).containsExactly("raft", "blocking true true", "later", "last");
  }

  @Test
  void taskThatHoldsTheRaftLoopIsLoggedOnceWithItsStack() {
    List<ILoggingEvent> lines = new CopyOnWriteArrayList<>();
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent line) {
            lines.add(line);
          }
        };
    appender.start();
    Logger logger = (Logger) LoggerFactory.getLogger(WatchedLoop.class);
    logger.addAppender(appender);
    try {
      host.callbacks().execute(this::slowCallback);
      await().atMost(SOON).until(() -> !lines.isEmpty());
      await().during(Duration.ofMillis(300)).until(() -> lines.size() == 1);
    } finally {
      logger.detachAppender(appender);
    }
    assertThat(lines.get(0).getFormattedMessage()).contains("more than 200 ms", "direct mode");
    assertThat(lines.get(0).getThrowableProxy().getStackTraceElementProxyArray())
        .anyMatch(frame -> frame.getStackTraceElement().getMethodName().equals("slowCallback"));
  }

  private void slowCallback() {
    release.join();
  }

  private static void bug() {
    throw new IllegalStateException("thrown by the test");
  }
}
