package io.raftlessons.cluster.log.sim;

import io.raftlessons.cluster.log.AbstractSequencer;
import io.raftlessons.cluster.log.LogConfig;
import io.raftlessons.cluster.log.LogParts;
import io.raftlessons.cluster.log.Segment;
import io.raftlessons.sim.Nemesis;
import io.raftlessons.sim.Scenario;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.sim.Violation;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Simulates the logs of partitions on three to five nodes, with random and with {@linkplain
 * AimedFaults aimed} faults. Clients append records and read, leaders hand over, and nodes take
 * snapshots and delete records. After the faults have ended, one node may stop for good. Each
 * partition must then commit records soon, and the running nodes must deliver everything.
 */
public final class PartitionLogScenario implements Scenario {
  private static final long MILLI = 1_000_000;

  /**
   * How long a partition may take to commit a record after all faults have ended. An attempt to
   * open a segment waits three seconds for a node that has stopped.
   */
  private static final long LIVENESS_BOUND = 10_000 * MILLI;

  /** How long a node may take to catch up. It waits up to 30 seconds between two snapshots. */
  private static final long FOLLOWING_BOUND = 120_000 * MILLI;

  /**
   * How long a fault usually has an effect. A node that was missing joins the next segment, and a
   * segment lasts at least five seconds. Ten seconds later, a partition returns to its home node.
   */
  private static final long ECHO = 25_000 * MILLI;

  /** The part of {@link #ECHO} in which a leader includes a node that was missing. */
  private static final long REJOIN = 10_000 * MILLI;

  private static final long CALM = 2_000 * MILLI;

  /** The share of the runs that wait for {@link #ECHO}, which costs more than the rest of a run. */
  private static final double LONG_RUNS = 0.08;

  private final LogParts parts;

  /**
   * @param parts the tested implementations
   */
  public PartitionLogScenario(LogParts parts) {
    this.parts = parts;
  }

  @Override
  public String name() {
    return "partition-log";
  }

  @Override
  public Run prepare(long seed) {
    SimRandom random = new SimRandom(~seed);
    return new LogRun(new SimLogCluster(seed, settings(random), parts), random);
  }

  /**
   * Returns random settings. The limits are often so small that nodes fall behind, records are read
   * from disk, and the records that a new leader copies need several messages.
   */
  private static SimLogCluster.Settings settings(SimRandom random) {
    int nodes = random.chance(0.6) ? 3 : (int) random.between(4, 5);
    LogConfig usual = LogConfig.defaults();
    boolean small = random.chance(0.5);
    LogConfig log =
        new LogConfig(
            usual.electionTimeoutNanos(),
            usual.heartbeatNanos(),
            usual.graceNanos(),
            small ? 16 : usual.maxUncommittedRecords(),
            small ? 60 : usual.maxUncommittedBytes(),
            small ? (int) random.between(6, 12) : usual.maxMessageBytes(),
            random.chance(0.1) ? nodes : 1);
    return new SimLogCluster.Settings(
        nodes, random.chance(0.7) ? 1 : 2, log, random.chance(0.5) ? 1_024 : 16_384);
  }

  private static final class LogRun implements Run {
    private final SimLogCluster cluster;
    private final SimWorld world;
    private final SimRandom random;
    private final LogClients clients;

    LogRun(SimLogCluster cluster, SimRandom random) {
      this.cluster = cluster;
      this.random = random;
      world = cluster.world();
      clients = new LogClients(cluster, random.split());
    }

    @Override
    public SimWorld world() {
      return world;
    }

    @Override
    public void play() {
      world.ids().forEach(world::start);
      clients.start();
      causeFaults();
      if (cluster.config().minCopies() < world.ids().size() && random.chance(0.6)) {
        stopNodeForGood();
      }
      checkProgress();
      clients.stop();
      checkFollowing();
      if (random.chance(LONG_RUNS)) {
        checkStability();
      }
    }

