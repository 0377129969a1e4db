package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlessons.wire.SnapshotMeta;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that an exception or error of the state machine or the snapshot store ends only one
 * attempt, and that a later attempt succeeds.
 */
class SnapshotFailuresTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  /** Throws an Error from some methods while {@code left} is positive. */
  private static final class Fault implements ThrowingStore.Hook {
    private final List<String> methods;
    private int left;
    private int calls;

    Fault(String methods, int left) {
      this.methods = List.of(methods.split(", "));
      this.left = left;
    }

    @Override
    public void call(String called) {
      if (methods.contains(called)) {
        calls++;
        if (left > 0) {
          left--;
          throw new StackOverflowError("in " + called);
        }
      }
    }
  }

  private static Fault breakStore(ManualCluster group, String id, String methods, int times)
      throws IOException {
    Fault fault = new Fault(methods, times);
    ManualCluster.Stores stores = group.stores(id);
    group.kill(id);
    stores.snapshots = new ThrowingStore(stores.snapshots, fault);
    group.start(id);
    return fault;
  }

  @Test
  void exceptionWhileTakingSnapshotDoesNotStopServer() throws IOException {
    ManualCluster group = ManualCluster.running(1);
    group.write(1, 3);
    Raft raft = group.leader();
    group.machine(raft.id()).broken = true;
    CompletableFuture<SnapshotMeta> first = raft.snapshot();
    CompletableFuture<SnapshotMeta> second = raft.snapshot();
    group.run(10);
    assertThatThrownBy(first::join).hasMessageContaining("no view");
    assertThatThrownBy(second::join).hasMessageContaining("no view");
    assertThat(raft.stats().get("snapshot_take_failures"))
        .isEqualTo("2 in a row, the latest: java.lang.IllegalStateException: no view");
    group.write(4, 5);
    assertThat(raft.failure()).isEmpty();
    group.machine(raft.id()).broken = false;
    assertThat(group.await(raft.snapshot()).getIndex()).isEqualTo(raft.indexes().lastApplied());
    assertThat(raft.stats()).containsEntry("snapshot_take_failures", "none");
  }

  /**
   * Memory may run out whenever one loop posts a task to another.
   *
   * @param skipped how many tasks are posted to the loop before the error
   */
  @ParameterizedTest
  @CsvSource({"apply, 0", "apply, 1", "snapshot, 0", "raft, 0", "callbacks, 0"})
  void errorBetweenTwoLoopsLeavesNoFutureOpen(String loop, int skipped) throws IOException {
    ManualCluster group = ManualCluster.running(1);
    group.write(1, 3);
    Raft raft = group.leader();
    List<CompletableFuture<SnapshotMeta>> futures =
        List.of(raft.snapshot(), raft.snapshot(), raft.snapshot());
    AtomicInteger posts = new AtomicInteger();
    OutOfMemoryError error = new OutOfMemoryError("injected");
    group.host(raft.id()).loop(loop).beforePost =
        () -> {
          if (posts.getAndIncrement() == skipped) {
            throw error;
          }
        };

    // A real loop logs the error and continues.
    assertThat(catchThrowable(() -> group.run(10))).isIn(null, error);
    group.run(10);

    assertThat(posts.get()).isGreaterThan(skipped);
    assertThat(futures).allMatch(CompletableFuture::isDone);
  }

  @ParameterizedTest
  @ValueSource(strings = {"create", "write", "publish", "cancel"})
  void errorInStoreEndsOnlyOneSnapshot(String method) throws IOException {
    ManualCluster group = ManualCluster.running(1);
    group.write(1, 3);
    String id = group.leader().id();
    breakStore(group, id, method, 1);
    group.run(1_000);
    CompletableFuture<SnapshotMeta> failed = group.raft(id).snapshot();
    CompletableFuture<SnapshotMeta> next = group.raft(id).snapshot();
    group.run(10);
    assertThatThrownBy(failed::join).hasMessageContaining("in " + method);
    assertThat(next.join().getIndex()).isEqualTo(group.raft(id).indexes().lastApplied());
  }

  /**
   * The snapshot is published, so the server uses it. But the log is not shortened until the store
   * answers again.
   */
  @Test
  void logIsKeptWhileStoreCannotSayWhatItNeeds() throws IOException {
    ManualCluster group = ManualCluster.running(1);
    group.write(1, 3);
    String id = group.leader().id();
    breakStore(group, id, "mayCutTo", 1);
    group.run(1_000);
    SnapshotMeta taken = group.await(group.raft(id).snapshot());
    group.run(10);
    assertThat(group.raft(id).latestSnapshot()).contains(taken);
    assertThat(group.stores(id).log.firstIndex()).isEqualTo(1);
    group.await(group.raft(id).snapshot());
    group.run(10);
    assertThat(group.stores(id).log.lastIndex()).isZero();
  }

  /**
   * Each attempt may write the whole state, so the pauses must grow. But the server must not give
   * up.
   */
  @Test
  void pausesBetweenFailedAutomaticSnapshotsGrow() throws IOException {
    ManualCluster group =
        ManualCluster.running(1, new SnapshotConfig(1, SECOND.dividedBy(10), 0, 64, 1L << 40));
    String id = group.leader().id();
    Fault fault = breakStore(group, id, "create", 1_000);
    group.run(1_000);
    group.write(1, 20);
    group.run(30_000);
    assertThat(fault.calls).isBetween(5, 12);
    assertThat(group.raft(id).failure()).isEmpty();
    fault.left = 0;
    group.run(60_000);
    assertThat(group.stores(id).snapshots.list()).isNotEmpty();
    int calls = fault.calls;
    group.write(21, 21);
    group.run(300);
    assertThat(fault.calls)
        .as("attempts after a success, when the configured interval applies again")
        .isGreaterThan(calls);
  }

  @ParameterizedTest
  @ValueSource(strings = {"create", "write", "publish", "open", "stream", "close", "write, cancel"})
  void followerWhoseStoreThrowsGetsItsSnapshot(String methods) throws IOException {
    ManualCluster group = ManualCluster.running(3);
    String behind = group.follower();
    group.cutOff.add(behind);
    group.write(1, 20);
    group.await(group.leader().snapshot());
    Fault fault = breakStore(group, behind, methods, methods.split(", ").length);
    group.cutOff.clear();
    group.run(3_000);
    assertThat(group.text(behind)).isEqualTo(group.text(group.leader().id()));
    assertThat(group.raft(behind).failure()).isEmpty();
    assertThat(fault.left).as("failures that are still to come").isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"open", "stream", "close"})
  void leaderWhoseStoreThrowsOnceStillSendsSnapshot(String method) throws IOException {
    ManualCluster group = ManualCluster.running(3);
    List<Fault> faults = new ArrayList<>();
    for (String id : List.copyOf(group.rafts.keySet())) {
      faults.add(breakStore(group, id, method, 0));
    }
    group.run(2_000);
    String behind = group.follower();
    group.cutOff.add(behind);
    group.write(1, 20);
    group.await(group.leader().snapshot());
    faults.forEach(fault -> fault.left = 1); // after the leader has read its snapshot back
    group.cutOff.clear();
    group.run(5_000);
    assertThat(group.text(behind)).isEqualTo(group.text(group.leader().id()));
  }

  @Test
  void listOfSnapshotsFailsWithErrorOfStore() throws IOException {
    ManualCluster group = ManualCluster.running(1);
    String id = group.leader().id();
    Fault fault = breakStore(group, id, "list", 0);
    fault.left = 1;
    assertThatThrownBy(() -> group.await(group.raft(id).snapshots()))
        .hasMessageContaining("in list");
    assertThat(group.await(group.raft(id).snapshots())).isEmpty();
  }

  /** During a restore, the leader accepts no other proposals. */
  @Test
  void restoreEndsAtOnceIfStreamThrowsError() throws IOException {
    ManualCluster group = ManualCluster.running(3);
    group.write(1, 3);
    InputStream broken =
        new InputStream() {
          @Override
          public int read() {
            throw new StackOverflowError("in the user's stream");
          }
        };
    SnapshotMeta meta = SnapshotMeta.newBuilder().setIndex(1).setSize(100).build();
    assertThatThrownBy(() -> group.await(group.leader().restore(meta, broken, Duration.ZERO)))
        .hasMessageContaining("in the user's stream");
    group.write(4, 5);
  }

  @Test
  void errorWhileStoringPartOfRestoreStopsServer() throws IOException {
    ManualCluster group = ManualCluster.running(1);
    group.write(1, 3);
    String id = group.leader().id();
    breakStore(group, id, "create", 1);
    group.run(1_000);
    Raft raft = group.raft(id);
    byte[] state = {'x'};
    SnapshotChecksum checksum = new SnapshotChecksum();
    checksum.update(ByteBuffer.wrap(state));
    SnapshotMeta meta =
        SnapshotMeta.newBuilder().setIndex(1).setSize(1).setChecksum(checksum.value()).build();
    CompletableFuture<?> restored =
        raft.restore(meta, new ByteArrayInputStream(state), Duration.ZERO);
    group.run(100);
    assertThat(restored).isCompletedExceptionally();
    assertThat(raft.failure()).hasValueSatisfying(e -> assertThat(e).hasMessage("in create"));
  }
}
