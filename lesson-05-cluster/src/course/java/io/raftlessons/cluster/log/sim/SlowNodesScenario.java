package io.raftlessons.cluster.log.sim;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.log.LogConfig;
import io.raftlessons.cluster.log.LogParts;
import io.raftlessons.cluster.log.Segment;
import io.raftlessons.sim.Scenario;
import io.raftlessons.sim.SimDisk;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Simulates partitions on nodes that are far, slow or paused for the whole run. One node restarts.
 * Then all copies must count, each partition must return to its home node, and the partitions must
 * commit records without another change of their leaders.
 */
public final class SlowNodesScenario implements Scenario {
  /** The ways in which nodes are slow. All runs use the default election timeout of 300 ms. */
  public enum Slowness {
    /** The round trip to one node takes 60 to 200 ms. */
    ONE_FAR_NODE,
    /** The round trip between any two nodes takes 100 ms. */
    ALL_NODES_FAR,
    /** A sync of one node takes 60 to 100 ms. */
    ONE_SLOW_DISK,
    /** Each node often stands still for up to 120 ms. */
    BUSY_NODES,
    /** All nodes stand still together, each time for longer than the longest opening delay. */
    PAUSED_MACHINE,
    /** The only node runs for 30 ms, and then stands still for longer than an election timeout. */
    PAUSED_LONE_NODE
  }

  private static final long MILLI = 1_000_000;

  /** How long the cluster may take to reach a required state. A handover needs about 16 s. */
  private static final long BOUND = 60_000 * MILLI;

  /** How long the balanced cluster is watched. A segment could be replaced after five seconds. */
  private static final long CALM = 7_000 * MILLI;

  private final LogParts parts;
  private final Slowness slowness;

  /**
   * @param parts the tested implementations
   */
  public SlowNodesScenario(LogParts parts, Slowness slowness) {
    this.parts = parts;
    this.slowness = slowness;
  }

  @Override
  public String name() {
    return "slow-nodes";
  }

  @Override
  public Run prepare(long seed) {
    int nodes = slowness == Slowness.PAUSED_LONE_NODE ? 1 : 3;
    LogConfig log = LogConfig.defaults();
    SimLogCluster.Settings settings =
        new SimLogCluster.Settings(
            nodes, nodes, log, 65_536, Duration.ofNanos(log.electionTimeoutNanos()));
    return new SlowRun(new SimLogCluster(seed, settings, parts), new SimRandom(~seed));
  }

  private final class SlowRun implements Run {
    private final SimLogCluster cluster;
    private final SimWorld world;
    private final SimRandom random;
    private long appended;

    SlowRun(SimLogCluster cluster, SimRandom random) {
      this.cluster = cluster;
      this.random = random;
      world = cluster.world();
    }

    @Override
    public SimWorld world() {
      return world;
    }

    @Override
    public void play() {
      world.ids().forEach(world::start);
      slowDown();
      appendEvery((random.chance(0.5) ? 40 : 1_000) * MILLI);
      requireProgress();
      restart(anyNode());
      requireProgress();
      require("CopiesCount", "the copy of a running node does not count", this::countsAllCopies);
      require(
          "Balance",
          "the home node does not lead with all copies",
          partition -> isAtHome(partition) && countsAllCopies(partition));
      requireStability();
      requireProgress();
    }

    private void slowDown() {
      switch (slowness) {
        case ONE_FAR_NODE -> world.network().distance(anyNode(), random.between(30, 100) * MILLI);
        case ALL_NODES_FAR -> world.ids().forEach(id -> world.network().distance(id, 25 * MILLI));
        case ONE_SLOW_DISK -> {
          SimDisk.Faults disk = world.diskFaults(anyNode());
          disk.syncNanosMin = 60 * MILLI;
          disk.syncNanosMax = 100 * MILLI;
        }
        case BUSY_NODES -> world.ids().forEach(id -> pauseOften(List.of(id), 20, 120, 300));
        case PAUSED_MACHINE -> pauseOften(world.ids(), 650, 900, 2_000);
        case PAUSED_LONE_NODE -> pauseOften(world.ids(), 350, 600, 30);
      }
    }

    /** Lets nodes alternate between running and standing still. The times are in milliseconds. */
    private void pauseOften(List<String> nodes, long shortest, long longest, long running) {
      long pause = random.between(shortest * MILLI, longest * MILLI);
      world.after(
          running * MILLI,
          () -> {
            nodes.stream().filter(world::isUp).forEach(id -> world.pause(id, pause));
            world.after(pause, () -> pauseOften(nodes, shortest, longest, running));
          });
    }

    private void appendEvery(long nanos) {
      for (int number = 0; number < cluster.partitions().size(); number++) {
        Optional<SimLogNode> leader = cluster.node(cluster.leader(number));
        if (leader.isPresent()) {
          leader.get().append(number, ByteString.copyFromUtf8("r" + ++appended));
        }
      }
      world.after(nanos, () -> appendEvery(nanos));
    }

    /** Keeps a node down until the other nodes lead its partitions. */
    private void restart(String id) {
      world.crash(id);
      if (world.ids().size() > 1) {
        require("Liveness", "no node replaces " + id, p -> !last(p).writer().equals(id));
      }
      world.start(id);
    }

    private void requireProgress() {
      for (PartitionChecks partition : cluster.partitions()) {
        long before = partition.acknowledged();
        if (!world.runUntil(world.now() + BOUND, () -> partition.acknowledged() > before)) {
          throw partition.violation("Liveness", "no record is committed with " + slowness);
        }
      }
    }

    private void requireStability() {
      List<Segment> before = cluster.partitions().stream().map(this::last).toList();
      world.runUntil(world.now() + CALM);
      for (PartitionChecks partition : cluster.partitions()) {
        if (!before.contains(last(partition))) {
          throw partition.violation(
              "Stability", "a segment was opened only because of " + slowness);
        }
      }
    }

    /** Runs until all partitions meet a condition at the same time. */
    private void require(String rule, String otherwise, Predicate<PartitionChecks> condition) {
      world.runUntil(world.now() + BOUND, () -> cluster.partitions().stream().allMatch(condition));
      for (PartitionChecks partition : cluster.partitions()) {
        if (!condition.test(partition)) {
          throw partition.violation(rule, otherwise + " with " + slowness + ": " + last(partition));
        }
      }
    }

    private boolean countsAllCopies(PartitionChecks partition) {
      return last(partition).disks().size() == world.ids().size();
    }

    private boolean isAtHome(PartitionChecks partition) {
      String home = world.ids().get(cluster.partitions().indexOf(partition));
      return last(partition).writer().equals(home);
    }

    private Segment last(PartitionChecks partition) {
      return partition.chain().last().orElseThrow();
    }

    private String anyNode() {
      return world.ids().get(random.nextInt(world.ids().size()));
    }
  }
}
