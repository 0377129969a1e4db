package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlessons.core.ManualHost;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.membership.Configurations;
import io.raftlessons.replication.InmemLogStore;
import io.raftlessons.runtime.CapturedLog;
import io.raftlessons.runtime.Disk;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.runtime.Host;
import io.raftlessons.runtime.InmemStableStore;
import io.raftlessons.runtime.Transport;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** Tests a server on a {@link Host} of the program, whose loops lack {@code whenClosed}. */
class ProgramHostTest {
  private record ProgramHost(Host host, Queue<Runnable> timers) implements Host {
    @Override
    public EventLoop loop(String name) {
      return host.loop(name);
    }

    @Override
    public Transport transport() {
      return host.transport();
    }

    @Override
    public Disk disk() {
      return host.disk();
    }

    @Override
    public RandomGenerator random() {
      return host.random();
    }

    @Override
    public long wallClockMillis() {
      return host.wallClockMillis();
    }

    @Override
    public Executor callbacks() {
      return host.callbacks();
    }

    @Override
    public void scheduleWatchdog(long delayNanos, Runnable task) {
      timers.add(task);
    }

    void scheduleDefaultWatchdog(Runnable task) {
      Host.super.scheduleWatchdog(1, task);
    }
  }

  private final ManualHost loops = new ManualHost(new SplittableRandom(1));
  private final Queue<Runnable> watchdog = new ArrayDeque<>();
  private final Raft raft;
  private boolean syncFails;

  ProgramHostTest() throws IOException {
    var log =
        new InmemLogStore() {
          @Override
          public void sync() {
            if (syncFails) {
              throw new IllegalStateException("a lock conflict");
            }
          }
        };
    var stable = new InmemStableStore();
    var snapshots = new InmemSnapshotStore(() -> 1, 2);
    Raft.bootstrapCluster(stable, log, snapshots, Configurations.ofVoters(List.of("a")));
    var setup = Raft.Setup.reference(RaftConfig.defaults("a"), SnapshotConfig.defaults());
    var host = new ProgramHost(loops, watchdog);
    raft = Raft.create(setup, new ManualCluster.Lines(), log, stable, snapshots, host);
    loops.advance(3_000);
    loops.settle();
  }

  @Test
  void serverLogsWhyItStops() {
    try (CapturedLog log = new CapturedLog(ProgramHost.class).muted()) {
      syncFails = true;
      var unused = raft.apply(new byte[1]);
      loops.settle();
      assertThat(log.messages())
          .singleElement()
          .asString()
          .contains("server a has stopped by itself", "a lock conflict");
    }
  }

  @Test
  void defaultWatchdogRunsWhileTheProgramBlocksTheCommonPool() {
    var release = new Semaphore(0);
    int threads = ForkJoinPool.getCommonPoolParallelism();
    try {
      for (int i = 0; i < threads; i++) {
        ForkJoinPool.commonPool().execute(release::acquireUninterruptibly);
      }
      await().until(() -> release.getQueueLength() == threads);
      var hasRun = new AtomicBoolean();
      new ProgramHost(loops, watchdog).scheduleDefaultWatchdog(() -> hasRun.set(true));
      await().untilTrue(hasRun);
    } finally {
      release.release(threads);
    }
  }

  @Test
  void shutdownFailsIfTheLoopsHaveEnded() {
    var shutdown = raft.shutdown();
    watchdog.remove().run();
    watchdog.remove().run();
    assertThat(shutdown).isDone();
    assertThatThrownBy(shutdown::join).hasMessageContaining("its raft loop has run no task");
    assertThat(watchdog).isEmpty();
  }

  @Test
  void gracefulShutdownFailsIfTheLoopsHaveEnded() {
    var shutdown = raft.shutdownGracefully();
    while (!watchdog.isEmpty()) {
      watchdog.remove().run();
    }
    assertThat(shutdown).isDone();
    assertThatThrownBy(shutdown::join).hasMessageContaining("its raft loop has run no task");
  }

  @Test
  void shutdownWaitsForASlowWriteWhileTheRaftLoopRuns() {
    var shutdown = raft.shutdown();
    for (int check = 0; check < 5; check++) {
      watchdog.remove().run();
      loops.advance(1);
    }
    assertThat(shutdown).isNotDone();
    loops.settle();
    watchdog.remove().run();
    assertThat(shutdown).isCompleted();
    assertThat(watchdog).isEmpty();
  }

  @Test
  void shutdownEndsIfOnlyTheCallbacksHaveEnded() {
    var shutdown = raft.shutdown();
    List.of("raft", "io", "apply", "snapshot").forEach(name -> loops.loop(name).run());
    assertThat(shutdown).isNotDone();
    watchdog.remove().run();
    assertThat(shutdown).isCompleted();
  }
}
