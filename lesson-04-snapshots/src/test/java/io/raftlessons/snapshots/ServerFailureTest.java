package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ThrowableProxy;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.core.Standing;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.Observation;
import io.raftlessons.membership.Observation.RaftState;
import io.raftlessons.replication.InmemStore;
import io.raftlessons.replication.RaftException;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.replication.StateMachine.Command;
import io.raftlessons.runtime.CapturedLog;
import io.raftlessons.runtime.InmemTransport;
import java.io.InputStream;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests what a program learns if its state machine makes the server stop. */
@Timeout(60)
class ServerFailureTest {
  private static final byte[] COMMAND = new byte[1];

  private CapturedLog log;
  private final InmemTransport transport = new InmemTransport("a");

  /** Applies the commands. */
  private volatile Function<List<Command>, List<byte[]>> machine =
      batch -> Collections.nCopies(batch.size(), COMMAND);

  private Raft raft;

  private final class Machine implements StateMachine {
    @Override
    public List<byte[]> apply(List<Command> batch) {
      return machine.apply(batch);
    }

    @Override
    public Snapshot snapshot() {
      return Snapshot.ofData(out -> {});
    }

    @Override
    public void restore(InputStream snapshot) {}
  }

  @BeforeEach
  void start() throws Exception {
    InmemStore store = new InmemStore();
    InmemSnapshotStore snapshots = new InmemSnapshotStore(System::currentTimeMillis, 1);
    Raft.bootstrapCluster(store, store, snapshots, Configurations.ofVoters(List.of("a")));
    raft = Raft.create(RaftConfig.defaults("a"), new Machine(), store, store, snapshots, transport);
    await().until(() -> raft.state() == Role.LEADER);
    log = new CapturedLog("io.raftlessons");
  }

  @AfterEach
  void stop() throws Exception {
    log.close();
    raft.shutdown().get(30, TimeUnit.SECONDS);
    transport.close();
  }

  private void assertThatCommandStopsServer(String cause) {
    assertThatThrownBy(() -> raft.apply(COMMAND).get(30, TimeUnit.SECONDS))
        .hasCauseInstanceOf(RaftException.Shutdown.class)
        .hasMessageContaining(cause);
  }

  private void throwsInMachine(Error error) {
    machine =
        batch -> {
          throw error;
        };
  }

  @Test
  void failureIsLoggedOnceAndReportedToObserversAndStats() {
    OutOfMemoryError cause = new OutOfMemoryError("no memory for the new state");
    throwsInMachine(cause);
    List<Standing.Status> statuses = new CopyOnWriteArrayList<>();
    List<Observation> observations = new CopyOnWriteArrayList<>();
    raft.observe(statuses::add);
    raft.registerObserver(observations::add);
    assertThatCommandStopsServer("no memory for the new state");
    await()
        .until(
            () ->
                observations.stream()
                    .anyMatch(
                        seen ->
                            seen instanceof RaftState state
                                && state.failure().equals(Optional.of(cause))));
    await().until(() -> !statuses.isEmpty());
    assertThat(statuses).last().extracting(Standing.Status::failure).isEqualTo(raft.failure());
    assertThat(raft.stats()).containsEntry("failure", cause.toString());
    await().until(() -> !log.events().isEmpty());
    assertThat(log.events())
        .filteredOn(event -> event.getLevel() == Level.ERROR)
        .singleElement()
        .satisfies(
            event -> {
              assertThat(event.getFormattedMessage())
                  .startsWith("server a has stopped by itself: " + cause);
              assertThat(((ThrowableProxy) event.getThrowableProxy()).getThrowable())
                  .isSameAs(cause);
            });
  }

  @Test
  void statsOfAClosedServerSayThatItIsShutDown() throws Exception {
    assertThat(raft.stats()).containsEntry("state", "LEADER");
    raft.close();
    assertThat(raft.stats()).containsEntry("state", "SHUTDOWN").containsEntry("failure", "none");
  }

  @Test
  void machineThatReturnsNullIsNamed() {
    machine = batch -> null;
    assertThatCommandStopsServer("the state machine gave null instead of a list of results");
  }

  @Test
  void machineThatWaitsForItsOwnServerGetsAnException() {
    machine =
        batch -> {
          raft.apply(COMMAND).thenApply(applied -> 1).join();
          return List.of(COMMAND);
        };
    assertThatCommandStopsServer("waits for a future of its own server");
  }

  @Test
  void queryThatWaitsForItsOwnServerFailsAlone() throws Exception {
    assertThatThrownBy(() -> raft.read(() -> raft.apply(COMMAND).join()).get(30, TimeUnit.SECONDS))
        .hasCauseInstanceOf(IllegalStateException.class)
        .hasMessageContaining("waits for a future of its own server");
    assertThat(raft.apply(COMMAND).get(30, TimeUnit.SECONDS).result()).isEqualTo(COMMAND);
  }
}
