package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.membership.Observation;
import io.raftlessons.membership.ReadLevel;
import io.raftlessons.replication.RaftException;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.runtime.CapturedLog;
import io.raftlessons.testing.SimulatedGroup;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a server inside an application. docs/embed/library.md shows a part of this class. */
@Timeout(60)
class ApplicationAdviceTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final int CALLBACKS = 500;

  /** A machine without a state. A command that is not empty waits for {@link #mayApply}. */
  private static final class Machine implements StateMachine {
    final CompletableFuture<Void> mayApply = new CompletableFuture<>();

    /** The index of the command of the last callback; the maximum until it is applied. */
    volatile long lastIndex = Long.MAX_VALUE;

    private int commands;

    @Override
    public List<byte[]> apply(List<Command> batch) {
      if (batch.get(0).data().length > 0) {
        mayApply.join();
        commands += batch.size();
        if (commands == CALLBACKS) {
          lastIndex = batch.get(batch.size() - 1).index();
        }
      }
      return batch.stream().map(Command::data).toList();
    }

    @Override
    public Snapshot snapshot() {
      return Snapshot.ofData(out -> {});
    }

    @Override
    public void restore(InputStream snapshot) {}
  }

  private static void followLeadership(Raft raft, Executor oneThread, Consumer<Boolean> setActive) {
    Runnable update = () -> setActive.accept(raft.state() == Role.LEADER);
    raft.observe(change -> oneThread.execute(update));
    oneThread.execute(update); // The server may be the leader already.
  }

  @Test
  void jobThatIsAddedAfterTheElectionRunsOnTheLeaderAndMovesAtAPlannedStop() {
    List<String> ids = List.of("a", "b", "c");
    var group = new SimulatedGroup<>(1, ids, id -> new Machine());
    group.run(Duration.ofSeconds(5));
    String first = group.leader();
    Map<String, Boolean> active = new TreeMap<>();
    for (String id : ids) {
      followLeadership(group.raft(id), Runnable::run, leads -> active.put(id, leads));
    }
    assertThat(ids).filteredOn(active::get).containsExactly(first);

    group.await(group.raft(first).shutdownGracefully());
    group.run(Duration.ofMillis(100));
    assertThat(ids).filteredOn(active::get).hasSize(1).doesNotContain(first);
  }

  @Test
  void jobStopsOnALeaderThatIsCutOff() {
    var group = new SimulatedGroup<>(1, List.of("a", "b", "c"), id -> new Machine());
    String leader = group.leader();
    List<Boolean> active = new CopyOnWriteArrayList<>();
    followLeadership(group.raft(leader), Runnable::run, active::add);
    group.isolate(leader);
    group.run(Duration.ofSeconds(2));
    assertThat(active).startsWith(true).endsWith(false);
  }

  @Test
  void timeoutNamesTheLagOfTheMachineAndAReadWaitsForItsEnd() throws IOException {
    ManualCluster group = ManualCluster.running(3);
    Raft follower = group.raft(group.follower());
    group.slowMachines.add(follower.id());
    assertThatThrownBy(() -> group.await(follower.submit(new byte[1], Duration.ofSeconds(1))))
        .hasCauseInstanceOf(RaftException.OutcomeUnknown.class)
        .hasMessageContainingAll("state machine of " + follower.id(), "entries behind");

    var ready = follower.read(ReadLevel.LINEARIZABLE, () -> true, LIMIT);
    group.run(1_000);
    assertThat(ready).isNotDone();
    group.slowMachines.clear();
    group.await(ready);
    group.await(follower.submit(new byte[1], Duration.ofSeconds(1)));
  }

  @Test
  @Tag("slow")
  void observersKeepTheirPlaceBehindSlowCallbacksOfWhichTheServerWarns(@TempDir Path directory)
      throws Exception {
    Machine machine = new Machine();
    List<Integer> begun = new CopyOnWriteArrayList<>();
    try (var log = new CapturedLog("io.raftlessons.runtime.CallbackThreads").muted()) {
      try (Raft raft =
              Raft.builder(RaftConfig.defaults("s1")).bootstrap().open(directory, machine);
          var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        socket.setSoTimeout(100);
        raft.submit(new byte[0], LIMIT).join();
        for (int i = 0; i < CALLBACKS; i++) {
          int number = i;
          raft.apply(new byte[1])
              .whenComplete(
                  (result, failure) -> {
                    begun.add(number);
                    if (log.warnings().isEmpty()) {
                      assertThatIOException().isThrownBy(socket::accept);
                    }
                  });
        }
        machine.mayApply.complete(null);
        await().atMost(LIMIT).until(() -> raft.indexes().lastApplied() >= machine.lastIndex);

        CompletableFuture<Integer> begunAtStatus = new CompletableFuture<>();
        CompletableFuture<Integer> begunAtEvent = new CompletableFuture<>();
        raft.observe(status -> begunAtStatus.complete(begun.size()));
        raft.registerObserver(
            event -> {
              if (event instanceof Observation.RaftState) {
                begunAtEvent.complete(begun.size());
              }
            });
        raft.shutdown();
        assertThat(begunAtStatus.get()).isEqualTo(CALLBACKS);
        assertThat(begunAtEvent.get()).isEqualTo(CALLBACKS);
        assertThat(begun).isSorted();
      }
      assertThat(log.warnings()).singleElement().asString().contains("thenRunAsync");
    }
  }
}
