package io.raftlessons.emptypage.cost;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Runs the fixed workloads for one solution. {@code docs/learn/plain-raft.md} describes them. */
final class Measurement {
  /** Ticks in which a group finishes the work that an election or a command has left. */
  private static final int SETTLE_TICKS = 30;

  /** The longest interval between heartbeats. Repeated events begin at each tick of it. */
  private static final int PHASES = 10;

  private static final int IDLE_HUNDREDS = 10;
  private static final int CRASHES = 30;
  private static final int COMMANDS = 100;
  private static final int COMMANDS_PER_TICK = 10;
  private static final int CONFLICTS = 1_000;
  private static final int CONFLICTING_TERMS = 10;
  private static final int ROUND_TRIPS_PER_TICK = 10;
  private static final int DOWN_TICKS = 100;
  private static final int CLIENTS = 10;
  private static final int READS = 100;
  private static final int RETRY_TICKS = 50;

  /** The counts of a workload, and whether it was stopped before its end. */
  private record Run(Meter meter, boolean stopped) {
    Figure figure(int total, int count) {
      return Figure.of(total, count, stopped);
    }
  }

  private final Implementation solution;
  private final Map<String, Run> runs = new LinkedHashMap<>();
  private final List<String> notes = new ArrayList<>();

  Measurement(Implementation solution) {
    this.solution = solution;
  }

  Costs measure(List<Cost> rows) {
    Map<Cost, Figure> figures = new LinkedHashMap<>();
    for (Cost cost : rows) {
      Run run = run(cost);
      Meter meter = run.meter();
      figures.put(
          cost,
          switch (cost) {
            case IDLE_MESSAGES -> run.figure(meter.messages, IDLE_HUNDREDS);
            case FAILOVER_TICKS -> run.figure(meter.ticks, CRASHES);
            case COMMIT_TICKS -> run.figure(meter.ticks, PHASES);
            case BURST_MESSAGES -> run.figure(meter.messages, COMMANDS);
            case BURST_ENTRIES -> run.figure(meter.entries, COMMANDS);
            case BURST_SAVES -> run.figure(meter.saves, COMMANDS);
            case REPAIR_ROUND_TRIPS -> run.figure(meter.roundTrips, 1);
            case SNAPSHOTS_SENT -> run.figure(meter.snapshots, 1);
            case READ_MESSAGES -> run.figure(meter.messages, READS);
            case READ_ENTRIES -> run.figure(meter.entries, READS);
          });
    }
    return new Costs(figures, List.copyOf(notes));
  }

  private Run run(Cost cost) {
    return switch (cost) {
      case IDLE_MESSAGES -> runOnce("idle", this::idle);
      case FAILOVER_TICKS -> runOnce("crash", this::crashes);
      case COMMIT_TICKS -> runOnce("single command", this::singleCommands);
      case BURST_MESSAGES, BURST_ENTRIES, BURST_SAVES -> runOnce("burst", this::burst);
      case REPAIR_ROUND_TRIPS -> runOnce("repair", this::repair);
      case SNAPSHOTS_SENT -> runOnce("snapshot", this::snapshot);
      case READ_MESSAGES, READ_ENTRIES -> runOnce("reads", this::reads);
    };
  }

  /** Runs a workload, unless it has run for an earlier row. */
  private Run runOnce(String name, Consumer<Meter> workload) {
    return runs.computeIfAbsent(
        name,
        unused -> {
          Meter meter = new Meter();
          try {
            workload.accept(meter);
            return new Run(meter, false);
          } catch (Stopped stopped) {
            if (!stopped.failure.isEmpty()) {
              notes.add("The workload \"" + name + "\" ends early: " + stopped.failure + ".");
            }
            return new Run(meter, true);
          }
        });
  }

  /** Returns a group that has a leader and no work. */
  private Network settled(Meter meter, long seed) {
    Network network = new Network(solution, meter, seed);
    network.leader();
    network.pass(SETTLE_TICKS);
    return network;
  }

  private void idle(Meter meter) {
    Network network = settled(meter, 0);
    meter.measure(() -> network.pass(100 * IDLE_HUNDREDS));
  }

  /** Uses a new group for each crash, because a solution of stage 1 cannot restart yet. */
  private void crashes(Meter meter) {
    for (int crash = 0; crash < CRASHES; crash++) {
      Network network = settled(meter, crash);
      network.pass(crash % PHASES);
      network.leader().crash();
      meter.measure(network::leader);
    }
  }

