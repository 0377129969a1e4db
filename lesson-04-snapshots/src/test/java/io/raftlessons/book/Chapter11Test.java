package io.raftlessons.book;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MembershipException;
import io.raftlessons.membership.ReadLevel;
import io.raftlessons.replication.Applied;
import io.raftlessons.replication.RaftException;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.runtime.FreePorts;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.snapshots.RaftBuilder;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Server;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Plays the runs of chapter 11 on the library, with real threads, sockets and disks. */
@Tag("slow")
@Tag("release")
@Timeout(120)
class Chapter11Test {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final long FINGERPRINT = 731_904_268;

  @TempDir Path directory;
  private final Map<String, String> addresses = new HashMap<>();
  private final List<Raft> servers = new ArrayList<>();

  private static RaftConfig config(String id) {
    return RaftConfig.builder(id)
        .cluster(FINGERPRINT)
        .electionTimeout(Duration.ofSeconds(1))
        .heartbeatInterval(Duration.ofMillis(100))
        .build();
  }

  private Raft create(String id, StateMachine shop) throws IOException {
    RaftBuilder builder = Raft.builder(config(id)).listen(address(id));
    Raft server = builder.open(directory.resolve(id), shop);
    servers.add(server);
    return server;
  }

  @Test
  void saleOutlivesTheOnlyServerThatExistedAtItsTime() throws IOException {
    Seats seatsOfS2 = new Seats();
    Raft s0 = create("s0", new Seats());
    Raft s1 = create("s1", new Seats());
    Raft s2 = create("s2", seatsOfS2);
    assertThat(servers).allMatch(server -> voters(server).isEmpty());

    Server first = Configurations.voter("s0", address("s0"));
    Configuration onlyS0 = Configuration.newBuilder().addServers(first).build();
    s0.bootstrapCluster(onlyS0).join();
    awaitLeader(s0);

    Applied sale = s0.apply(bytes("Ada 7")).join();
    assertThat(text(sale.result())).isEqualTo("seat 7 belongs to Ada");

    assertThat(List.of(s1, s2)).map(Raft::state).containsOnly(Role.FOLLOWER);
    s0.addVoter("s1", address("s1"), 0, LIMIT).join();
    s0.addVoter("s2", address("s2"), 0, LIMIT).join();

    await().atMost(LIMIT).until(() -> voters(s1).size() == 3);
    await().atMost(LIMIT).until(() -> s1.indexes().equals(s0.indexes()));
    assertThat(s1.state()).isEqualTo(Role.FOLLOWER);
    assertThat(s1.leader()).hasValue("s0");
    assertThat(s1.getConfiguration().latest().getServersCount()).isEqualTo(3);
    assertThat(s1.indexes().lastApplied()).isGreaterThan(sale.index());

    assertThatThrownBy(() -> sell(s1, "Bob 7"))
        .cause()
        .isInstanceOf(RaftException.NotLeader.class)
        .hasMessage("the leader is s0");
    Applied submitted = s1.submit(bytes("Bob 8"), LIMIT).join();
    assertThat(text(submitted.result())).isEqualTo("seat 8 belongs to Bob");

    s0.leadershipTransferToServer("s1").join();
    awaitLeader(s1);
    s1.removeServer("s0", 0, LIMIT).join();

    s0.close();
    await().atMost(LIMIT).until(() -> voters(s1).equals(List.of("s1", "s2")));
    assertThat(s2.read(ReadLevel.LINEARIZABLE, () -> seatsOfS2.owners.get("7"), LIMIT).join())
        .isEqualTo("Ada");
  }

  @Test
  void serversThatAllBootstrapSellOneSeatUnderTheSameIndexAndTerm() throws IOException {
    Raft s0 = bootstrap("s0", "s0");
    Raft s1 = bootstrap("s1", "s1");
    bootstrap("s2", "s2");
    servers.forEach(Chapter11Test::awaitLeader);

    assertThat(sell(s0, "Ada 7")).isEqualTo("seat 7 belongs to Ada");
    assertThat(sell(s1, "Bob 7")).isEqualTo("seat 7 belongs to Bob");
    await().atMost(LIMIT).until(() -> s1.indexes().equals(s0.indexes()));
  }

  @Test
  void serversThatAllBootstrapWithTheSameListFormOneGroup() throws IOException {
    Configuration.Builder all = Configuration.newBuilder();
    for (String id : List.of("s0", "s1", "s2")) {
      create(id, new Seats());
      all.addServers(Configurations.voter(id, address(id)));
    }
    servers.forEach(server -> server.bootstrapCluster(all.build()).join());

    await().atMost(LIMIT).until(() -> servers.stream().allMatch(s -> s.leader().isPresent()));
    assertThat(servers).filteredOn(server -> server.state() == Role.LEADER).hasSize(1);
  }

