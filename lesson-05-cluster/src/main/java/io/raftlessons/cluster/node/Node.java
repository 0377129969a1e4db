package io.raftlessons.cluster.node;

import io.raftlessons.cluster.archive.Archive;
import io.raftlessons.cluster.capacity.Capacity;
import io.raftlessons.cluster.capacity.ClusterVersion;
import io.raftlessons.cluster.capacity.KeyCapacity;
import io.raftlessons.cluster.group.Group;
import io.raftlessons.cluster.log.driver.LogNode;
import io.raftlessons.cluster.metadata.GroupMetadata;
import io.raftlessons.cluster.metadata.Metadata;
import io.raftlessons.cluster.partition.KeyExpiry;
import io.raftlessons.cluster.partition.NodeSnapshots;
import io.raftlessons.cluster.partition.PartitionOptions;
import io.raftlessons.cluster.partition.PartitionedServices;
import io.raftlessons.cluster.partition.Partitions;
import io.raftlessons.cluster.raft.MemberNames;
import io.raftlessons.cluster.raft.RaftMember;
import io.raftlessons.cluster.raft.SharedTransport;
import io.raftlessons.cluster.router.Router;
import io.raftlessons.cluster.services.calls.ServiceCalls;
import io.raftlessons.cluster.services.invoker.AttemptOptions;
import io.raftlessons.cluster.services.invoker.ServiceClient;
import io.raftlessons.cluster.services.machine.ClusterMachine;
import io.raftlessons.cluster.services.machine.ClusterMachine.Content;
import io.raftlessons.cluster.services.machine.ServiceMachines;
import io.raftlessons.cluster.services.machine.SuspensionRules;
import io.raftlessons.cluster.services.monitor.CallMonitor;
import io.raftlessons.replication.LogStore;
import io.raftlessons.replication.SegmentedLogStore;
import io.raftlessons.replication.keyvalue.KeyValuePartitions;
import io.raftlessons.replication.keyvalue.KeyValuePartitions.Division;
import io.raftlessons.runtime.FileStableStore;
import io.raftlessons.runtime.Host;
import io.raftlessons.snapshots.FileSnapshotStore;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.snapshots.SnapshotSource;
import io.raftlessons.snapshots.SnapshotStore;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A node without its network ports. It runs on any host, so the simulator tests the same node.
 *
 * @param log the log of the Raft server
 * @param machine the state machine of the Raft server
 * @param group the Raft group, which any node can call
 * @param version stays at the rules of version 0.4 until the owner of the node raises it
 * @param monitor reports calls of registered services that fail, once it is started
 * @param client executes the calls of clients
 */
