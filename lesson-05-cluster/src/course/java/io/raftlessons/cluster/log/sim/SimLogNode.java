package io.raftlessons.cluster.log.sim;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.group.Group;
import io.raftlessons.cluster.log.Chain;
import io.raftlessons.cluster.log.LogConfig;
import io.raftlessons.cluster.log.LogParts;
import io.raftlessons.cluster.log.OpeningDelay;
import io.raftlessons.cluster.log.PartitionLog;
import io.raftlessons.cluster.log.ReadOutcome;
import io.raftlessons.cluster.log.Segment;
import io.raftlessons.cluster.log.driver.LogNode;
import io.raftlessons.cluster.log.sim.AimedFaults.Moment;
import io.raftlessons.cluster.metadata.GroupMetadata;
import io.raftlessons.cluster.metadata.Metadata;
import io.raftlessons.cluster.node.RaftParts;
import io.raftlessons.cluster.raft.RaftMember;
import io.raftlessons.cluster.raft.SharedTransport;
import io.raftlessons.cluster.router.Router;
import io.raftlessons.cluster.services.machine.ReferenceSuspensionRules;
import io.raftlessons.cluster.state.ClusterMachine;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.StepObserver;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MembershipNode;
import io.raftlessons.replication.LogStore;
import io.raftlessons.replication.SegmentedLogStore;
import io.raftlessons.replication.keyvalue.KeyValueMachine;
import io.raftlessons.replication.keyvalue.KeyValuePartitions;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.runtime.FileStableStore;
import io.raftlessons.sim.SimHost;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.snapshots.FileSnapshotStore;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.snapshots.SnapshotConfig;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.SegmentMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A simulated node: a Raft server for the metadata, and the logs of the partitions. It makes the
 * clients' calls at this node, and shows the checks what the node sends, writes and answers.
 */
final class SimLogNode {
  private static final long METADATA_TIMEOUT = 1_000_000_000;

  /** How long this node takes to read the snapshot of another node, in nanoseconds. */
  private static final long SNAPSHOT_NANOS = 20_000_000;

  /** The size of a file of the Raft log. */
  private static final int FILE_BYTES = 16_384;

  private final SimLogCluster cluster;
  private final SimWorld world;
  private final String id;
  private final long disk;
  private final EventLoop observing;
  private final SharedTransport transport;
  private final CopyChecks copies;
  private final List<PartitionReplica> replicas = new ArrayList<>();
  private final LogNode logs;

