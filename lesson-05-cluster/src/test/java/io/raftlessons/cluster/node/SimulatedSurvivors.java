package io.raftlessons.cluster.node;

import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.config.Reads;
import io.raftlessons.cluster.log.TestedLog;
import io.raftlessons.cluster.raft.SharedTransport;
import io.raftlessons.cluster.router.Router;
import io.raftlessons.cluster.services.invoker.AttemptOptions;
import io.raftlessons.cluster.services.machine.ReferenceSuspensionRules;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.StepObserver;
import io.raftlessons.membership.DoubtRule;
import io.raftlessons.replication.SegmentedLogStore;
import io.raftlessons.replication.keyvalue.KeyValueCommands;
import io.raftlessons.replication.keyvalue.wire.Reply;
import io.raftlessons.runtime.DataDirectory;
import io.raftlessons.runtime.Host;
import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.SimHost;
import io.raftlessons.snapshots.SnapshotConfig;
import io.raftlessons.wire.Configuration;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Starts simulated nodes whose disks a recovery can use.
 *
 * @param first the first configuration of the cluster
 * @param interval the number of records between two snapshots
 * @param running the running nodes; the caller removes those that crash
 */
public record SimulatedSurvivors(
    ClusterIdentity cluster, Configuration first, long interval, Map<String, Node> running) {
  private static final long CALL_NANOS = 3_000_000_000L;

  public void start(SimHost host, StepObserver observer, ReachCounters reach) throws IOException {
    start(host, observer, reach, Optional.empty());
  }

  void start(SimHost host, StepObserver observer, ReachCounters reach, Optional<DoubtRule> rule)
      throws IOException {
    DataDirectory.open(host.disk(), "", cluster.fingerprint(), host.id()).close();
    RaftConfig raft = RaftConfig.builder(host.id()).cluster(cluster.fingerprint()).build();
    SnapshotConfig snapshots =
        new SnapshotConfig(Long.MAX_VALUE, Duration.ofSeconds(1), interval, 4_096, 1L << 30);
    Node.Setup setup =
        new Node.Setup(
            RaftParts.REFERENCE.raft(raft, snapshots, observer),
            first,
            SimulatedPartitions.options(cluster.partitions(), TestedLog.PARTS, interval),
            ReferenceSuspensionRules::new,
            Router.MAX_CALLS,
            AttemptOptions.DEFAULTS,
            Long.MAX_VALUE,
            SimulatedSurvivors::logFiles);
    Node node =
        new NodeBuilder(
                setup,
                host,
                new SharedTransport(host.transport()),
                Optional.empty(),
                rule,
                new Resources())
            .build(
                (other, progress) -> SimulatedPartitions.snapshotOf(running.get(other), reach),
                (uri, path, id, listener) -> {
                  throw new IllegalStateException("no service is registered");
                },
                observer::failed);
    running.put(host.id(), node);
  }

  /** Opens the data of a simulated node that has not started. */
  public static StoppedNode open(Host host, ClusterIdentity cluster, String name)
      throws IOException {
    return new StoppedNode(
        host.disk(),
        cluster,
        name,
        Optional.of(host.loop("prealloc")),
        SimulatedSurvivors::logFiles);
  }

  private static SegmentedLogStore.Options logFiles(String directory) {
    return new SegmentedLogStore.Options(directory, 65_536, 65_536, 65_536);
  }

  /** Stores a key through a running node. The future says whether the write was acknowledged. */
  public CompletableFuture<Boolean> put(String node, String key) {
    return running
        .get(node)
        .client()
        .call(KeyValueCommands.put(key, "x"), Optional.empty(), Reads.LEADER, CALL_NANOS)
        .handle((reply, failure) -> reply != null && reply.getStatus() == Reply.Status.OK);
  }
}
