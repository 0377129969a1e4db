package io.raftlessons.snapshots;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.membership.Configurations;
import io.raftlessons.replication.InmemLogStore;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.runtime.ChildJvm;
import io.raftlessons.runtime.GrpcOptions;
import io.raftlessons.runtime.GrpcTransport;
import io.raftlessons.runtime.InmemStableStore;
import io.raftlessons.runtime.NetworkTransport;
import io.raftlessons.runtime.RealHost;
import io.raftlessons.runtime.TcpOptions;
import io.raftlessons.runtime.TcpTransport;
import io.raftlessons.wire.Configuration;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The number of processors decides which loops share a thread, so each needs a JVM of its own. */
@Tag("slow")
@Tag("release")
class StartAndStopTest {
  private static final int STARTS = 24;

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 4})
  void serversStartAndStopManyTimes(int processors) throws Exception {
    Path output = directory.resolve("output");
    Process child =
        new ChildJvm("-XX:ActiveProcessorCount=" + processors, "-XX:TieredStopAtLevel=1")
            .running(Child.class)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      boolean ended = child.waitFor(180, SECONDS);
      assertThat(Files.readString(output)).contains("stopped " + STARTS);
      assertThat(ended).isTrue();
      assertThat(child.exitValue()).isZero();
    } finally {
      child.destroyForcibly();
    }
  }

  /** Starts and stops lone voters with each transport. */
  static final class Child {
    private Child() {}

    public static void main(String[] args) throws Exception {
      for (int i = 1; i <= STARTS; i++) {
        NetworkTransport transport =
            i % 2 == 1
                ? new GrpcTransport(GrpcOptions.builder("a", 0).build())
                : new TcpTransport(TcpOptions.builder("a", 0).build());
        try (transport;
            RealHost host = new RealHost("a", transport);
            Raft raft = loneVoter(host)) {
          // Like a node of the cluster, the raft loop changes the peers while the transport starts.
          changePeersUntilStarted(host, transport);
          transport.start();
          await().atMost(Duration.ofSeconds(60)).until(() -> raft.state() == Role.LEADER);
          raft.apply(new byte[0]).get(60, SECONDS);
        }
        System.out.println("stopped " + i);
      }
    }

    private static void changePeersUntilStarted(RealHost host, NetworkTransport transport) {
      host.loop("raft")
          .schedule(
              0,
              () -> {
                transport.removePeer("b");
                if (transport.port() < 0) {
                  changePeersUntilStarted(host, transport);
                }
              });
    }

    private static Raft loneVoter(RealHost host) throws IOException {
      var log = new InmemLogStore();
      var stable = new InmemStableStore();
      var snapshots = new InmemSnapshotStore(System::currentTimeMillis, 2);
      Raft.bootstrapCluster(
          stable,
          log,
          snapshots,
          Configuration.newBuilder().addServers(Configurations.voter("a", "a")).build());
      RaftConfig config =
          RaftConfig.builder("a")
              .electionTimeout(Duration.ofMillis(20))
              .heartbeatInterval(Duration.ofMillis(5))
              .build();
      Raft.Setup setup = Raft.Setup.reference(config, SnapshotConfig.defaults());
      return Raft.create(setup, new Echo(), log, stable, snapshots, host);
    }
  }

  private static final class Echo implements StateMachine {
    @Override
    public List<byte[]> apply(List<Command> batch) {
      return batch.stream().map(command -> new byte[0]).toList();
    }

    @Override
    public Snapshot snapshot() {
      return Snapshot.ofData(out -> {});
    }

    @Override
    public void restore(InputStream snapshot) {}
  }
}