  /**
   * Opens the stores of a node and starts it.
   *
   * @param directory where the copies are on its disk
   * @param parts the tested implementations
   */
  SimLogNode(
      SimLogCluster cluster, SimHost host, String directory, LogParts parts, StepObserver observer)
      throws IOException {
    this.cluster = cluster;
    world = cluster.world();
    id = host.id();
    observing = host.loop("observing");
    transport = new SharedTransport(host.transport());
    SimRandom random = new SimRandom(host.random().nextLong());
    LogConfig config = cluster.config();
    disk = LogNode.diskId(new FileStableStore(host.disk(), directory), random);
    copies = new CopyChecks(cluster, id, disk);
    for (int number = 0; number < cluster.partitions().size(); number++) {
      replicas.add(new PartitionReplica(number));
    }
    LogStore copyStore =
        new ObservedCopyStore(
            store(host, directory, cluster.settings().copyStoreFileBytes()),
            cluster.unsynced(disk),
            observing,
            copies::synced);
    logs =
        new LogNode(
            config,
            new LogNode.Identity(id, 0, disk),
            host,
            this::send,
            new ObservedMetadata(startRaft(host, random, observer)),
            copyStore,
            new ObservedLogServer(
                parts.server().create(config),
                copies,
                replicas.stream().map(replica -> replica.timer).toList()),
            observer::failed);
    transport.handleSegments(this::receive);
    OpeningDelay delay = new OpeningDelay(config, random);
    logs.start(
        replicas.size(),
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
                world::ids,
                List::of,
                replicas.get(partition),
                cluster.partition(partition).snapshotOf(id),
                now));
  }

  private Metadata startRaft(SimHost host, SimRandom random, StepObserver observer)
      throws IOException {
    // The partitions of this node have no state machines.
    ClusterMachine machine =
        new ClusterMachine(
            new KeyValuePartitions.Division(0, 0),
            KeyValueMachine.Limits.defaults(),
            ReferenceSuspensionRules::new);
    for (PartitionReplica replica : replicas) {
      machine.watch(replica.chainKey, chain -> chainChanged(replica.number, chain));
    }
    FileStableStore stable = new FileStableStore(host.disk(), "raft");
    SegmentedLogStore log = store(host, "raft", FILE_BYTES);
    if (!MembershipNode.hasExistingState(stable, log)) {
      MembershipNode.bootstrapCluster(stable, log, Configurations.ofVoters(world.ids()));
    }
    FileSnapshotStore snapshots =
        FileSnapshotStore.open(
            host.disk(), host::wallClockMillis, FileSnapshotStore.Options.defaults("raft"));
    RaftConfig config =
        RaftConfig.builder(id).electionTimeout(cluster.settings().raftTimeout()).build();
    Raft node =
        Raft.create(
            RaftParts.REFERENCE.raft(config, SnapshotConfig.defaults(), observer),
            machine,
            log,
            stable,
            snapshots,
            transport.on(host));
    Group group =
        new RaftMember(node, machine.group())
            .group(host.loop("group"), transport, 0, random.nextLong() >>> 1);
    return new GroupMetadata(new Router(host.loop("router"), group), METADATA_TIMEOUT);
  }

  private static SegmentedLogStore store(SimHost host, String directory, int fileBytes)
      throws IOException {
    return SegmentedLogStore.open(
        host.disk(),
        host.loop("prealloc-" + directory),
        new SegmentedLogStore.Options(directory + "/log", fileBytes, 65_536, 65_536));
  }

  /** Returns the id of the disk that holds this node's copies. */
  long disk() {
    return disk;
  }

  private void send(Envelope envelope) {
    transport.send(envelope);
    SegmentMessage message = envelope.getSegmentMessage();
    if (message.hasStore()) {
      replicas
          .get(message.getPartition())
          .writer
          .sent(message.getSegment(), message.getStore(), logs.runningTime());
    } else {
      copies.sent(message);
    }
  }

  private void receive(Envelope envelope) {
    replicas.get(envelope.getSegmentMessage().getPartition()).writer.received(envelope);
    logs.receive(envelope);
  }

  private void chainChanged(int partition, String text) {
    cluster.chainChanged(partition, Chain.parse(text));
    if (logs != null) {
      logs.chainChanged(partition, text);
    }
  }

  private void call(int partition, Consumer<LogNode.PartitionCall> task) {
    logs.call(
        partition,
        call -> {
          replicas.get(partition).timer.inspect(call.log(), call.step());
          task.accept(call);
        });
  }

  /** Appends a record if this node leads the partition. */
  void append(int partition, ByteString record) {
    Map<Long, ByteString> pending = replicas.get(partition).pending;
    call(partition, call -> call.log().append(record).ifPresent(lsn -> pending.put(lsn, record)));
  }

  /** Reads at this node if it leads the partition. */
  void read(int partition) {
    PartitionReplica replica = replicas.get(partition);
    long before = replica.checks.acknowledged();
    long began = world.now();
    ReadOutcome answer =
        new ReadOutcome() {
          @Override
          public void readyAt(long lsn) {
            replica.checks.read(id, lsn, before);
            replica.writer.answersRead(began);
          }

          @Override
          public void notLeader() {
            // A refused read cannot be stale, so there is nothing to check.
          }
        };
    call(partition, call -> call.log().readIndex(call.step(), 0, answer));
  }

  /** Hands the partition over to its successor if this node leads it. */
  void handOver(int partition) {
    call(
        partition,
        call -> {
          Optional<String> successor = call.log().successor();
          if (call.log().leads() && successor.isPresent()) {
            world.reach().count("leadership handed over");
            call.log().handOver(call.step(), successor.get());
          }
        });
  }

  /** Takes a snapshot of all partitions, and deletes the records that it contains. */
  void takeSnapshot() {
    cluster.partitions().forEach(partition -> partition.takeSnapshot(id));
    logs.trim(cluster.partitions().stream().mapToLong(p -> p.snapshotOf(id)).toArray());
    cluster.reached(Moment.TRIM, id, "");
  }

  /** Shows the checks what this node asks of the Raft group. */
  private final class ObservedMetadata implements Metadata {
    private final Metadata metadata;

    ObservedMetadata(Metadata metadata) {
      this.metadata = metadata;
    }

    @Override
    public CompletableFuture<Optional<String>> get(String key) {
      TimerChecks timer = replicaOf(key).timer;
      timer.restart();
      return metadata.get(key).whenComplete((text, failure) -> timer.restart());
    }

    @Override
    public CompletableFuture<Boolean> compareAndSet(
        String key, Optional<String> expected, String value) {
      new OpeningChecks(cluster, replicaOf(key).checks, id)
          .proposes(expected.map(Chain::parse).orElse(Chain.EMPTY), Chain.parse(value));
      cluster.reached(Moment.PROPOSAL, id, "");
      return metadata.compareAndSet(key, expected, value).whenComplete((done, e) -> count(done));
    }

    private void count(@Nullable Boolean done) {
      String answer = done == null ? "no answer" : done ? "replaced" : "another node was faster";
      world.reach().count("chain: " + answer);
    }

    private PartitionReplica replicaOf(String key) {
      return replicas.stream().filter(r -> r.chainKey.equals(key)).findFirst().orElseThrow();
    }
  }

  /** Takes the place of one partition's state machine on this node. */
  private final class PartitionReplica implements PartitionLog.Listener {
    final int number;
    final String chainKey;
    final PartitionChecks checks;
    final WriterChecks writer;
    final TimerChecks timer;

    /** The records of clients at this node that are not committed yet, by LSN. */
    final Map<Long, ByteString> pending = new TreeMap<>();

    PartitionReplica(int number) {
      this.number = number;
      chainKey = KeyValuePartitions.chainKey(0, number);
      checks = cluster.partition(number);
      writer = new WriterChecks(cluster, checks, id, disk);
      timer = new TimerChecks(cluster, checks, id);
    }

    @Override
    public void committed(long first, List<ByteString> records) {
      checks.delivered(id, first, records);
      for (int i = 0; i < records.size(); i++) {
        ByteString mine = pending.remove(first + i);
        if (mine != null) {
          checks.acknowledged(first + i, mine);
        }
      }
    }

    @Override
    public void leads(Chain chain) {
      Segment last = chain.last().orElseThrow();
      writer.leads(last);
      cluster.reached(Moment.LEADERSHIP, id, last.id());
    }

    @Override
    public void deposed() {
      pending.clear();
      writer.deposed();
      timer.restart();
    }

    @Override
    public void behind(String node) {
      observing.schedule(SNAPSHOT_NANOS, () -> readSnapshot(node));
    }

    private void readSnapshot(String node) {
      if (!world.isUp(node)) {
        return;
      }
      long lsn = checks.snapshotOf(node);
      logs.call(
          number,
          call -> {
            if (lsn > call.log().next()) {
              world.reach().count("log: caught up with a snapshot");
            }
            checks.skipped(id, lsn);
            call.log().skipTo(lsn);
          });
    }
  }
}
