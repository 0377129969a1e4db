package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Rule;
import io.raftlessons.membership.Configurations;
import io.raftlessons.replication.ReleasableSnapshot;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.runtime.InmemTransport;
import io.raftlessons.runtime.RealHost;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stops servers while a call of their state machine runs. */
class CloseTest {
  private static final byte[] STATE = {'x'};
  private static final RaftConfig CONFIG = RaftConfig.defaults("s1");

  @TempDir Path directory;

  private final CompletableFuture<Void> begun = new CompletableFuture<>();
  private final CompletableFuture<Void> mayReturn = new CompletableFuture<>();

  /** The name of the call that waits for {@link #mayReturn}; "" for none. */
  private volatile String held = "";

  /** The action with which the held call begins. */
  private volatile Runnable inHeldCall = () -> {};

  /** Whether the machine has read a snapshot to its end, as far as it can tell. */
  private final AtomicBoolean restored = new AtomicBoolean();

  /** Uses a PrintWriter and a Scanner, because both ignore an IOException of their stream. */
  private class Machine implements StateMachine, ReleasableSnapshot {
    @Override
    public List<byte[]> apply(List<Command> batch) {
      enter("apply");
      return batch.stream().map(Command::data).toList();
    }

    @Override
    public Snapshot snapshot() {
      enter("snapshot");
      return this;
    }

    @Override
    public void writeTo(OutputStream out) {
      enter("writeTo");
      new PrintWriter(out, false, StandardCharsets.UTF_8).append('x').close();
    }

    @Override
    public void release() {
      enter("release");
    }

    @Override
    public void restore(InputStream snapshot) {
      enter("restore");
      new Scanner(snapshot, StandardCharsets.UTF_8).forEachRemaining(word -> {});
      restored.set(true);
    }
  }

  private boolean enter(String call) {
    if (call.equals(held)) {
      inHeldCall.run();
      begun.complete(null);
      mayReturn.join();
    }
    return true;
  }

  @AfterEach
  void letTheMachineReturn() {
    mayReturn.complete(null);
  }

  private Raft open(StateMachine machine) throws IOException {
    return Raft.builder(CONFIG).bootstrap().open(directory, machine);
  }

  /** Returns as soon as the server is in this call of its machine. */
  private void hold(Raft raft, String call) {
    await().pollInterval(Duration.ofMillis(5)).until(() -> raft.leader().isPresent());
    raft.apply(STATE, Duration.ZERO).join();
    var meta = call.equals("restore") ? raft.snapshot().join() : null;
    held = call;
    switch (call) {
      case "apply" -> raft.apply(STATE, Duration.ZERO);
      case "query" -> raft.read(() -> enter("query"));
      case "restore" -> raft.restore(meta, new ByteArrayInputStream(STATE), Duration.ZERO);
      default -> raft.snapshot();
    }
    assertThat(begun).succeedsWithin(Duration.ofSeconds(20));
  }

  /** Shuts the server down, and returns when its streams fail. */
  private static CompletableFuture<Void> shutDown(Raft raft) {
    CompletableFuture<Void> shutdown = raft.shutdown();
    assertThat(raft.barrier(Duration.ZERO)).failsWithin(Duration.ofSeconds(20));
    return shutdown;
  }

  @Rule("UN-74")
  @Bugs("S09-close")
  @ParameterizedTest
  @ValueSource(strings = {"apply", "query", "snapshot", "writeTo", "release", "restore"})
  void shutdownEndsOnlyAfterTheRunningCallOfTheMachine(String call) throws IOException {
    ManualCluster.Stores stores = new ManualCluster.Stores();
    Raft.bootstrapCluster(
        stores.stable, stores.log, stores.snapshots, Configurations.ofVoters(List.of("s1")));
    try (RealHost host = new RealHost("s1", new InmemTransport("s1"))) {
      var setup = Raft.Setup.reference(CONFIG, SnapshotConfig.defaults());
      Raft raft =
          Raft.create(setup, new Machine(), stores.log, stores.stable, stores.snapshots, host);
      hold(raft, call);
      CompletableFuture<Void> shutdown = shutDown(raft);
      // A shutdown that waits only for the log has ended after these two tasks.
      CompletableFuture.runAsync(() -> {}, host.loop("io")::execute).join();
      CompletableFuture.runAsync(() -> {}, host.callbacks()).join();
      boolean endedEarly = shutdown.isDone();
      mayReturn.complete(null);
      assertThat(endedEarly).isFalse();
      assertThat(shutdown).succeedsWithin(Duration.ofSeconds(20));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"apply", "query", "snapshot", "writeTo", "release", "restore"})
  void machineMayCloseItsServerAndTheShutdownEndsAfterItsCall(String call) throws IOException {
    Raft raft = open(new Machine());
    AtomicReference<CompletableFuture<Void>> shutdown = new AtomicReference<>();
    inHeldCall =
        () -> {
          assertThatCode(raft::close).doesNotThrowAnyException();
          raft.shutdownGracefully().join();
          shutdown.set(raft.shutdown());
          assertThat(shutdown.get()).succeedsWithin(Duration.ofSeconds(20));
        };
    hold(raft, call);
    assertThat(shutdown.get()).isNotDone();
    held = "";
    mayReturn.complete(null);
    assertThat(shutdown.get()).succeedsWithin(Duration.ofSeconds(20));
    assertThat(raft.failure()).isEmpty();
    open(new Machine()).close();
  }

  @Test
  void shutdownFailsTheStreamOfARestoreAndTheNextServerRestoresAgain() throws IOException {
    try (Raft raft = open(new Machine())) {
      hold(raft, "restore");
      var shutdown = shutDown(raft);
      mayReturn.complete(null);
      shutdown.join();
      assertThat(restored).isFalse();
      assertThat(raft.failure()).isEmpty();
    }
    open(new Machine()).close();
    assertThat(restored).isTrue();
  }

  @Test
  void shutdownFailsTheStreamOfAViewAndPublishesNoSnapshot() throws IOException {
    try (Raft raft = open(new Machine())) {
      hold(raft, "writeTo");
      var shutdown = shutDown(raft);
      mayReturn.complete(null);
      shutdown.join();
      assertThat(raft.stats()).containsEntry("snapshot_take_failures", "none");
    }
    open(new Machine()).close();
    assertThat(restored).isFalse();
  }

  @Test
  void closeFailsAndKeepsTheLockUntilTheMachineReturns() throws IOException {
    RaftBuilder builder =
        Raft.builder(CONFIG)
            .bootstrap()
            .wrapHost(host -> new ShortTimerHost(host, Duration.ofSeconds(30)));
    try (Raft raft = builder.open(directory, new Machine())) {
      hold(raft, "restore");
      assertThatThrownBy(raft::close)
          .isInstanceOf(IOException.class)
          .hasMessageContainingAll("s1", "restore", "after 30 s", "stay open");
      held = "";
      assertThatThrownBy(() -> open(new Machine())).hasMessageContaining("in use");
      mayReturn.complete(null);
      await().ignoreExceptions().untilAsserted(() -> open(new Machine()).close());
    }
  }
}
