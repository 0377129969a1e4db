package io.raftlessons.emptypage.cost;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.check.Implementation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** Three servers and their messages. Only the messages to a server that is down are lost. */
final class Network {
  static final int SERVERS = 3;
  static final Saved EMPTY = new Saved(0, RaftServer.NOBODY, List.of());

  private record Post(int from, int to, Object message) {}

  final Implementation solution;
  final Meter meter;
  final List<Node> nodes = new ArrayList<>();
  private List<Post> inFlight = new ArrayList<>();

  /** Starts three new servers. */
  Network(Implementation solution, Meter meter, long seed) {
    this(solution, meter, seed, List.of(EMPTY, EMPTY, EMPTY));
  }

  /** Starts a server from each saved state. */
  Network(Implementation solution, Meter meter, long seed, List<Saved> disks) {
    this.solution = solution;
    this.meter = meter;
    SplittableRandom seeds = new SplittableRandom(seed);
    for (Saved disk : disks) {
      nodes.add(new Node(this, nodes.size(), disk, new SplittableRandom(seeds.nextLong())));
    }
    nodes.forEach(Node::start);
  }

  void post(int from, int to, Object message) {
    if (to >= 0 && to < SERVERS) { // from lesson 3 on, a server may send to one that does not run
      inFlight.add(new Post(from, to, message));
    }
  }

  boolean isSilent() {
    return inFlight.isEmpty();
  }

  /** Delivers the messages that are in flight at the call. */
  void deliver() {
    List<Post> due = inFlight;
    inFlight = new ArrayList<>();
    due.forEach(post -> nodes.get(post.to()).receive(post.from(), post.message()));
  }

  void tick() {
    meter.ticked();
    nodes.forEach(Node::tick);
  }

  /** Lets some ticks pass. Each message takes one tick. */
  void pass(int ticks) {
    for (int i = 0; i < ticks; i++) {
      deliver();
      tick();
    }
  }

  /** Lets ticks pass until a condition holds. The meter stops a wait that never ends. */
  void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      pass(1);
    }
  }

  /** Returns the leader, and first waits until there is exactly one. */
  Node leader() {
    await(() -> onlyLeader().isPresent());
    return onlyLeader().orElseThrow();
  }

  private Optional<Node> onlyLeader() {
    List<Node> leaders = nodes.stream().filter(Node::isLeader).toList();
    return leaders.size() == 1 ? Optional.of(leaders.get(0)) : Optional.empty();
  }

  /** Waits until each server that is up has applied a command. */
  void awaitApplied(String command) {
    await(() -> nodes.stream().allMatch(node -> !node.isUp() || node.hasApplied(command)));
  }
}