  private void singleCommands(Meter meter) {
    Network network = settled(meter, 0);
    for (int phase = 0; phase < PHASES; phase++) {
      String command = "x" + phase;
      Node leader = network.leader();
      leader.propose(command);
      meter.measure(() -> network.await(() -> leader.hasApplied(command)));
      network.pass(SETTLE_TICKS + phase);
    }
  }

  private void burst(Meter meter) {
    Network network = settled(meter, 0);
    meter.measure(() -> replicate(network, COMMANDS));
  }

  /** Proposes commands at the rate of a burst, and waits until the servers have applied them. */
  private static void replicate(Network network, int commands) {
    for (int command = 1; command <= commands; command++) {
      network.leader().propose("x" + command);
      if (command % COMMANDS_PER_TICK == 0) {
        network.pass(1);
      }
    }
    network.awaitApplied("x" + commands);
  }

  /** Starts s2 with entries that only s2 has, from terms in which it has led. */
  private void repair(Meter meter) {
    int lastTerm = CONFLICTING_TERMS + 1;
    List<Entry> kept = new ArrayList<>();
    List<Entry> lost = new ArrayList<>();
    for (int i = 0; i < CONFLICTS; i++) {
      kept.add(new Entry(lastTerm, "x" + i));
      lost.add(new Entry(1 + i * CONFLICTING_TERMS / CONFLICTS, "y" + i));
    }
    Saved right = new Saved(lastTerm, 0, kept);
    Saved wrong = new Saved(lastTerm, RaftServer.NOBODY, lost);
    Network network = new Network(solution, meter, 0, List.of(right, right, wrong));
    Node follower = network.nodes.get(2);
    network.leader().propose("z"); // without a no-op, the leader could not commit the old entries
    for (int round = 1; !hasEntry(follower.saved, CONFLICTS, lastTerm); round++) {
      int before = follower.appendsReceived;
      network.deliver();
      network.deliver();
      meter.roundTrips += follower.appendsReceived > before ? 1 : 0;
      // With a tick for each message, most of the work would be heartbeats to the other follower.
      if (network.isSilent() || round % ROUND_TRIPS_PER_TICK == 0) {
        network.tick();
      }
    }
  }

  private static boolean hasEntry(Saved saved, int index, int term) {
    return saved.log().size() >= index && saved.log().get(index - 1).term() == term;
  }

  private void snapshot(Meter meter) {
    Network network = settled(meter, 0);
    Node leader = network.leader();
    Node follower = network.nodes.get(network.nodes.get(0) == leader ? 1 : 0);
    follower.crash();
    replicate(network, COMMANDS_PER_TICK);
    meter.measure(
        () -> {
          network.nodes.stream().filter(Node::isUp).forEach(Node::compact);
          network.pass(DOWN_TICKS);
          follower.start();
          network.await(() -> follower.lastApplied >= leader.lastApplied);
        });
  }

  private void reads(Meter meter) {
    Network network = settled(meter, 0);
    List<NodeStore> stores =
        network.nodes.stream()
            .map(node -> new NodeStore(node, solution.store().orElseThrow()))
            .toList();
    // A leader without a no-op can confirm reads only after it has committed a write.
    serve(network, stores, List.of(new Request(CLIENTS, 1, "PUT", "k", "v")));
    network.pass(SETTLE_TICKS);
    for (int number = 1; number <= READS / CLIENTS; number++) {
      List<Request> requests = new ArrayList<>();
      for (int client = 0; client < CLIENTS; client++) {
        requests.add(new Request(client, number, "GET", "k", ""));
      }
      meter.measure(() -> serve(network, stores, requests));
    }
  }

  /** Sends requests to the leader, and repeats each of them until a store has answered it. */
  private static void serve(Network network, List<NodeStore> stores, List<Request> requests) {
    List<Request> open = new ArrayList<>(requests);
    for (int tick = 0; !open.isEmpty(); tick++) {
      if (tick % RETRY_TICKS == 0) {
        open.forEach(stores.get(network.nodes.indexOf(network.leader()))::request);
      }
      network.pass(1);
      open.removeIf(request -> stores.stream().anyMatch(store -> store.hasAnswered(request)));
    }
  }
}
