package io.raftlessons.snapshots;

import static io.raftlessons.membership.ReadLevel.LINEARIZABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.replication.Applied;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.runtime.CapturedLog;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a server on real threads whose state machine, queries or callbacks wait or leave traces.
 */
@Timeout(120)
class UserCodeTest {
  private static final Duration SOON = Duration.ofSeconds(30);
  private static final byte[] COMMAND = new byte[1];

  @TempDir Path directory;

  private final CompletableFuture<Void> begun = new CompletableFuture<>();
  private final CompletableFuture<Void> mayReturn = new CompletableFuture<>();
  private final AtomicInteger batches = new AtomicInteger();
  private volatile Runnable inApply = () -> {};
  private volatile Runnable inWriteTo = () -> {};
  private Executor callbacks;
  private Raft raft;

  private final class Machine implements StateMachine {
    @Override
    public List<byte[]> apply(List<Command> batch) {
      batches.incrementAndGet();
      inApply.run();
      return batch.stream().map(Command::data).toList();
    }

    @Override
    public Snapshot snapshot() {
      return Snapshot.ofData(out -> inWriteTo.run());
    }

    @Override
    public void restore(InputStream snapshot) {
      Thread.currentThread().interrupt();
    }
  }

  @BeforeEach
  void open() throws IOException {
    raft =
        Raft.builder(RaftConfig.defaults("a"))
            .bootstrap()
            .wrapHost(
                host -> {
                  callbacks = host.callbacks();
                  return host;
                })
            .open(directory, new Machine());
    raft.read(LINEARIZABLE, () -> 0, SOON).join();
  }

  @AfterEach
  void close() throws IOException {
    mayReturn.complete(null);
    raft.close();
  }

  private boolean hang() {
    begun.complete(null);
    mayReturn.join();
    return true;
  }

  private void hangInApply() {
    inApply = this::hang;
    raft.apply(COMMAND);
    assertThat(begun).succeedsWithin(SOON);
  }

  /** Returns when the raft loop has handed the command to the apply loop. */
  private CompletableFuture<Applied> commitOneMore() {
    long index = raft.indexes().lastLogIndex() + 1;
    CompletableFuture<Applied> call = raft.apply(COMMAND);
    await().pollInterval(Duration.ofMillis(5)).until(() -> raft.indexes().commitIndex() >= index);
    raft.verifyLeader().join();
    return call;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noBatchFollowsACallThatHasShutItsServerDown(boolean gracefully) throws IOException {
    inApply =
        () -> {
          hang();
          var unused = gracefully ? raft.shutdownGracefully() : raft.shutdown();
        };
    raft.apply(COMMAND);
    assertThat(begun).succeedsWithin(SOON);
    CompletableFuture<Applied> next = commitOneMore();
    mayReturn.complete(null);
    assertThat(next).failsWithin(SOON);
    raft.close();
    assertThat(batches).hasValue(1);
  }

  @Test
  void interruptFlagOfOneCallDoesNotReachTheNextOne() {
    hangInApply();
    inApply = () -> Thread.currentThread().interrupt();
    commitOneMore();
    var query = raft.read(() -> Thread.currentThread().isInterrupted());
    raft.verifyLeader().join();
    mayReturn.complete(null);
    assertThat(query).succeedsWithin(SOON).isEqualTo(false);
  }

  @Test
  void openLeavesTheInterruptFlagOfItsCaller() throws IOException {
    raft.snapshot().join();
    raft.close();
    raft = Raft.builder(RaftConfig.defaults("a")).open(directory, new Machine());
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void queryDoesNotRunAfterItsCallerHasGone() {
    hangInApply();
    AtomicBoolean ran = new AtomicBoolean();
    var cancelled = raft.read(() -> ran.getAndSet(true));
    var timedOut = raft.read(LINEARIZABLE, () -> ran.getAndSet(true), Duration.ofMillis(100));
    assertThat(timedOut)
        .failsWithin(SOON)
        .withThrowableThat()
        .withCauseInstanceOf(TimeoutException.class);
    cancelled.cancel(false);
    mayReturn.complete(null);
    assertThat(raft.read(ran::get)).succeedsWithin(SOON).isEqualTo(false);
  }

  @Tag("slow")
  @Tag("release")
  @ParameterizedTest
  @ValueSource(strings = {"apply", "a query"})
  void leaderNamesAHungCallOnceWithItsStackAndKeepsLeading(String call) {
    try (CapturedLog log = new CapturedLog("io.raftlessons.replication").muted()) {
      if (call.equals("apply")) {
        hangInApply();
      } else {
        raft.read(this::hang);
      }
      await().atMost(SOON).until(() -> !log.warnings().isEmpty());
      commitOneMore();

      assertThat(log.events()).hasSize(1);
      ILoggingEvent warning = log.events().get(0);
      assertThat(warning.getFormattedMessage()).contains("a call of " + call, "transfer");
      assertThat(ThrowableProxyUtil.asString(warning.getThrowableProxy()))
          .contains("UserCodeTest.hang");
      assertThat(raft.stats().get("fsm_call_time")).matches("[0-9]{4,}ms");
      assertThat(raft.state()).isEqualTo(Role.LEADER);
    }
    mayReturn.complete(null);
    await().atMost(SOON).until(() -> raft.stats().get("fsm_call_time").equals("0"));
  }

  @Test
  void viewThatWaitsForTheSnapshotLoopFailsOnlyItsSnapshot() {
    inWriteTo = () -> raft.snapshots().join();
    assertThat(raft.snapshot())
        .failsWithin(SOON)
        .withThrowableThat()
        .withMessageContaining("waits for a future of its own server");
    assertThat(raft.snapshots()).succeedsWithin(SOON);
  }

  @Tag("slow")
  @Test
  void onlyTheWaitsThatWouldBlockTheLastCallbackThreadFail() {
    hangInApply();
    // The waits end only after the hung call, so all of them are open at the same time.
    CompletableFuture<Applied> awaited = commitOneMore();
    List<CompletableFuture<Applied>> waits = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      waits.add(CompletableFuture.supplyAsync(awaited::join, callbacks));
    }
    assertThat(waits.get(299))
        .failsWithin(SOON)
        .withThrowableThat()
        .withMessageContainingAll("thenCompose", "may take effect");
    mayReturn.complete(null);
    await().atMost(SOON).until(() -> waits.stream().allMatch(CompletableFuture::isDone));
    assertThat(waits.subList(0, 255)).noneMatch(CompletableFuture::isCompletedExceptionally);
  }

  /** Lets 300 callbacks wait for a future, and returns when the last thread has got one. */
  private static List<CompletableFuture<Applied>> blockAllThreads(
      Executor callbacks, CompletableFuture<Applied> awaited) {
    List<Thread> threads = new CopyOnWriteArrayList<>();
    List<CompletableFuture<Applied>> waits = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      waits.add(
          CompletableFuture.supplyAsync(
              () -> {
                threads.add(Thread.currentThread());
                return awaited.join();
              },
              callbacks));
    }
    await()
        .atMost(SOON)
        .until(() -> threads.size() >= 256 && threads.get(255).getState() != Thread.State.RUNNABLE);
    return waits;
  }