    /** Half of the runs have only aimed faults, so that no other fault ends their effect early. */
    private void causeFaults() {
      Nemesis nemesis = new Nemesis(world);
      AimedFaults aimed = new AimedFaults(cluster, nemesis, random.split());
      cluster.aim(aimed);
      aimed.start();
      if (random.chance(0.5)) {
        nemesis.start();
      }
      world.runUntil(random.between(1_500, 6_000) * MILLI);
      aimed.stop();
      clients.stopHandoversAndBursts();
      world.runUntil(nemesis.stop());
    }

    /** Stops a leader or another node, often in the middle of a handover. */
    private void stopNodeForGood() {
      world.reach().count("node down for good");
      world.runUntil(world.now() + random.between(0, 700) * MILLI);
      String down = random.chance(0.5) ? cluster.leader(0) : clients.anyNode();
      if (random.chance(0.5)) {
        clients.handOver(0);
        world.runUntil(world.now() + random.between(0, 10 * MILLI));
      }
      world.crash(down);
    }

    private void checkProgress() {
      for (PartitionChecks partition : cluster.partitions()) {
        BooleanSupplier commits = partition.commitsNewRecord();
        if (!world.runUntil(world.now() + LIVENESS_BOUND, commits)
            && cluster.namesLostCopy(partition)) {
          world.ids().forEach(world::start); // Too few copies are left without the stopped node.
          world.runUntil(world.now() + LIVENESS_BOUND, commits);
        }
        if (!commits.getAsBoolean()) {
          throw partition.violation("Liveness", "no record is committed after all faults ended");
        }
      }
    }

    private void checkFollowing() {
      for (PartitionChecks partition : cluster.partitions()) {
        if (cluster.namesLostCopy(partition)) {
          world.ids().forEach(world::start); // Only the stopped node may have some old records.
        }
        List<String> running = world.ids().stream().filter(world::isUp).toList();
        if (!world.runUntil(world.now() + FOLLOWING_BOUND, () -> partition.complete(running))) {
          throw partition.violation("Following", "a node has not delivered all committed records");
        }
      }
    }

    private void checkStability() {
      world.reach().count("long run without faults");
      clients.startSlowly();
      awaitEndOfEcho();
      List<Long> versions = versions();
      world.runUntil(world.now() + CALM);
      if (!versions.equals(versions())) {
        throw new Violation(
            "Stability", "a segment was opened without a fault: " + versions + ", " + versions());
      }
      clients.stop();
      checkFollowing();
    }

    /** Runs until no fault can still make a correct leader open a segment. */
    private void awaitEndOfEcho() {
      long end = world.now() + ECHO;
      List<Long> acknowledged =
          cluster.partitions().stream().map(PartitionChecks::acknowledged).toList();
      world.runUntil(world.now() + REJOIN);
      if (IntStream.range(0, acknowledged.size())
          .anyMatch(partition -> leavesOutSlowNode(partition, acknowledged.get(partition)))) {
        world.reach().count("node left out as too slow");
        end += AbstractSequencer.RETRY_AGE_NANOS;
      }
      world.runUntil(end);
    }

    /** Returns whether a running node lags in the last segment, and may count as too slow. */
    private boolean leavesOutSlowNode(int partition, long acknowledged) {
      Segment last = cluster.partition(partition).chain().last().orElseThrow();
      return world.ids().stream()
          .filter(world::isUp)
          .filter(node -> !keepsUp(last, node, acknowledged))
          .anyMatch(node -> cluster.slowCopies().mayBeTooSlow(partition, last, node));
    }

    /** Returns whether a node's copy counts in a segment, and has grown to an LSN. */
    private boolean keepsUp(Segment segment, String node, long lsn) {
      Long disk = segment.disks().get(node);
      return disk != null && cluster.segment(segment.id()).on(disk).tail >= lsn;
    }

    private List<Long> versions() {
      return cluster.partitions().stream().map(partition -> partition.chain().version()).toList();
    }
  }
}
