package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.membership.ChangeResult;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MembershipCalls;
import io.raftlessons.runtime.CapturedLog;
import io.raftlessons.runtime.TcpOptions;
import io.raftlessons.runtime.TcpTransport;
import io.raftlessons.wire.Configuration;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests members whose address in the configuration does not have the form "host:port". */
class AddressLabelsTest {
  private static final long CLUSTER = 1;
  private static final Duration SOON = Duration.ofSeconds(30);
  private static final Configuration LABELS =
      Configuration.newBuilder()
          .addServers(Configurations.voter("a", "raft_1:7001"))
          .addServers(Configurations.voter("b", "raft_2:7001"))
          .build();

  @TempDir Path directory;

  @AutoClose private final CapturedLog log = new CapturedLog(MembershipCalls.class);
  @AutoClose private final TcpTransport ofA = transport("a");
  @AutoClose private final TcpTransport ofB = transport("b");

  @Test
  void addVoterWarnsOnceAndSucceedsWhenAddPeerResolvesTheLabel() throws IOException {
    try (Raft a = leaderAlone();
        Raft b = open("b", builder("b", ofB))) {
      CompletableFuture<ChangeResult> added = a.addVoter(b.id(), "server-b", 0, SOON);
      await().atMost(SOON).until(() -> added.isDone() || !log.warnings().isEmpty());

      ofA.addPeer("b", ofB.advertisedAddress());

      assertThat(added).succeedsWithin(SOON);
      assertThat(log.warnings()).singleElement().asString().contains("server-b", "port is missing");
      assertThat(a.stats()).doesNotContainKey("unreachable_peers");
    }
  }

  @Test
  void groupWithLabelsInItsFirstConfigurationElectsALeaderAfterAddPeer() throws IOException {
    try (Raft a = open("a", builder("a", ofA).bootstrap(LABELS));
        Raft b = open("b", builder("b", ofB))) {
      assertThat(b.bootstrapCluster(LABELS)).succeedsWithin(SOON);
      assertThat(a.stats().get("unreachable_peers")).contains("b at raft_2:7001", "underscore");

      ofA.addPeer("b", ofB.advertisedAddress());
      ofB.addPeer("a", ofA.advertisedAddress());

      await().atMost(SOON).until(() -> a.state() == Role.LEADER || b.state() == Role.LEADER);
      assertThat(log.warnings()).first().asString().contains("address of b", "underscore");
    }
  }

  @ParameterizedTest
  @CsvSource({"raft_2:7001, underscore", "b, the port is missing"})
  void timeoutOfAddVoterNamesTheFaultOfTheAddress(String address, String fault) throws IOException {
    try (Raft a = leaderAlone()) {
      assertThat(a.addNonvoter("b", address, 0, SOON)).succeedsWithin(SOON);

      assertThatThrownBy(a.addVoter("b", address, 0, Duration.ofMillis(100))::join)
          .hasMessageContainingAll("cannot reach b at " + address, fault, "addPeer");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "b, raft_2:7001, underscore",
    "b, 127.0.0.1, the port is missing",
    "b, b, the port is missing",
    "a, 127.0.0.1, the port is missing"
  })
  void moveFromUsableToUnusableAddressIsRefused(String id, String address, String fault)
      throws IOException {
    try (Raft a = leaderAlone();
        Raft b = open("b", builder("b", ofB))) {
      assertThat(a.addVoter(b.id(), ofB.advertisedAddress(), 0, SOON)).succeedsWithin(SOON);
      Configuration before = a.getConfiguration().latest();

      assertThatThrownBy(a.addVoter(id, address, 0, SOON)::join)
          .hasMessageContainingAll(fault, id + " stays at 127.0.0.1:");
      assertThat(a.getConfiguration().latest()).isEqualTo(before);
    }
  }

  @Test
  void membersMoveToLabelsAfterAddPeer() throws IOException {
    try (Raft a = leaderAlone();
        Raft b = open("b", builder("b", ofB))) {
      assertThat(a.addNonvoter(b.id(), ofB.advertisedAddress(), 0, SOON)).succeedsWithin(SOON);
      ofA.addPeer("b", ofB.advertisedAddress());
      ofB.addPeer("a", ofA.advertisedAddress());

      assertThat(a.addNonvoter("b", "server-b", 0, SOON)).succeedsWithin(SOON);
      assertThat(a.addVoter("a", "server-a", 0, SOON)).succeedsWithin(SOON);
    }
  }

  @Test
  void onlyMemberMovesToItsIdAndThenAddsAPeer() throws IOException {
    try (Raft a = leaderAlone();
        Raft b = open("b", builder("b", ofB))) {
      assertThat(a.addVoter("a", "a", 0, SOON)).succeedsWithin(SOON);

      ofA.addPeer("b", ofB.advertisedAddress());
      assertThat(a.addVoter(b.id(), "b", 0, SOON)).succeedsWithin(SOON);
    }
  }

  @Test
  void memberMovesFromOneUnusableAddressToAnother() throws IOException {
    try (Raft a = leaderAlone()) {
      assertThat(a.addNonvoter("b", "raft_2:7001", 0, SOON)).succeedsWithin(SOON);
      assertThat(a.addNonvoter("b", "server-b", 0, SOON)).succeedsWithin(SOON);
    }
  }

  @Test
  void bindHostThatCannotBeAdvertisedMakesTheOtherMembersUnreachable() {
    TcpOptions options = TcpOptions.builder("a", CLUSTER).bind("raft_1", 0).build();
    try (TcpTransport transport = new TcpTransport(options)) {
      transport.members(LABELS);

      assertThat(transport.unreachable()).containsOnlyKeys("b");
      assertThat(transport.unreachable().get("b")).contains("bindHost", "advertisedAddress");
    }
  }

  private Raft leaderAlone() throws IOException {
    Raft a = open("a", builder("a", ofA).bootstrap());
    await().atMost(SOON).until(() -> a.state() == Role.LEADER);
    return a;
  }

  private Raft open(String id, RaftBuilder builder) throws IOException {
    return builder.open(directory.resolve(id), new RaftBuilderTest.Count());
  }

  private static RaftBuilder builder(String id, TcpTransport transport) {
    return Raft.builder(RaftConfig.builder(id).cluster(CLUSTER).build()).transport(transport);
  }

  private static TcpTransport transport(String id) {
    return new TcpTransport(TcpOptions.builder(id, CLUSTER).build());
  }
}
