package io.raftlessons.cluster.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.config.Reads;
import io.raftlessons.cluster.log.LogConfig;
import io.raftlessons.cluster.log.TestedLog;
import io.raftlessons.cluster.node.Node;
import io.raftlessons.cluster.node.NodeBuilder;
import io.raftlessons.cluster.node.Resources;
import io.raftlessons.cluster.node.SimulatedPartitions;
import io.raftlessons.cluster.partition.SnapshotFetcher.Progress;
import io.raftlessons.cluster.raft.SharedTransport;
import io.raftlessons.cluster.router.Router;
import io.raftlessons.cluster.services.invoker.AttemptOptions;
import io.raftlessons.cluster.services.machine.ReferenceSuspensionRules;
import io.raftlessons.cluster.state.ClusterMachine;
import io.raftlessons.cluster.state.ClusterMachine.Content;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.membership.Configurations;
import io.raftlessons.replication.SegmentedLogStore;
import io.raftlessons.replication.keyvalue.KeyValueCommands;
import io.raftlessons.replication.keyvalue.KeyValuePartitions.Division;
import io.raftlessons.sim.SimHost;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.snapshots.SnapshotConfig;
import io.raftlessons.snapshots.SnapshotSource;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Lets n3 return to a simulated cluster that has written records without it. */
@Tag("slow")
@Tag("release")
class SlowSnapshotTest {
  private static final long SECOND = 1_000_000_000;
  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final Division DIVISION = new Division(2, 0);
  private static final int DOWNLOAD_SECONDS = 70;
  private static final int RECORDS_PER_SNAPSHOT = 10;

  private final Map<String, Node> nodes = new TreeMap<>();
  private final SimWorld world =
      new SimWorld(1, NODES, (host, observer) -> start(host, observer::failed), List.of());

  private SnapshotConfig raftSnapshots = SnapshotConfig.defaults();
  private int downloads;

  @Test
  void nodeDownloadsOneSnapshotAndReportsItsProgress() {
    returnAfterWrites();
    await(() -> downloads > 0);
    writeWithoutN3(1, 200);
    CatchUpStatus status = catchingUp().orElseThrow();
    assertThat(status.snapshot().orElseThrow().bytesReceived()).isBetween(15L, 25L);
    assertThat(status.recordsBehind()).isPositive();

    await(() -> catchingUp().isEmpty());
    assertCaughtUp();
    assertThat(downloads).isOne();
  }

  @Test
  void nodeDownloadsNothingWhileTheRaftLeaderSendsItsSnapshot() {
    int bytesPerSecond = 4 << 10;
    raftSnapshots = new SnapshotConfig(1_000, Duration.ofSeconds(1), 1, 1 << 10, bytesPerSecond);
    returnAfterWrites();
    await(() -> catchingUp().flatMap(CatchUpStatus::snapshot).isPresent());
    await(() -> catchingUp().isEmpty());
    assertCaughtUp();
    assertThat(downloads).isZero();
  }

  @Test
  void partitionFetchesOnlyAFewRecordsWhileTheSnapshotIsOnItsWay() {
    returnAfterWrites();
    await(() -> downloads > 0);
    int valueBytes = 8 << 10;
    writeWithoutN3(0, valueBytes);
    world.runUntil(world.now() + 20 * SECOND);
    long fetched = nodes.get("n3").machine().keys().next(0) * valueBytes;
    assertThat(fetched).isBetween(Partition.MAX_FETCHED_BYTES, 2 * Partition.MAX_FETCHED_BYTES);

    await(() -> catchingUp().isEmpty());
    assertCaughtUp();
  }

  /** The leader has these records in memory, and tells n3 of their commit only as it sends them. */
  @Test
  void nodeThatGetsOldRecordsOverAThinLinkIsCatchingUp() {
    NODES.forEach(this::boot);
    write(2, 1, 200);
    world.crash("n3");
    write(5, 1, 8 << 10);
    List.of("n1", "n2").forEach(other -> world.network().limit(other, "n3", 32 << 10));
    boot("n3");
    world.runUntil(world.now() + 5 * SECOND);
    CatchUpStatus status = catchingUp().orElseThrow();
    assertThat(status.recordsBehind()).isGreaterThan(20);
    assertThat(status.snapshot()).as("a download beside the leader's records").isEmpty();

    await(() -> catchingUp().isEmpty());
    assertCaughtUp();
  }

  /** The copy of n3 has deleted the records, although it ends after them. */
  @Test
  void nodeThatHasLostItsSnapshotsFinishesItsDownload() throws IOException {
    NODES.forEach(this::boot);
    write(10, 1, 200);
    world.crash("n3");
    world.disk("n3").rename("snapshots", "lost");
    boot("n3");
    world.runUntil(world.now() + (DOWNLOAD_SECONDS + 5) * SECOND);
    assertThat(downloads).isOne();
    assertCaughtUp();
  }

