package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.membership.Configurations;
import io.raftlessons.replication.Applied;
import io.raftlessons.replication.InmemStore;
import io.raftlessons.replication.RaftException;
import io.raftlessons.replication.ReplicationConfig;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.runtime.InmemTransport;
import io.raftlessons.runtime.RealHost;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a server whose state machine and callbacks run on the raft loop. */
@Timeout(60)
@SuppressWarnings("deprecation") // The direct mode must keep working.
class DirectModeTest {
  private static final Duration SOON = Duration.ofSeconds(20);
  private static final byte[] COMMAND = new byte[0];

  /** Counts commands. A restore lasts until the test ends it. */
  private final class Count implements StateMachine {
    int count;

    @Override
    public List<byte[]> apply(List<Command> batch) {
      threads.add(Thread.currentThread().getName());
      count += batch.size();
      return Collections.nCopies(batch.size(), COMMAND);
    }

    @Override
    public Snapshot snapshot() {
      int now = count;
      return out -> out.write(now);
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      restoreBegan.complete(true);
      restoreMayEnd.join();
      count = snapshot.read();
    }
  }

  private final Set<String> threads = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Boolean> restoreBegan = new CompletableFuture<>();
  private final CompletableFuture<Boolean> restoreMayEnd = new CompletableFuture<>();
  private final Count machine = new Count();
  private final RealHost host = RealHost.direct("direct", new InmemTransport("s1"));
  private Raft raft;

  @BeforeEach
  void start() throws IOException {
    InmemStore store = new InmemStore();
    raft =
        Raft.create(
            Raft.Setup.reference(RaftConfig.defaults("s1"), SnapshotConfig.defaults()),
            machine,
            store,
            store,
            new InmemSnapshotStore(System::currentTimeMillis, 2),
            host);
    raft.observe(now -> threads.add(Thread.currentThread().getName()));
    raft.bootstrapCluster(Configurations.ofVoters(List.of("s1"))).join();
    await().atMost(SOON).until(() -> raft.state() == Role.LEADER);
  }

  @AfterEach
  void close() {
    restoreMayEnd.complete(true);
    host.close();
  }

  /** Runs code as a callback. No future of the server completes before that code returns. */
  private <T> T inCallback(Supplier<T> code) {
    return CompletableFuture.supplyAsync(code, host.callbacks()).join();
  }

  @Test
  void machineQueriesCallbacksAndObserversRunOnTheRaftLoop() {
    Runnable note = () -> threads.add(Thread.currentThread().getName());
    inCallback(() -> raft.apply(COMMAND).thenRun(note)).join();
    assertThat(raft.read(() -> Thread.currentThread().getName()).join()).isEqualTo("direct-raft");
    assertThat(threads).containsExactly("direct-raft");
  }

  @Test
  void callbacksRunInTheOrderOfTheLog() {
    List<Long> indexes = new CopyOnWriteArrayList<>();
    inCallback(
        () -> {
          for (int i = 0; i < 3000; i++) {
            var unused = raft.apply(COMMAND, SOON).thenAccept(done -> indexes.add(done.index()));
          }
          return true;
        });
    await().atMost(SOON).until(() -> indexes.size() == 3000);
    assertThat(indexes).isSorted();
  }

  @Test
  void callbackThatRepeatsARefusedCallNeitherRecursesNorStallsTheServer() {
    byte[] tooLarge = new byte[ReplicationConfig.defaults().maxEntryBytes() + 1];
    CompletableFuture<Boolean> served = new CompletableFuture<>();
    Set<Integer> depths = ConcurrentHashMap.newKeySet();
    host.callbacks().execute(() -> repeat(tooLarge, served, depths));
    for (int i = 0; i < 5; i++) {
      assertThat(raft.apply(COMMAND)).succeedsWithin(SOON);
    }
    served.complete(true);
    assertThat(depths).hasSize(1);
  }

  private void repeat(byte[] command, CompletableFuture<Boolean> until, Set<Integer> depths) {
    if (!until.isDone()) {
      var unused =
          raft.apply(command)
              .whenComplete(
                  (result, refused) -> {
                    depths.add(new Throwable().getStackTrace().length);
                    repeat(command, until, depths);
                  });
    }
  }

  @Test
  void callbackThatWaitsForAFutureOfItsServerGetsAnException() {
    List<Supplier<CompletableFuture<?>>> calls =
        List.of(
            () -> raft.apply(COMMAND),
            () -> raft.barrier().thenApply(Applied::index),
            () -> raft.read(() -> 1),
            raft::members,
            raft::snapshot,
            raft::snapshots,
            raft::shutdownGracefully,
            raft::shutdown);
    inCallback(
        () -> {
          for (Supplier<CompletableFuture<?>> call : calls) {
            assertThatThrownBy(call.get()::join)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("callback in direct mode");
          }
          return true;
        });
    assertThat(raft.shutdown()).succeedsWithin(SOON);
  }

  @Test
  void callbackCanCloseTheHostAndAllFuturesStillComplete() {
    List<CompletableFuture<?>> calls = new ArrayList<>();
    inCallback(
        () -> {
          calls.add(raft.apply(COMMAND));
          calls.add(raft.read(() -> 1));
          host.close();
          return calls.add(raft.apply(COMMAND));
        });
    assertThat(raft.shutdown()).succeedsWithin(SOON);
    calls.add(raft.apply(COMMAND));
    calls.add(raft.snapshot());
    for (CompletableFuture<?> call : calls) {
      assertThat(call)
          .failsWithin(SOON)
          .withThrowableThat()
          .withCauseInstanceOf(RaftException.Shutdown.class);
    }
    await()
        .atMost(SOON)
        .until(
            () ->
                Thread.getAllStackTraces().keySet().stream()
                    .noneMatch(thread -> thread.getName().startsWith("direct-")));
  }

  @Test
  void serverAnswersDuringARestoreAndAppliesLaterCommandsAfterIt() throws IOException {
    raft.apply(COMMAND).join();
    SnapshotMeta meta = raft.snapshot().join();
    raft.apply(COMMAND).join();
    try (SnapshotSource source = raft.openSnapshot(meta.getId()).join()) {
      CompletableFuture<Applied> restored = raft.restore(meta, source.stream(), SOON);
      assertThat(restoreBegan).succeedsWithin(SOON);
      CompletableFuture<Applied> later = raft.apply(COMMAND);
      CompletableFuture<Integer> read = raft.read(() -> machine.count);
      assertThat(raft.verifyLeader()).succeedsWithin(SOON);
      assertThat(List.of(later, read)).noneMatch(CompletableFuture::isDone);

      restoreMayEnd.complete(true);
      assertThat(restored).succeedsWithin(SOON);
      assertThat(later).succeedsWithin(SOON);
      assertThat(raft.read(() -> machine.count).join()).isEqualTo(2);
    }
  }
}
