package io.raftlessons.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.config.Reads;
import io.raftlessons.core.StepObserver;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.DoubtRule;
import io.raftlessons.replication.keyvalue.KeyValueCommands;
import io.raftlessons.replication.keyvalue.wire.Reply;
import io.raftlessons.runtime.CopyMark;
import io.raftlessons.sim.SimDisk;
import io.raftlessons.sim.SimHost;
import io.raftlessons.sim.SimWorld;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the partitions of simulated nodes that return from copies of their directories. */
class CopiedNodeTest {
  private static final long SECOND = 1_000_000_000;
  private static final List<String> IDS = List.of("a", "b", "c");
  private static final ClusterIdentity IDENTITY = new ClusterIdentity("test", 1, true, 3);

  private final SimulatedSurvivors nodes =
      new SimulatedSurvivors(IDENTITY, Configurations.ofVoters(IDS), 1_000_000, new TreeMap<>());
  private final SimWorld world = new SimWorld(1, IDS, this::open, List.of());

  /** The nodes whose mark belongs to another directory. */
  private final Set<String> copies = new TreeSet<>();

  /** The nodes that have a mark. */
  private final Set<String> marked = new TreeSet<>();

  private final List<String> acknowledged = new ArrayList<>();
  private int keys;

  private void open(SimHost host, StepObserver observer) throws IOException {
    String id = host.id();
    boolean isMissing = !marked.contains(id);
    boolean isCopy = !isMissing && copies.contains(id);
    CopyMark mark =
        new CopyMark() {
          @Override
          public boolean isCopy() {
            return isCopy;
          }

          @Override
          public boolean isMissing() {
            return isMissing;
          }

          @Override
          public void renew() {
            copies.remove(id);
            marked.add(id);
          }
        };
    nodes.start(host, observer, world.reach(), Optional.of(new DoubtRule(mark, Duration.ZERO)));
  }

  private void run(int seconds) {
    world.runUntil(world.now() + seconds * SECOND);
  }

  private void start(String... ids) {
    List.of(ids).forEach(world::start);
    run(8);
  }

  /** Writes keys of all partitions, and returns whether all writes were acknowledged. */
  private boolean write(String node) {
    List<CompletableFuture<Boolean>> puts = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      String key = "key " + ++keys;
      puts.add(nodes.put(node, key).thenApply(isDone -> isDone && acknowledged.add(key)));
    }
    run(4);
    return puts.stream().allMatch(put -> put.getNow(false));
  }

  private void assertNothingIsLost() {
    List<CompletableFuture<Reply>> reads =
        acknowledged.stream()
            .map(KeyValueCommands::get)
            .map(
                get ->
                    nodes
                        .running()
                        .get("c")
                        .client()
                        .call(get, Optional.empty(), Reads.LEADER, SECOND))
            .toList();
    run(2);
    assertThat(reads).allMatch(CompletableFuture::isDone);
    assertThat(reads).map(read -> read.join().getStatus()).containsOnly(Reply.Status.OK);
  }

  @BeforeEach
  void startCluster() {
    start("a", "b", "c");
    assertThat(write("a")).isTrue();
  }

  @Test
  void oldCopyAndLaggingNodeDoNotEndSegmentWithoutThirdNode() {
    world.crash("b");
    SimDisk old = world.copyOfDisk("b");
    start("b");
    world.crash("c");
    assertThat(write("a")).isTrue();
    IDS.forEach(world::crash);
    world.setBackDisk("b", old);
    copies.add("b");
    for (String id : List.of("b", "c")) {
      world.network().lose("a", id, message -> message.hasSegmentMessage());
    }

    start("a", "b", "c");
    // The Raft server of b has caught up and renewed the mark, but its partitions stay doubtful.
    assertThat(copies).isEmpty();
    world.crash("b");
    start("b");
    world.network().healAll();
    run(8);

    assertNothingIsLost();
  }

  @Test
  void allNodesReturnFromCopies() {
    IDS.forEach(world::crash);
    copies.addAll(IDS);

    start("a", "b", "c");

    assertNothingIsLost();
  }

  @Test
  void allNodesReturnFromCopiesOfDifferentAges() {
    world.crash("b");
    SimDisk old = world.copyOfDisk("b");
    start("b");
    run(20);
    assertThat(write("a")).isTrue();
    IDS.forEach(world::crash);
    world.setBackDisk("b", old);
    copies.addAll(IDS);

    start("a", "b", "c");

    assertThat(write("a")).isTrue();
    assertNothingIsLost();
  }

  @Test
  void movedNodeCountsAgainSoonAfterItsStart() {
    world.crash("b");
    copies.add("b");
    start("b");

    world.crash("a");

    assertThat(write("c")).isTrue();
    assertNothingIsLost();
  }

  @Test
  void copyWaitsForLostNodeUntilItsMarkIsDeleted() {
    IDS.forEach(world::crash);
    copies.add("b");
    start("b", "c");
    assertThat(write("c")).isFalse();

    world.crash("b");
    marked.remove("b");
    start("b");

    assertThat(write("c")).isTrue();
    assertNothingIsLost();
  }
}
