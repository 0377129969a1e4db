package io.raftlessons.cluster.services.sim;

import static java.util.Objects.requireNonNull;

import io.raftlessons.cluster.node.Node;
import io.raftlessons.cluster.partition.PartitionStatus;
import io.raftlessons.core.Role;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.sim.Violation;
import io.raftlessons.snapshots.Raft;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Does what an operator does to a healthy cluster, one change at a time: restarts a node or all of
 * them, demotes a node, or moves its partitions. No closure may run twice because of such a change.
 */
final class PlannedChanges {
  private static final long MILLI = 1_000_000;

  /** A drain waits only for closures, so it must take much less than its limit of ten seconds. */
  private static final long LONGEST_DRAIN = 3 * SimulatedServices.LONG_CLOSURE;

  /** Time in which the partitions return to a node that has restarted. */
  private static final long REBALANCING = 12_000 * MILLI;

  private static final Duration CHANGE_LIMIT = Duration.ofSeconds(5);

  private final SimWorld world;
  private final SimRandom random;
  private final Map<String, Node> servers;
  private final BiConsumer<String, BooleanSupplier> wait;

  /**
   * @param wait runs the world until a condition holds
   */
  PlannedChanges(
      SimWorld world,
      SimRandom random,
      Map<String, Node> servers,
      BiConsumer<String, BooleanSupplier> wait) {
    this.world = world;
    this.random = random;
    this.servers = servers;
    this.wait = wait;
  }

  /** Makes a few changes, and returns when they are over. */
  void play() {
    for (int i = 0; i < 3; i++) {
      wait.accept("elections", this::isHealthy);
      pause();
      String id = world.ids().get(random.nextInt(world.ids().size()));
      int change = random.nextInt(6);
      if (world.operation()) {
        switch (change) {
          case 0, 1 -> restart(id, i == 0);
          case 2, 3 -> demoteAndPromote(id);
          case 4 -> restartAll();
          default -> drain(server(id).partitions().handOver());
        }
      }
    }
  }

  private void restart(String id, boolean awaitsRebalancing) {
    Node node = server(id);
    node.partitions().stopAttempts();
    drain(node.partitions().handOver());
    if (node.raft().state() == Role.LEADER) {
      wait.accept("transfers", node.raft().leadershipTransfer()::isDone);
    }
    world.crash(id);
    pause();
    world.start(id);
    world.reach().count("planned: restart of a node");
    if (awaitsRebalancing && world.runUntil(world.now() + REBALANCING, () -> leadsPartition(id))) {
      world.reach().count("planned: rebalancing");
    }
  }

  private void restartAll() {
    drain(
        CompletableFuture.allOf(
            servers.values().stream()
                .map(node -> node.partitions().stopAttempts())
                .toArray(CompletableFuture<?>[]::new)));
    world.ids().forEach(world::crash);
    world.ids().forEach(world::start);
    world.reach().count("planned: restart of all nodes");
  }

  /** After both changes, the other leaders open new segments and keep their partitions. */
  private void demoteAndPromote(String id) {
    drain(server(id).partitions().handOver());
    change(raft -> raft.demoteVoter(id, 0, CHANGE_LIMIT));
    pause();
    change(raft -> raft.addVoter(id, id, 0, CHANGE_LIMIT));
    world.reach().count("planned: demotion");
  }

  private void change(Function<Raft, CompletableFuture<?>> change) {
    wait.accept("elections", () -> leader().isPresent());
    CompletableFuture<?> made = change.apply(leader().orElseThrow());
    wait.accept("changes of the members", made::isDone);
    if (made.isCompletedExceptionally()) {
      pause();
      change(change);
    }
  }

  private void drain(CompletableFuture<?> drained) {
    if (!world.runUntil(world.now() + LONGEST_DRAIN, drained::isDone)) {
      throw new Violation(
          "DrainEndsWithItsClosures",
          String.format(
              Locale.ROOT,
              "a node still waits for its handlers after %d ms",
              LONGEST_DRAIN / MILLI));
    }
  }

  private void pause() {
    world.runUntil(world.now() + random.between(200 * MILLI, 1_000 * MILLI));
  }

  private Node server(String id) {
    return requireNonNull(servers.get(id));
  }

  private Optional<Raft> leader() {
    return servers.values().stream()
        .map(Node::raft)
        .filter(raft -> raft.state() == Role.LEADER)
        .findFirst();
  }

  private boolean leadsPartition(String id) {
    return servers.containsKey(id)
        && server(id).partitions().status().stream()
            .anyMatch(partition -> partition.mode() == PartitionStatus.Mode.LEADER);
  }

  /** Returns whether all nodes run, and each of them has a copy of every open segment. */
  private boolean isHealthy() {
    return servers.size() == world.ids().size()
        && servers.values().stream()
            .flatMap(node -> node.partitions().status().stream())
            .map(partition -> partition.last().map(last -> last.nodes()).orElse(List.of()))
            .allMatch(nodes -> nodes.containsAll(world.ids()));
  }
}