public record Node(
    LogStore log,
    ClusterMachine machine,
    Raft raft,
    Group group,
    Capacity capacity,
    ClusterVersion version,
    Partitions partitions,
    ServiceCalls services,
    CallMonitor monitor,
    Router client) {
  /** Name of the directory with the log of the Raft server, below the node's directory. */
  static final String LOG = "log";

  /** Name of the directory with the logs of the partitions, below the node's directory. */
  private static final String PARTITIONS = "partitions";

  private static final long SHUTDOWN_SECONDS = 3;
  private static final long METADATA_TIMEOUT_NANOS = 1_000_000_000;

  /** About what a value needs in memory in addition to its bytes in a snapshot. */
  private static final long VALUE_BYTES = 50;

  /** About half of the memory that each value needs in addition while a snapshot is read. */
  private static final long VALUE_BYTES_IN_SNAPSHOT = 20;

  /**
   * The settings of a node.
   *
   * @param first the first configuration of the cluster. A node that has data ignores it. If it is
   *     empty, a node without data waits until it is added to a cluster
   * @param maxCalls maximum number of calls of clients in progress
   * @param attempts how the services of invocations are called
   * @param heap the maximum heap in bytes
   * @param segments returns the options of a log in a directory
   */
  public record Setup(
      Raft.Setup raft,
      Configuration first,
      PartitionOptions partitions,
      SuspensionRules.Factory suspensions,
      int maxCalls,
      AttemptOptions attempts,
      long heap,
      Function<String, SegmentedLogStore.Options> segments) {}

  /** Connects the Raft server with the other nodes. */
  public interface Connection {
    void open(Raft raft, ClusterMachine machine) throws IOException;
  }

  /**
   * Opens the stores of a node and starts it.
   *
   * @param connection is opened before the partitions and services start, because a copied node
   *     must not run them, and a node that hears nobody opens new segments
   * @param archive gets copies of the snapshots, if there is one
   * @param others reads the newest snapshot of another node; the future may complete on any thread
   * @param client opens the streams to registered services
   * @param open gets what must be closed, also if this method fails
   * @param failed is called when the node must stop, unless its Raft server has failed
   * @throws IOException if the data cannot be read, or does not fit into the heap
   */
  public static Node start(
      Setup setup,
      Host host,
      SharedTransport transport,
      Connection connection,
      Optional<Archive> archive,
      Function<String, CompletableFuture<Content>> others,
      ServiceClient client,
      Resources open,
      Consumer<Throwable> failed)
      throws IOException {
    String name = setup.raft().config().localId();
    long cluster = setup.raft().config().cluster();
    PartitionOptions options = setup.partitions();
    // Draw this number before the raft loop starts, because that loop uses the same generator.
    SplittableRandom random = new SplittableRandom(host.random().nextLong());

    // The disk
    FileStableStore stable = open.add(new FileStableStore(host.disk(), ""));
    SegmentedLogStore log =
        open.add(
            SegmentedLogStore.open(
                host.disk(), host.loop("prealloc"), setup.segments().apply(LOG)));
    FileSnapshotStore snapshots =
        FileSnapshotStore.open(
            host.disk(), host::wallClockMillis, FileSnapshotStore.Options.defaults(""));
    // Each of the first nodes writes the same configuration, so they may start in any order.
    if (setup.first().getServersCount() > 0 && !Raft.hasExistingState(stable, log, snapshots)) {
      Raft.bootstrapCluster(stable, log, snapshots, setup.first());
    }
    FileStableStore copiesDisk = open.add(new FileStableStore(host.disk(), PARTITIONS));
    SegmentedLogStore copies =
        open.add(
            SegmentedLogStore.open(
                host.disk(),
                host.loop("prealloc-partitions"),
                setup.segments().apply(PARTITIONS + "/" + LOG)));

    // The state machine
    Division division = new Division(options.count(), cluster);
    ClusterMachine machine = new ClusterMachine(division, options.limits(), setup.suspensions());
    KeyValuePartitions keys = machine.keys();
    ServiceMachines services = machine.services();
    KeyCapacity keyCapacity =
        new KeyCapacity(name, options.keyRetention(), machine::idempotencyKeys);
    Capacity capacity =
        new Capacity(
            name,
            setup.heap(),
            new Capacity.State(
                () -> machine.heapBytes() + VALUE_BYTES_IN_SNAPSHOT * keys.size(),
                services::runningBytes,
                options.count()),
            keyCapacity);
    requireRoom(capacity, snapshots);
    machine.watch(Capacity.HEAPS, capacity::heapsChanged);
    machine.watch(KeyCapacity.RETENTIONS, keyCapacity::retentionsChanged);

    // The Raft group
    NodeSnapshots covered = new NodeSnapshots(snapshots, keys::written, archive);
    Raft raft = Raft.create(setup.raft(), machine, log, stable, covered, transport.on(host));
    open.add(() -> raft.shutdown().get(SHUTDOWN_SECONDS, TimeUnit.SECONDS));
    connection.open(raft, machine);
    Group group =
        new RaftMember(raft, machine.group(), capacity)
            .group(host.loop("group"), transport, cluster, random.nextLong() >>> 1);
    Router router = new Router(host.loop("router"), group);
    open.add(router::close);
    Metadata metadata = new GroupMetadata(router, METADATA_TIMEOUT_NANOS);
    MemberNames members = new MemberNames(raft);
    capacity.publish(metadata, members::all, host.loop("router"));
    ClusterVersion version = new ClusterVersion(metadata, host.loop("router"));
    host.loop("apply")
        .execute(
            () ->
                machine.watch(
                    ClusterVersion.KEY,
                    value -> {
                      version.stored();
                      capacity.describeRoom();
                    }));

    // The partitions
    LogNode.Identity self = new LogNode.Identity(name, cluster, LogNode.diskId(copiesDisk, random));
    LogNode logs =
        new LogNode(
            options.log(),
            self,
            host,
            transport::send,
            metadata,
            copies,
            options.parts().server().create(options.log()),
            failed);
    open.add(() -> logs.stop().get(SHUTDOWN_SECONDS, TimeUnit.SECONDS));
    Partitions partitions =
        new Partitions(
            options, host, random, raft, transport, self, logs, metadata, machine, covered,
            capacity, others, failed);

    new KeyExpiry(host.loop("apply"), partitions, machine, capacity).start();

    // The registered services
    PartitionedServices registered =
        new PartitionedServices(host, raft, group, partitions, services, client, setup.attempts());
    open.add(registered::close);

    // The calls of clients
    Router calls =
        new Router(host.loop("router"), partitions.groups(), division::of, setup.maxCalls());
    return new Node(
        log,
        machine,
        raft,
        group,
        capacity,
        version,
        partitions,
        registered.calls(),
        registered.monitor(),
        calls);
  }

  /** Fails if the newest readable snapshot does not fit into the heap. */
  private static void requireRoom(Capacity capacity, SnapshotStore snapshots) throws IOException {
    for (SnapshotMeta snapshot : snapshots.list()) {
      long values;
      try (SnapshotSource source = snapshots.open(snapshot.getId());
          InputStream in = source.stream()) {
        values = ClusterMachine.countValues(in);
      } catch (IOException e) {
        continue; // Raft reports the damage, and starts from an older snapshot or the log.
      }
      capacity.requireRoom(snapshot.getSize() + VALUE_BYTES * values);
      return;
    }
  }

  /** Returns the names of all members of the cluster. */
  List<String> members() {
    return new MemberNames(raft).all();
  }
}