  private void writeWithoutN3(int partition, int valueBytes) {
    for (String other : List.of("n1", "n2")) {
      world.network().cut(other, "n3");
      world.network().cut("n3", other);
    }
    writeTwoSegments(partition, valueBytes);
    world.network().healAll();
  }

  private void returnAfterWrites() {
    NODES.forEach(this::boot);
    write(2, 1, 200);
    world.crash("n3");
    writeTwoSegments(1, 200);
    boot("n3");
  }

  private void assertCaughtUp() {
    world.runUntil(world.now() + 5 * SECOND);
    assertThat(nodes.get("n3").machine().keys().next())
        .isEqualTo(nodes.get("n1").machine().keys().next());
  }

  private Optional<CatchUpStatus> catchingUp() {
    return nodes.get("n3").partitions().catchingUp();
  }

  /** Writes for 20 seconds. The leader of a segment has its records in memory, so it hands over. */
  private void writeTwoSegments(int partition, int valueBytes) {
    write(5, partition, valueBytes);
    String leader = nodes.get("n1").partitions().status().get(partition).leader().orElseThrow();
    var unused = nodes.get(leader).partitions().handOver();
    write(15, partition, valueBytes);
  }

  /** Writes enough for a snapshot in each of these seconds. */
  private void write(int seconds, int partition, int valueBytes) {
    var puts =
        IntStream.range(0, 1_000)
            .mapToObj(key -> KeyValueCommands.put("key" + key, "x".repeat(valueBytes)))
            .filter(put -> DIVISION.of(put) == partition)
            .limit(seconds * (long) RECORDS_PER_SNAPSHOT);
    puts.forEach(
        put -> {
          var unused = nodes.get("n1").client().call(put, Optional.empty(), Reads.LEADER, SECOND);
          world.runUntil(world.now() + SECOND / RECORDS_PER_SNAPSHOT);
        });
  }

  private void await(BooleanSupplier condition) {
    assertThat(world.runUntil(world.now() + 2 * DOWNLOAD_SECONDS * SECOND, condition)).isTrue();
  }

  private void boot(String id) {
    nodes.remove(id);
    world.start(id);
    await(() -> nodes.containsKey(id));
  }

  private void start(SimHost host, Consumer<Throwable> failed) throws IOException {
    Node.Setup setup =
        new Node.Setup(
            Raft.Setup.reference(RaftConfig.defaults(host.id()), raftSnapshots),
            Configurations.ofVoters(NODES),
            options(),
            ReferenceSuspensionRules::new,
            Router.MAX_CALLS,
            AttemptOptions.DEFAULTS,
            256L << 20,
            directory -> new SegmentedLogStore.Options(directory, 1 << 18, 1 << 18, 1 << 18));
    SharedTransport transport = new SharedTransport(host.transport());
    nodes.put(
        host.id(),
        new NodeBuilder(setup, host, transport, Optional.empty(), new Resources())
            .build(
                this::download,
                (deployment, path, id, listener) -> {
                  throw new IllegalStateException("no service is registered");
                },
                failed));
  }

  /** Returns options with small messages, so that a node needs many requests for its records. */
  private static PartitionOptions options() {
    PartitionOptions usual = SimulatedPartitions.options(DIVISION.count(), TestedLog.PARTS);
    return new PartitionOptions(
        usual.count(),
        new LogConfig(300_000_000, 60_000_000, 50_000_000, 1_024, 4 << 20, 32 << 10, 1),
        usual.parts(),
        usual.limits(),
        usual.keyRetention(),
        usual.leaseNanos(),
        usual.maxStaleness(),
        RECORDS_PER_SNAPSHOT);
  }

  /** Reports one byte each second, and keeps the snapshot open meanwhile as a real node does. */
  private CompletableFuture<Content> download(String from, Consumer<Progress> progress) {
    downloads++;
    for (int second = 1; second <= DOWNLOAD_SECONDS; second++) {
      Progress reached = new Progress(second, DOWNLOAD_SECONDS);
      world.after(second * SECOND, () -> progress.accept(reached));
    }
    CompletableFuture<Content> content = new CompletableFuture<>();
    Raft sender = nodes.get(from).raft();
    sender
        .openSnapshot(sender.latestSnapshot().orElseThrow().getId())
        .thenAccept(source -> world.after(DOWNLOAD_SECONDS * SECOND, () -> read(source, content)));
    return content;
  }

  private static void read(SnapshotSource source, CompletableFuture<Content> content) {
    try (source) {
      content.complete(ClusterMachine.read(source.stream()));
    } catch (IOException e) {
      content.completeExceptionally(e);
    }
  }
}
