package io.raftlessons.snapshots;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.membership.Configurations;
import io.raftlessons.replication.InmemStore;
import io.raftlessons.replication.RaftException;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.runtime.InmemTransport;
import io.raftlessons.runtime.Transport;
import io.raftlessons.wire.Envelope;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests servers that are created with the same six parameters as in HashiCorp's implementation.
 * Such servers create their own threads.
 */
@Timeout(60)
class OwnHostTest {
  private static final List<String> IDS = List.of("own-a", "own-b", "own-c");

  /** A state machine that appends all commands to one text. */
  private static final class Text implements StateMachine {
    private String text = "";

    @Override
    public List<byte[]> apply(List<Command> batch) {
      List<byte[]> results = new ArrayList<>();
      for (Command command : batch) {
        text += new String(command.data(), StandardCharsets.UTF_8);
        results.add(text.getBytes(StandardCharsets.UTF_8));
      }
      return results;
    }

    @Override
    public Snapshot snapshot() {
      byte[] now = text.getBytes(StandardCharsets.UTF_8);
      return Snapshot.ofData(out -> out.write(now));
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      text = new String(snapshot.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private final Map<String, InmemStore> stores = new TreeMap<>();
  private final Map<String, InmemSnapshotStore> snapshots = new TreeMap<>();
  private final Map<String, InmemTransport> transports = new TreeMap<>();
  private final Map<String, Raft> servers = new TreeMap<>();

  private void start() throws IOException {
    for (String id : IDS) {
      InmemTransport transport = new InmemTransport(id);
      for (InmemTransport other : transports.values()) {
        transport.connect(other);
        other.connect(transport);
      }
      transports.put(id, transport);
      InmemStore store = stores.computeIfAbsent(id, key -> new InmemStore());
      servers.put(
          id,
          Raft.create(
              RaftConfig.defaults(id),
              new Text(),
              store,
              store,
              snapshots.computeIfAbsent(
                  id, key -> new InmemSnapshotStore(System::currentTimeMillis, 2)),
              transport));
    }
  }

  @AfterEach
  void stop() throws Exception {
    for (Raft server : servers.values()) {
      server.shutdown().get(30, TimeUnit.SECONDS);
    }
    transports.values().forEach(InmemTransport::close);
    transports.clear();
  }

  private Raft server(String id) {
    return requireNonNull(servers.get(id));
  }

  private static List<String> threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> name.startsWith("own-"))
        .sorted()
        .toList();
  }

  /** Proposes a command to the current leader, and repeats this until the command is committed. */
  private String apply(String text) {
    byte[] command = text.getBytes(StandardCharsets.UTF_8);
    return await()
        .ignoreExceptionsInstanceOf(ExecutionException.class)
        .ignoreExceptionsInstanceOf(NoSuchElementException.class)
        .until(
            () -> {
              Raft leader =
                  servers.values().stream()
                      .filter(server -> server.state() == Role.LEADER)
                      .findFirst()
                      .orElseThrow();
              return new String(
                  leader.apply(command).get(10, TimeUnit.SECONDS).result(), StandardCharsets.UTF_8);
            },
            result -> true);
  }

  @Test
  void restartedServersContinueWithTheirState() throws Exception {
    start();
    server("own-a").bootstrapCluster(Configurations.ofVoters(IDS)).get(10, TimeUnit.SECONDS);
    assertThat(apply("a")).isEqualTo("a");
    stop();
    start();
    assertThat(apply("b")).isEqualTo("ab");
  }

  @Test
  void shutdownEndsAllThreadsAndFutures() throws Exception {
    start();
    Raft server = server("own-a");
    assertThat(threads()).isNotEmpty();
    stop();
    await().until(() -> threads().isEmpty());

    List<CompletableFuture<?>> futures =
        List.of(
            server.apply(new byte[1]),
            server.apply(new byte[1], Duration.ofSeconds(1)),
            server.barrier(),
            server.readIndex(),
            server.read(() -> 1),
            server.verifyLeader(),
            server.members(),
            server.addVoter("own-d", "own-d", 0, Duration.ofSeconds(1)),
            server.leadershipTransfer(),
            server.snapshot());
    for (CompletableFuture<?> future : futures) {
      assertThatThrownBy(() -> future.get(10, TimeUnit.SECONDS))
          .hasCauseInstanceOf(RaftException.Shutdown.class);
    }
    server.shutdownGracefully().get(10, TimeUnit.SECONDS);
  }

  @Test
  void failedCreateLeavesNoThread() {
    Transport broken =
        new Transport() {
          @Override
          public void send(Envelope envelope) {}

          @Override
          public void handle(Consumer<Envelope> handler) {
            assertThat(threads()).isNotEmpty();
            throw new IllegalStateException("broken transport");
          }

          @Override
          public void close() {}
        };
    InmemStore store = new InmemStore();
    InmemSnapshotStore none = new InmemSnapshotStore(System::currentTimeMillis, 2);
    RaftConfig config = RaftConfig.defaults("own-a");
    assertThatThrownBy(() -> Raft.create(config, new Text(), store, store, none, broken))
        .hasMessage("broken transport");
    await().until(() -> threads().isEmpty());
  }
}
