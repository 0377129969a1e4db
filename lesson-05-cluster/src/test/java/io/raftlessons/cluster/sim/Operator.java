package io.raftlessons.cluster.sim;

import io.raftlessons.cluster.node.Node;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import java.util.List;
import java.util.Map;

/**
 * Does to a simulated cluster what an operator does: transfers the leadership of the Raft group,
 * restarts nodes after a planned handover, and gives a node too small a heap.
 */
final class Operator {
  private static final long MILLI = 1_000_000;

  /** How long a node may take to hand over its partitions before it is stopped. */
  private static final long HANDOVER_NANOS = 1_000 * MILLI;

  private final SimWorld world;
  private final SimRandom random;
  private final Map<String, Node> nodes;
  private boolean active = true;

  /** Whether a planned restart has begun and its node has not been started again. */
  private boolean restarting;

  /** Whether a member has a heap without room for data, so that the cluster is full. */
  private boolean full;

  /** The heap of a full cluster: without any room, or with room for a few keys and values. */
  private final long smallHeap;

  /**
   * @param nodes the running nodes; the scenario keeps this map up to date
   */
  Operator(SimWorld world, SimRandom random, Map<String, Node> nodes) {
    this.world = world;
    this.random = random;
    this.nodes = nodes;
    smallHeap = random.chance(0.5) ? 0 : (40 << 20) + random.between(2_000, 8_000);
  }

  void start() {
    actLater();
    if (random.chance(0.3)) {
      resizeHeapLater();
      announceHeap();
    }
  }

  /** Completes the restart that has begun, and begins nothing else. A full cluster stays full. */
  void stop() {
    active = false;
    world.runUntil(Long.MAX_VALUE, () -> !restarting);
  }

  private void actLater() {
    world.after(random.between(MILLI, 1_500 * MILLI), this::act);
  }

  private void act() {
    if (!active) {
      return;
    }
    String id = world.ids().get(random.nextInt(world.ids().size()));
    boolean restart = random.chance(0.5);
    long downtime = random.between(0, 300 * MILLI);
    Node node = nodes.get(id);
    if (node != null && !restart && world.operation()) {
      node.raft().leadershipTransfer().thenRun(() -> world.reach().count("leadership handed over"));
    } else if (node != null && restart && !restarting && world.fault("planned restart of " + id)) {
      restart(id, node, downtime);
    }
    actLater();
  }

  private void restart(String id, Node node, long downtime) {
    restarting = true;
    boolean[] stopped = {false};
    Runnable stop =
        () -> {
          if (!stopped[0]) {
            stopped[0] = true;
            world.crash(id);
            world.after(downtime, () -> startAgain(id));
          }
        };
    world.after(HANDOVER_NANOS, stop);
    node.partitions()
        .handOver()
        .thenRun(
            () -> {
              world.reach().count("partitions handed over");
              // The transfer fails if the node does not lead the Raft group. The node stops anyway.
              node.raft()
                  .leadershipTransfer()
                  .whenComplete((done, failure) -> world.after(0, stop));
            });
  }

  private void startAgain(String id) {
    world.start(id);
    restarting = false;
  }

  private void resizeHeapLater() {
    world.after(
        random.between(50 * MILLI, 1_000 * MILLI),
        () -> {
          if (active) {
            if (full) {
              world.note("the cluster has room again");
              full = false;
            } else if (world.fault("the cluster is full")) {
              world.reach().count("fault: full cluster");
              full = true;
            }
            resizeHeapLater();
          }
        });
  }

  /**
   * Tells each node the heap of the next member, because a node knows its own heap better. Repeats
   * this, because a node that restarts reads the heaps from the Raft group.
   */
  private void announceHeap() {
    List<String> ids = world.ids();
    nodes.forEach(
        (id, node) -> {
          String next = ids.get((ids.indexOf(id) + 1) % ids.size());
          node.capacity()
              .heapsChanged("{\"" + next + "\":" + (full ? smallHeap : Long.MAX_VALUE) + "}");
        });
    world.after(20 * MILLI, this::announceHeap);
  }
}
