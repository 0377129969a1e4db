package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.membership.ReadLevel;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.runtime.FreePorts;
import io.raftlessons.runtime.GrpcOptions;
import io.raftlessons.runtime.GrpcTransport;
import io.raftlessons.runtime.SystemMessages;
import io.raftlessons.runtime.TcpOptions;
import io.raftlessons.runtime.TcpTransport;
import io.raftlessons.runtime.Transport;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Envelope;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class RaftBuilderTest {
  private static final Duration SOON = Duration.ofSeconds(20);
  private static final byte[] COMMAND = new byte[0];

  static final class Count implements StateMachine {
    int count;

    @Override
    public List<byte[]> apply(List<Command> batch) {
      count += batch.size();
      return Collections.nCopies(batch.size(), COMMAND);
    }

    @Override
    public Snapshot snapshot() {
      int now = count;
      return Snapshot.ofData(out -> out.write(now));
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      count = snapshot.read();
    }
  }

  @TempDir Path directory;

  @AfterEach
  void noThreadIsLeft() {
    await()
        .atMost(SOON)
        .until(
            () ->
                Thread.getAllStackTraces().keySet().stream()
                    .noneMatch(thread -> thread.getName().contains("built-")));
  }

  private static RaftBuilder builder(String id) {
    return Raft.builder(RaftConfig.defaults("built-" + id));
  }

  private static ServerSocket anyPort() throws IOException {
    return new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
  }

  private static String freeAddress() {
    return "127.0.0.1:" + FreePorts.next();
  }

  private static void applyAsLeader(Raft raft) {
    await().atMost(SOON).until(() -> raft.state() == Role.LEADER);
    assertThat(raft.apply(COMMAND)).succeedsWithin(SOON);
  }

  @Test
  void closeFreesPortAndDirectoryAndTheNextServerKeepsTheState() throws IOException {
    RaftBuilder builder = builder("a").listen(freeAddress()).bootstrap();
    for (int starts = 1; starts <= 2; starts++) {
      Count machine = new Count();
      try (Raft raft = builder.open(directory, machine)) {
        applyAsLeader(raft);
        assertThat(raft.read(() -> machine.count).join()).isEqualTo(starts);
        String thread = raft.read(() -> Thread.currentThread().getName()).join();
        assertThat(thread).isEqualTo("built-a-apply");
      }
    }
  }

  @Test
  void addedPeerMayHaveAnyAddressInTheConfiguration() throws IOException {
    long cluster = RaftConfig.defaults("built-a").cluster();
    TcpTransport transport = new TcpTransport(TcpOptions.builder("built-a", cluster).build());
    transport.addPeer("b", freeAddress());
    try (Raft raft = builder("a").transport(transport).bootstrap().open(directory, new Count())) {
      applyAsLeader(raft);

      assertThat(raft.addNonvoter("b", "raft_2:7001", 0, SOON)).succeedsWithin(SOON);
    }
  }

  @Test
  void bindHostThatCannotBeAdvertisedIsNamedWhenAServerIsAdded() {
    TcpOptions options = TcpOptions.builder("built-a", 1).bind("raft_1", 0).build();
    try (TcpTransport transport = new TcpTransport(options)) {
      assertThat(transport.addressProblem("b", "raft-2:7001").orElseThrow())
          .contains("bindHost", "underscore", "advertisedAddress");
    }
  }

  @Test
  void serverAdvertisesAnotherAddressThanItListensOn() throws IOException {
    RaftBuilder builder = builder("a").listen(freeAddress()).advertisedAddress("[::1]:7001");
    try (Raft raft = builder.bootstrap().open(directory, new Count())) {
      assertThat(raft.getConfiguration().latest().getServers(0).getAddress())
          .isEqualTo("[::1]:7001");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"[::]", "[0:0:0:0:0:0:0:0]", "::0"})
  void unusualSpellingsOfAllAddressesNeedNoAdvertisedAddress(String all) {
    assertThat(TcpOptions.builder("a", 0).bind(all, 7001).build().bindHost()).isEqualTo(all);
  }

  @Test
  void serverThatListensOnAllAddressesNeedsAnAdvertisedAddress() {
    String all = "0.0.0.0:7001";
    assertThatThrownBy(() -> builder("a").listen(all).open(directory, new Count()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("advertisedAddress must be set");
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void statsAndTheFailedAddVoterSayWhyAServerIsUnreachable() throws IOException {
    try (Raft raft = builder("a").listen(freeAddress()).bootstrap().open(directory, new Count())) {
      applyAsLeader(raft);
      String nobody = freeAddress();
      assertThat(raft.stats()).doesNotContainKey("unreachable_peers");
      assertThat(raft.addNonvoter("built-b", nobody, 0, SOON)).succeedsWithin(SOON);
      await().atMost(SOON).until(() -> raft.stats().containsKey("unreachable_peers"));

      assertThat(raft.stats().get("unreachable_peers"))
          .contains(nobody, SystemMessages.connectionRefused());
      assertThatThrownBy(raft.addVoter("built-b", nobody, 0, Duration.ofMillis(200))::join)
          .hasMessageContaining("cannot reach built-b at " + nobody)
          .hasMessageContaining(SystemMessages.connectionRefused());
    }
  }

  @Test
  void serverJoinsAGroupAndRestoresItsSnapshot() throws IOException {
    SnapshotConfig noTrailing = new SnapshotConfig(1000, SOON, 0, 1024, 1 << 20);
    RaftBuilder first =
        Raft.builder(Raft.Setup.reference(RaftConfig.defaults("built-a"), noTrailing));
    String address = freeAddress();
    Count machine = new Count();
    try (Raft joining = builder("b").listen(address).open(directory.resolve("b"), machine);
        Raft leader =
            first.listen(freeAddress()).bootstrap().open(directory.resolve("a"), new Count())) {
      applyAsLeader(leader);
      leader.snapshot().join();
      assertThat(leader.addNonvoter("built-b", address, 0, SOON)).succeedsWithin(SOON);
      applyAsLeader(leader);
      await()
          .atMost(SOON)
          .ignoreExceptions()
          .until(() -> joining.read(ReadLevel.LINEARIZABLE, () -> machine.count).join() == 2);
      assertThat(joining.latestSnapshot()).isPresent();
    }
  }

  @Test
  void portInUseLeavesNoOpenStoreAndNoConfiguration() throws IOException {
    try (ServerSocket taken = anyPort()) {
      RaftBuilder builder = builder("a").listen("127.0.0.1:" + taken.getLocalPort()).bootstrap();
      assertThatThrownBy(() -> builder.open(directory, new Count()))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("cannot listen");
    }
    try (Raft raft = builder("a").open(directory, new Count())) {
      assertThat(raft.getConfiguration().latest().getServersList()).isEmpty();
    }
  }

  @Test
  void directoryOfAnotherServerIsRefused() throws IOException {
    builder("a").bootstrap().open(directory, new Count()).close();
    assertThatThrownBy(() -> builder("b").open(directory, new Count()))
        .hasMessageContaining("belongs to another server");
  }

  @Test
  void failedStartClosesTheTransportOfTheCaller() throws IOException {
    GrpcTransport transport = new GrpcTransport(GrpcOptions.builder("built-a", 1).build());
    transport.start();
    RaftBuilder builder =
        builder("a").transport(transport).bootstrap(Configuration.getDefaultInstance());
    assertThatThrownBy(() -> builder.open(directory, new Count()))
        .hasMessageContaining("at least one voter");
    assertThat(transport.port()).isNegative();
  }

  @Test
  void callbackCanShutItsServerDown() throws IOException {
    RaftBuilder builder = builder("a").listen(freeAddress()).bootstrap();
    Raft raft = builder.open(directory, new Count());
    applyAsLeader(raft);
    CompletableFuture<CompletableFuture<?>> ended = new CompletableFuture<>();
    var unused =
        raft.read(() -> raft.apply(COMMAND).thenRun(() -> ended.complete(raft.shutdown())));
    assertThat(ended.join()).succeedsWithin(SOON);
    builder.open(directory, new Count()).close();
  }

  @Test
  void closeReportsAResourceThatFailsAndStillClosesTheOthers() throws IOException {
    Transport failing =
        new Transport() {
          @Override
          public void send(Envelope envelope) {}

          @Override
          public void handle(Consumer<Envelope> handler) {}

          @Override
          public void close() {
            throw new IllegalStateException("thrown by the test");
          }
        };
    Raft raft = builder("a").transport(failing).open(directory, new Count());
    assertThatThrownBy(raft::close).hasRootCauseMessage("thrown by the test");
    builder("a").open(directory, new Count()).close();
  }
}
