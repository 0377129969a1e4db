package io.raftlessons.cluster.log.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.log.LogConfig;
import io.raftlessons.cluster.log.Segment;
import io.raftlessons.cluster.log.TestedLog;
import io.raftlessons.sim.SimWorld;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Prints when the first segment of a partition leaves the chain. Exercise 5.5 shows this run. */
class TrimDemoTest {
  private static final long SETTLING_NANOS = 3_000_000_000L;

  private final SimLogCluster cluster =
      new SimLogCluster(
          7, new SimLogCluster.Settings(3, 1, LogConfig.defaults(), 65_536), TestedLog.PARTS);
  private final SimWorld world = cluster.world();

  @Test
  void segmentLeavesTheChainWhenEnoughNodesHaveSnapshots() {
    world.ids().forEach(world::start);
    settle();
    append(4);
    snapshot("n2");
    List<Long> firstChain = replaceLeader();
    snapshot("n1");
    snapshot("n3");
    List<Long> secondChain = replaceLeader();

    assertThat(firstChain).containsExactly(1L, 5L);
    assertThat(secondChain).containsExactly(5L);
  }

  private void append(int records) {
    SimLogNode leader = cluster.node(cluster.leader(0)).orElseThrow();
    for (int i = 0; i < records; i++) {
      leader.append(0, ByteString.copyFromUtf8(world.now() + "/" + i));
    }
    settle();
    System.out.println("the leader appends " + records + " records");
  }

  private void snapshot(String node) {
    cluster.node(node).orElseThrow().takeSnapshot();
    settle();
    long last = cluster.partition(0).snapshotOf(node) - 1;
    System.out.println(node + " has snapshots up to record " + last);
  }

  /** Crashes and restarts the leader, and returns the bases of the segments in the new chain. */
  private List<Long> replaceLeader() {
    String leader = cluster.leader(0);
    world.crash(leader);
    settle();
    world.start(leader);
    settle();
    List<Long> bases = cluster.partition(0).chain().segments().stream().map(Segment::base).toList();
    System.out.println("the leader changes, and the segments begin at " + bases);
    return bases;
  }

  private void settle() {
    world.runUntil(world.now() + SETTLING_NANOS);
  }
}