  private Raft openOtherGroup(AtomicReference<Executor> itsCallbacks) throws IOException {
    Raft other =
        Raft.builder(RaftConfig.defaults("b"))
            .bootstrap()
            .wrapHost(
                host -> {
                  itsCallbacks.set(host.callbacks());
                  return host;
                })
            .open(directory.resolve("other"), new Machine());
    other.read(LINEARIZABLE, () -> 0, SOON).join();
    return other;
  }

  @Tag("slow")
  @Test
  void allCallbacksOfAnotherGroupMayWaitForThisServer() throws IOException {
    AtomicReference<Executor> itsCallbacks = new AtomicReference<>();
    try (Raft other = openOtherGroup(itsCallbacks)) {
      hangInApply();
      var waits = blockAllThreads(itsCallbacks.get(), commitOneMore().thenApply(same -> same));
      mayReturn.complete(null);
      assertThat(waits).allSatisfy(wait -> assertThat(wait).succeedsWithin(SOON));
      assertThat(other.apply(COMMAND)).succeedsWithin(SOON);
    }
  }

  @Tag("slow")
  @Test
  void twoGroupsThatWaitForEachOtherKeepOneThread() throws IOException {
    AtomicReference<Executor> itsCallbacks = new AtomicReference<>();
    try (Raft other = openOtherGroup(itsCallbacks)) {
      hangInApply();
      var theirs = blockAllThreads(itsCallbacks.get(), commitOneMore());
      var ours = blockAllThreads(callbacks, other.apply(COMMAND));
      mayReturn.complete(null);
      assertThat(theirs).allSatisfy(wait -> assertThat(wait).succeedsWithin(SOON));
      assertThat(ours.get(0)).succeedsWithin(SOON);
      assertThat(ours.get(255)).isCompletedExceptionally();
    }
  }

  @Tag("slow")
  @Test
  void lastThreadMayNotWaitForAFutureThatAnotherGroupComposesWithOurs() throws IOException {
    try (Raft other = openOtherGroup(new AtomicReference<>())) {
      hangInApply();
      var composed = other.apply(COMMAND).thenCompose(first -> raft.apply(COMMAND));
      var waits = blockAllThreads(callbacks, composed);
      mayReturn.complete(null);
      assertThat(waits.get(0)).succeedsWithin(SOON);
      assertThat(waits.get(255)).isCompletedExceptionally();
    }
  }
}