  @Test
  void secondRemovalFailsOnlyIfItNamesTheConfigurationThatBothSaw() throws IOException {
    Raft s0 = group(5);
    await().atMost(LIMIT).until(() -> voters(s0).size() == 5);
    long seen = s0.getConfiguration().latestIndex();
    s0.removeServer("s4", seen, LIMIT).join();

    assertThatThrownBy(() -> s0.removeServer("s3", seen, LIMIT).join())
        .hasCauseInstanceOf(MembershipException.class);
    assertThat(voters(s0)).hasSize(4);

    s0.removeServer("s3", 0, LIMIT).join();
    await().atMost(LIMIT).until(() -> voters(s0).size() == 3);
  }

  @Test
  void bootstrapOnANewDiskSellsTheSeatAgainIfTheOldGroupCannotReachIt() throws IOException {
    Raft s1 = groupThatHasSoldToAdaAndLostS0();
    addresses.remove("s0");
    Raft s0 = bootstrap("s0", "new-disk");
    awaitLeader(s0);

    assertThat(sell(s0, "Bob 7")).isEqualTo("seat 7 belongs to Bob");
    assertThat(sell(s1, "Cleo 7")).isEqualTo("seat 7 belongs to Ada");
  }

  @Test
  void shopAnswersAnyOrderAndRestoresItsSales() throws IOException {
    Raft s0 = group(1);
    assertThat(sell(s0, "Ada Lovelace 7")).isEqualTo("seat 7 belongs to Ada Lovelace");
    for (String order : List.of("", " ", "Ada", "Ada ", " 7")) {
      assertThat(sell(s0, order)).startsWith("refused");
    }
    s0.apply(new byte[] {-1, ' ', -2}).join();
    String name = "#Zoë=\\u12\n" + "x".repeat(70_000);
    sell(s0, name + " #8:");
    s0.snapshot().join();
    s0.close();

    Raft restarted = group(1);
    assertThat(sell(restarted, "Bob 7")).isEqualTo("seat 7 belongs to Ada Lovelace");
    assertThat(sell(restarted, "Bob #8:")).isEqualTo("seat #8: belongs to " + name);
  }

  private Raft groupThatHasSoldToAdaAndLostS0() throws IOException {
    Raft s0 = group(3);
    Raft s1 = servers.get(1);
    sell(s0, "Ada 7");
    s0.leadershipTransferToServer("s1").join();
    awaitLeader(s1);
    s0.close();
    return s1;
  }

  @AfterEach
  void closeServers() throws IOException {
    for (Raft server : servers) {
      server.close();
    }
  }

  private Raft bootstrap(String id, String disk) throws IOException {
    Raft server =
        Raft.builder(config(id))
            .listen(address(id))
            .bootstrap()
            .open(directory.resolve(disk), new Seats());
    servers.add(server);
    return server;
  }

  /** Starts a group of voters, and returns its leader s0. */
  private Raft group(int size) throws IOException {
    Raft s0 = bootstrap("s0", "s0");
    awaitLeader(s0);
    for (int number = 1; number < size; number++) {
      String id = "s" + number;
      create(id, new Seats());
      s0.addVoter(id, address(id), 0, LIMIT).join();
    }
    return s0;
  }

  private String address(String id) {
    return addresses.computeIfAbsent(id, unknown -> "127.0.0.1:" + FreePorts.next());
  }

  private static void awaitLeader(Raft server) {
    await().atMost(LIMIT).until(() -> server.state() == Role.LEADER);
  }

  private static List<String> voters(Raft server) {
    return server.getConfiguration().latest().getServersList().stream().map(Server::getId).toList();
  }

  private static String sell(Raft server, String order) {
    return text(server.apply(bytes(order)).join().result());
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, UTF_8);
  }

  /** Gives each seat to the first customer who orders it. */
  private static final class Seats implements StateMachine {
    final Properties owners = new Properties();

    @Override
    public List<byte[]> apply(List<Command> batch) {
      return batch.stream().map(this::order).toList();
    }

    private byte[] order(Command command) {
      String order = text(command.data()).trim();
      int lastSpace = order.lastIndexOf(' ');
      if (lastSpace < 0) {
        return bytes("refused: write a name and a seat");
      }
      String seat = order.substring(lastSpace + 1);
      owners.putIfAbsent(seat, order.substring(0, lastSpace));
      return bytes("seat " + seat + " belongs to " + owners.get(seat));
    }

    @Override
    public Snapshot snapshot() {
      return out -> {
        try (out) {
          owners.store(out, null);
        }
      };
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      owners.clear();
      owners.load(snapshot);
    }
  }
}
