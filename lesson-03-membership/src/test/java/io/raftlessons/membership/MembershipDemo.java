package io.raftlessons.membership;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.replication.RaftException;
import io.raftlessons.replication.SegmentedLogStore;
import io.raftlessons.replication.keyvalue.KeyValueCommands;
import io.raftlessons.replication.keyvalue.KeyValueMachine;
import io.raftlessons.replication.keyvalue.wire.Request;
import io.raftlessons.runtime.FileStableStore;
import io.raftlessons.runtime.FileTrees;
import io.raftlessons.runtime.InmemTransport;
import io.raftlessons.runtime.RealDisk;
import io.raftlessons.runtime.RealHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Shows lesson 3 in one run. A group of one server grows to three, transfers its leadership,
 * removes its leader, and refuses a server whose disk was emptied. The group counts visits during
 * the whole run.
 *
 * <p>Run {@code ./mvnw -q -pl lesson-03-membership -am test -Dtest=MembershipDemoTest}, or call
 * {@link #main} with an empty directory.
 */
final class MembershipDemo {
  private static final Duration SOON = Duration.ofSeconds(60);

  private record Server(
      MembershipNode node,
      FileStableStore stable,
      SegmentedLogStore log,
      RealHost host,
      InmemTransport transport) {
    void stop() throws IOException {
      node.shutdown().join();
      host.close();
      transport.close();
      log.close();
      stable.close();
    }
  }

  private final Path directory;
  private final Consumer<String> say;
  private final TreeMap<String, Server> running = new TreeMap<>();
  private long session;
  private long sequence;

  private MembershipDemo(Path directory, Consumer<String> say) {
    this.directory = directory;
    this.say = say;
  }

  public static void main(String[] args) throws IOException {
    Path directory = args.length > 0 ? Path.of(args[0]) : Files.createTempDirectory("membership");
    run(Files.createDirectories(directory), System.out::println);
  }

  static void run(Path directory, Consumer<String> say) throws IOException {
    new MembershipDemo(directory, say).tell();
  }

  private void tell() throws IOException {
    try {
      grow();
      handOver();
      removeTheLeader();
      emptyADisk();
    } finally {
      for (Server server : running.values()) {
        server.stop();
      }
    }
  }

  private void grow() throws IOException {
    start("s1").bootstrapCluster(Configurations.ofVoters(List.of("s1"))).join();
    session = KeyValueCommands.reply(apply(KeyValueCommands.openSession())).getNumber();
    count();
    start("s2");
    start("s3");
    change("add s2", leader -> leader.addVoter("s2", "s2", 0, SOON));
    change("add s3", leader -> leader.addVoter("s3", "s3", 0, SOON));
    count();
  }

  private void handOver() {
    checkElectionQuorum("s2");
    say.accept("s1 transfers its leadership to s2");
    count();
  }

  private void removeTheLeader() {
    change("s2 removes itself", leader -> leader.removeServer("s2", 0, SOON));
    await().atMost(SOON).until(() -> node("s2").state() == Role.FOLLOWER);
    count();
  }

  private void emptyADisk() throws IOException {
    checkElectionQuorum("s1");
    count();
    requireNonNull(running.remove("s3")).stop();
    FileTrees.delete(directory.resolve("s3"));
    say.accept("s3 is stopped, and its disk is emptied");
    start("s3");
    await().atMost(SOON).until(() -> node("s3").failure().isPresent());
    say.accept("s3 is started and stops: " + node("s3").failure().orElseThrow().getMessage());
  }

  private MembershipNode node(String id) {
    return requireNonNull(running.get(id)).node();
  }

  private MembershipNode start(String id) throws IOException {
    RealDisk disk = new RealDisk(directory.resolve(id));
    FileStableStore stable = new FileStableStore(disk, "");
    InmemTransport transport = new InmemTransport(id);
    for (Server peer : running.values()) {
      transport.connect(peer.transport());
      peer.transport().connect(transport);
    }
    RealHost host = new RealHost(id, transport, disk);
    SegmentedLogStore log =
        SegmentedLogStore.open(
            disk, host.loop("prealloc"), SegmentedLogStore.Options.defaults("log"));
    // With short timeouts, a leader could step down before it hears from the server without data.
    MembershipNode node =
        MembershipNode.start(
            MembershipParts.setup(RaftConfig.hashicorpDefaults(id)),
            stable,
            log,
            new KeyValueMachine(),
            host);
    running.put(id, new Server(node, stable, log, host, transport));
    return node;
  }

  private void count() {
    sequence++;
    Request add = KeyValueCommands.add("visits", 1);
    byte[] command = KeyValueCommands.inSession(add, session, sequence, sequence);
    say.accept("visits: " + KeyValueCommands.reply(apply(command)).getText());
  }

  /** The command belongs to a session, so it counts only once even if it is repeated. */
  private byte[] apply(byte[] command) {
    return await()
        .atMost(SOON)
        .until(() -> attempt(leader -> leader.apply(command)), Optional::isPresent)
        .orElseThrow()
        .result();
  }

  private void change(String what, Function<MembershipNode, CompletableFuture<ChangeResult>> ask) {
    ChangeResult result =
        await().atMost(SOON).until(() -> attempt(ask), Optional::isPresent).orElseThrow();
    say.accept(what + ": " + Configurations.text(result.configuration()));
  }

  private void checkElectionQuorum(String id) {
    await()
        .atMost(SOON)
        .until(
            () -> {
              attempt(leader -> leader.leadershipTransferToServer(id));
              return node(id).state() == Role.LEADER;
            });
  }

  private <T> Optional<T> attempt(Function<MembershipNode, CompletableFuture<T>> ask) {
    try {
      return leader().map(leader -> ask.apply(leader).join());
    } catch (CompletionException e) {
      if (e.getCause() instanceof RaftException) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private Optional<MembershipNode> leader() {
    return running.values().stream()
        .map(Server::node)
        .filter(node -> node.state() == Role.LEADER)
        .findFirst();
  }
}
