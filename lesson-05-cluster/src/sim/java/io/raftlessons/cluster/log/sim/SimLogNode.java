package io.raftlessons.cluster.log.sim;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.Group;
import io.raftlessons.cluster.capacity.Capacity;
import io.raftlessons.cluster.log.Chain;
import io.raftlessons.cluster.log.LogConfig;
import io.raftlessons.cluster.log.LogParts;
import io.raftlessons.cluster.log.LogServer;
import io.raftlessons.cluster.log.OpeningDelay;
import io.raftlessons.cluster.log.PartitionLog;
import io.raftlessons.cluster.log.driver.LogNode;
import io.raftlessons.cluster.metadata.GroupMetadata;
import io.raftlessons.cluster.metadata.Metadata;
import io.raftlessons.cluster.node.RaftParts;
import io.raftlessons.cluster.raft.RaftMember;
import io.raftlessons.cluster.raft.SharedTransport;
import io.raftlessons.cluster.router.Router;
import io.raftlessons.cluster.services.machine.ClusterMachine;
import io.raftlessons.cluster.services.machine.ReferenceSuspensionRules;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.StepObserver;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MembershipNode;
import io.raftlessons.replication.SegmentedLogStore;
import io.raftlessons.replication.keyvalue.KeyValueMachine;
import io.raftlessons.replication.keyvalue.KeyValuePartitions;
import io.raftlessons.runtime.FileStableStore;
import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.SimHost;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.snapshots.FileSnapshotStore;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.snapshots.SnapshotConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * A simulated node: a Raft server for the metadata, and the logs of the partitions. It makes the
 * clients' calls at this node.
 */
final class SimLogNode {
  private static final long METADATA_TIMEOUT = 1_000_000_000;

  /** The records of clients at this node that are not committed yet, by partition and LSN. */
  private final List<Map<Long, ByteString>> pending = new ArrayList<>();

  private final String id;
  private final List<PartitionChecks> checks;
  private final LogNode logs;
  private final long disk;

  /**
   * Opens the stores of a node and starts it.
   *
   * @param ids all nodes
   * @param random the random numbers of this node
   * @param directory where the copies are on its disk
   * @param config the settings of the logs
   * @param parts the tested implementations
   * @param reach counts what Raft answers
   */
  SimLogNode(
      SimHost host,
      List<String> ids,
      SimRandom random,
      String directory,
      LogConfig config,
      LogParts parts,
      List<PartitionChecks> checks,
      ReachCounters reach,
      StepObserver observer)
      throws IOException {
    this.id = host.id();
    this.checks = checks;
    SharedTransport transport = new SharedTransport(host.transport());
    // The partitions of this node have no state machines.
    ClusterMachine machine =
        new ClusterMachine(
            new KeyValuePartitions.Division(0, 0),
            KeyValueMachine.Limits.defaults(),
            ReferenceSuspensionRules::new);
    for (int number = 0; number < checks.size(); number++) {
      int partition = number;
      machine.watch(
          KeyValuePartitions.chainKey(0, number), chain -> chainChanged(partition, chain));
    }
    FileStableStore stable = new FileStableStore(host.disk(), "raft");
    SegmentedLogStore log = store(host, "raft/log", "prealloc");
    if (!MembershipNode.hasExistingState(stable, log)) {
      MembershipNode.bootstrapCluster(stable, log, Configurations.ofVoters(ids));
    }
    FileSnapshotStore snapshots =
        FileSnapshotStore.open(
            host.disk(), host::wallClockMillis, FileSnapshotStore.Options.defaults("raft"));
    SegmentedLogStore copies = store(host, directory + "/log", "prealloc-partitions");
    disk = LogNode.diskId(new FileStableStore(host.disk(), directory), random);
    long firstRequest = random.nextLong() >>> 1;
    Raft node =
        Raft.create(
            RaftParts.REFERENCE.raft(
                RaftConfig.defaults(host.id()), SnapshotConfig.defaults(), observer),
            machine,
            log,
            stable,
            snapshots,
            transport.on(host));
    Group group =
        new RaftMember(node, machine.group(), new Capacity("", Long.MAX_VALUE, () -> 0))
            .group(host.loop("group"), transport, 0, firstRequest);
    Router router = new Router(host.loop("router"), group);
    LogServer server = parts.server().create(config);
    logs =
        new LogNode(
            config,
            new LogNode.Identity(id, 0, disk),
            host,
            transport::send,
            counting(new GroupMetadata(router, METADATA_TIMEOUT), reach),
            copies,
            server,
            observer::failed);
    transport.handleSegments(logs::receive);
    checks.forEach(partition -> pending.add(new TreeMap<>()));
    OpeningDelay delay = new OpeningDelay(config, random);
    logs.start(
        checks.size(),
        (partition, own, now) ->
            new PartitionLog(
                config,
                parts,
                partition,
                id,
                disk,
                random,
                delay,
                own,
                () -> ids,
                new Listener(partition),
                1,
                now));
  }

  /** Returns the id of the disk that holds this node's copies. */
  long disk() {
    return disk;
  }

  private static Metadata counting(Metadata metadata, ReachCounters reach) {
    return new Metadata() {
      @Override
      public CompletableFuture<Optional<String>> get(String key) {
        return metadata.get(key);
      }

      @Override
      public CompletableFuture<Boolean> compareAndSet(
          String key, Optional<String> expected, String value) {
        return metadata
            .compareAndSet(key, expected, value)
            .whenComplete(
                (done, failure) ->
                    reach.count(
                        done == null
                            ? "chain: no answer"
                            : done ? "chain: replaced" : "chain: another node was faster"));
      }
    };
  }

  private static SegmentedLogStore store(SimHost host, String directory, String loop)
      throws IOException {
    return SegmentedLogStore.open(
        host.disk(),
        host.loop(loop),
        new SegmentedLogStore.Options(directory, 65_536, 65_536, 65_536));
  }

  private void chainChanged(int partition, String text) {
    checks.get(partition).changed(Chain.parse(text));
    if (logs != null) {
      logs.chainChanged(partition, text);
    }
  }

  /** Appends a record if this node leads the partition. */
  void append(int partition, ByteString record) {
    logs.call(
        partition,
        call -> {
          OptionalLong lsn = call.log().append(record);
          lsn.ifPresent(at -> pending.get(partition).put(at, record));
        });
  }

  /** Reads at this node if it leads the partition. */
  void read(int partition) {
    PartitionChecks check = checks.get(partition);
    long before = check.acknowledged();
    logs.call(
        partition,
        call ->
            call.log()
                .readIndex(
                    call.step(),
                    0,
                    index -> {
                      if (index >= 0) {
                        check.read(id, index, before);
                      }
                    }));
  }

  /** Hands the leadership of the partition over if this node has it. */
  void handOver(int partition, String to) {
    logs.call(
        partition,
        call -> {
          if (call.log().leads()) {
            call.log().handOver(call.step(), to);
          }
        });
  }

  private final class Listener implements PartitionLog.Listener {
    private final int partition;

    Listener(int partition) {
      this.partition = partition;
    }

    @Override
    public void committed(long first, List<ByteString> records) {
      checks.get(partition).delivered(id, first, records);
      for (int i = 0; i < records.size(); i++) {
        ByteString mine = pending.get(partition).remove(first + i);
        if (mine != null) {
          checks.get(partition).acknowledged(first + i, mine);
        }
      }
    }

    @Override
    public void deposed() {
      pending.get(partition).clear();
    }
  }
}
