package io.raftlessons.cluster.log.sim;

import io.raftlessons.cluster.log.Chain;
import io.raftlessons.cluster.log.LogConfig;
import io.raftlessons.cluster.log.LogParts;
import io.raftlessons.cluster.log.Segment;
import io.raftlessons.cluster.log.sim.AimedFaults.Moment;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.StepObserver;
import io.raftlessons.sim.Check;
import io.raftlessons.sim.ElectionChecks;
import io.raftlessons.sim.SimHost;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.SegmentMessage;
import io.raftlessons.wire.Stored;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The nodes of a simulated run, and everything about their logs that outlasts a crash. */
final class SimLogCluster implements Check {
  /**
   * The settings of a run.
   *
   * @param copyStoreFileBytes the size of a file of the copy store; only whole files are deleted
   * @param raftTimeout the minimum election timeout of the Raft group
   */
  record Settings(
      int nodes, int partitions, LogConfig log, int copyStoreFileBytes, Duration raftTimeout) {
    Settings(int nodes, int partitions, LogConfig log, int copyStoreFileBytes) {
      this(nodes, partitions, log, copyStoreFileBytes, RaftConfig.defaults("n1").electionTimeout());
    }
  }

  /** Receives the moments at which a fault matters. */
  interface MomentListener {
    void reached(Moment moment, String node, String segment);
  }

  private final SimWorld world;
  private final Settings settings;
  private final LogParts parts;
  private final List<Check> checks = new ArrayList<>();
  private final List<PartitionChecks> partitions = new ArrayList<>();
  private final Map<String, SimLogNode> nodes = new TreeMap<>();
  private final Map<String, ObservedSegment> segments = new TreeMap<>();

  /**
   * For each disk, the entries of its copy store that may not be durable; see {@link
   * ObservedCopyStore}.
   */
  private final Map<Long, Deque<Entry>> unsynced = new TreeMap<>();

  private final SlowCopies slowCopies;

  private MomentListener moments = (moment, node, segment) -> {};

  /** The node that has lost its copies; "" if none has. */
  private String emptied = "";

  /**
   * Creates a cluster whose nodes are down.
   *
   * @param parts the tested implementations
   */
  SimLogCluster(long seed, Settings settings, LogParts parts) {
    this.settings = settings;
    this.parts = parts;
    slowCopies = new SlowCopies(settings.log());
    List<String> ids = IntStream.rangeClosed(1, settings.nodes()).mapToObj(n -> "n" + n).toList();
    world = new SimWorld(seed, ids, this::start, checks);
    checks.add(new ElectionChecks(world.reach()));
    checks.add(this);
    for (int partition = 0; partition < settings.partitions(); partition++) {
      partitions.add(new PartitionChecks(partition, world));
    }
  }

  private void start(SimHost host, StepObserver observer) throws IOException {
    partitions.forEach(partition -> partition.started(host.id()));
    String directory = host.id().equals(emptied) ? "partitions-2" : "partitions";
    nodes.put(host.id(), new SimLogNode(this, host, directory, parts, observer));
  }

  @Override
  public void crashed(String id) {
    nodes.remove(id);
  }

  @Override
  public void sent(Envelope envelope) {
    slowCopies.sent(envelope, world.now());
    SegmentMessage message = envelope.getSegmentMessage();
    if (message.hasSealed()) {
      count(message.getSealed().getSealed() ? "copy sealed" : "copy refused to be sealed");
    } else if (message.hasStored() && message.getStored().getGap()) {
      count("copy had a gap");
    } else if (message.hasStored() && message.getStored().getState() == Stored.State.SEALED) {
      count("writer met a sealed copy");
    } else if (message.getRecords().getRecordsCount() > 0) {
      count("records read from another node");
    } else if (message.getRecords().getInSnapshots()) {
      count("reader referred to a snapshot");
    }
  }

  private void count(String what) {
    world.reach().count("log: " + what);
  }

  /**
   * Restarts a node with an empty directory for its copies. Its metadata and its snapshots stay. A
   * run may call this method only once, because a record may have only two copies.
   */
  void loseCopies(String id) {
    if (world.fault("copies of " + id + " are lost")) {
      world.reach().count("copies of a node lost");
      emptied = id;
      world.crash(id);
      world.start(id);
    }
  }

  /** Returns whether the chain of a partition names a copy that is lost. */
  boolean namesLostCopy(PartitionChecks partition) {
    SimLogNode node = nodes.get(emptied);
    return partition.chain().segments().stream()
        .filter(segment -> segment.disks().containsKey(emptied))
        .anyMatch(segment -> node == null || !segment.isOn(emptied, node.disk()));
  }

  /** Notes a chain that a node has applied. */
  void chainChanged(int number, Chain chain) {
    PartitionChecks partition = partitions.get(number);
    partition.changed(chain);
    Segment last = chain.last().orElseThrow();
    segment(last.id()).joinedChain(last);
    slowCopies.joinedChain(number, last);
    partition.onEnoughDisks(segment(last.id()).committable());
  }

  /** Lets the faults of this run see all messages and moments. */
  void aim(AimedFaults faults) {
    checks.add(faults);
    moments = faults::reached;
  }

  void reached(Moment moment, String node, String segment) {
    moments.reached(moment, node, segment);
  }

  /** Returns the writer of a partition's last segment; the first node if there is no segment. */
  String leader(int partition) {
    return partition(partition).chain().last().map(Segment::writer).orElse(world.ids().get(0));
  }

  /** Returns a node; empty while it is down. */
  Optional<SimLogNode> node(String id) {
    return Optional.ofNullable(nodes.get(id));
  }

  ObservedSegment segment(String id) {
    return segments.computeIfAbsent(id, ObservedSegment::new);
  }

  Deque<Entry> unsynced(long disk) {
    return unsynced.computeIfAbsent(disk, unknown -> new ArrayDeque<>());
  }

  PartitionChecks partition(int number) {
    return partitions.get(number);
  }

  List<PartitionChecks> partitions() {
    return partitions;
  }

  SlowCopies slowCopies() {
    return slowCopies;
  }

  Settings settings() {
    return settings;
  }

  LogConfig config() {
    return settings.log();
  }

  SimWorld world() {
    return world;
  }
}
