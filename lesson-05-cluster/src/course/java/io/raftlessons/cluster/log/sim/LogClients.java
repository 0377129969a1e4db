package io.raftlessons.cluster.log.sim;

import com.google.protobuf.ByteString;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import java.util.Optional;

/**
 * Uses the logs of a simulated cluster as the rest of a node does: appends records, reads, hands
 * partitions over, and takes snapshots.
 */
final class LogClients {
  private static final long MILLI = 1_000_000;

  private final SimLogCluster cluster;
  private final SimWorld world;
  private final SimRandom random;

  /** The probability that a node takes a snapshot at the time of a call; 0 in some runs. */
  private final double snapshots;

  /** Whether leaders hand over, and whether records come in bursts. */
  private boolean restless = true;

  /** Counts the calls of {@link #stop}. A scheduled call of an earlier round is dropped. */
  private int round;

  private long appended;

  LogClients(SimLogCluster cluster, SimRandom random) {
    this.cluster = cluster;
    this.random = random;
    world = cluster.world();
    snapshots = random.chance(0.3) ? 0 : random.nextDouble() * 0.15;
  }

  void start() {
    callLater(round, 40 * MILLI);
  }

  /** Makes few calls, for a long run. */
  void startSlowly() {
    callLater(round, 400 * MILLI);
  }

  /** Ends the handovers and the bursts of records, because both can cause a new segment. */
  void stopHandoversAndBursts() {
    restless = false;
  }

  void stop() {
    round++;
  }

  String anyNode() {
    return world.ids().get(random.nextInt(world.ids().size()));
  }

  /** Lets the leader of a partition hand it over to its successor. */
  void handOver(int partition) {
    cluster.node(cluster.leader(partition)).ifPresent(node -> node.handOver(partition));
  }

  private void callLater(int ofRound, long longestPause) {
    world.after(
        random.between(MILLI, longestPause),
        () -> {
          if (ofRound == round) {
            call();
            callLater(ofRound, longestPause);
          }
        });
  }

  private void call() {
    int partition = random.nextInt(cluster.partitions().size());
    // Calls at other nodes reach former leaders that do not know of their successors yet.
    Optional<SimLogNode> called =
        cluster.node(random.chance(0.4) ? cluster.leader(partition) : anyNode());
    double kind = random.nextDouble();
    int records = restless && random.chance(0.2) ? (int) random.between(2, 8) : 1;
    if (called.isPresent() && world.operation()) {
      SimLogNode node = called.get();
      if (kind < 0.7) {
        for (int i = 0; i < records; i++) {
          node.append(partition, ByteString.copyFromUtf8("r" + ++appended));
        }
      } else if (kind < 0.98 || !restless) {
        node.read(partition);
      } else {
        node.handOver(partition);
      }
    }
    Optional<SimLogNode> other = cluster.node(anyNode());
    if (random.chance(snapshots) && other.isPresent() && world.operation()) {
      other.get().takeSnapshot();
    }
  }
}
