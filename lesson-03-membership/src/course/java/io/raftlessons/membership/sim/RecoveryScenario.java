package io.raftlessons.membership.sim;

import io.raftlessons.core.Effects;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.RaftCore;
import io.raftlessons.core.Role;
import io.raftlessons.core.StepObserver;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MembershipNode;
import io.raftlessons.membership.ReadLevel;
import io.raftlessons.replication.sim.CountingMachine;
import io.raftlessons.replication.sim.LogChecks;
import io.raftlessons.replication.sim.SimService;
import io.raftlessons.replication.sim.SimStores;
import io.raftlessons.sim.Check;
import io.raftlessons.sim.Nemesis;
import io.raftlessons.sim.Scenario;
import io.raftlessons.sim.SimHost;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.sim.Violation;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.HardState;
import io.raftlessons.wire.Server;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * The simulation of a recovery. A group seems to have lost its majority, and an operator recovers
 * the other servers. But the lost servers run again, and together they are a majority of the former
 * group. They must stop, and the recovered group must keep everything that it acknowledges.
 */
final class RecoveryScenario implements Scenario {
  private static final long MILLI = 1_000_000;
  private static final long LIVENESS_BOUND = 20_000 * MILLI;

  private final BiFunction<RaftConfig, StepObserver, MembershipNode.Setup> setups;

  /**
   * @param setups returns the settings and parts of a server
   */
  public RecoveryScenario(BiFunction<RaftConfig, StepObserver, MembershipNode.Setup> setups) {
    this.setups = setups;
  }

  @Override
  public String name() {
    return "recovery";
  }

  @Override
  public Run prepare(long seed) {
    return new RecoveryRun(seed);
  }

  private final class RecoveryRun implements Run, Check {
    private final SimRandom random;
    private final SimWorld world;
    private final SimStores stores;
    private final LogChecks logs;
    private final SimService service;
    private final Configuration former;
    private final Configuration remaining;

    /** The members of the recovered group, including the server that is added to it. */
    private final Set<String> members;

    /** Whether the servers come from a version that stored no id of the group. */
    private final boolean released;

    private final TreeMap<String, MembershipServer> running = new TreeMap<>();
    private final Set<String> recovered = new TreeSet<>();

    /** The lost servers that have stopped for good. */
    private final Set<String> leftOut = new TreeSet<>();

    private boolean lost;

    RecoveryRun(long seed) {
      random = new SimRandom(~seed);
      int size = random.chance(0.5) ? 3 : 5;
      List<String> ids = IntStream.rangeClosed(1, size + 1).mapToObj(i -> "n" + i).toList();
      List<String> kept = ids.subList(0, 1 + random.nextInt(size / 2));
      former = Configurations.ofVoters(ids.subList(0, size));
      remaining = Configurations.ofVoters(kept);
      members = new TreeSet<>(kept);
      members.add(ids.get(size));
      released = random.chance(0.5);
      stores = new SimStores(random);
      world = new SimWorld(seed, ids, this::start, List.of(this));
      logs = new LogChecks(world.reach(), true);
      service = new SimService(world, random, logs);
      world.mayStop(this::mayStop);
    }

    private boolean mayStop(String id, Throwable cause) {
      boolean told = String.valueOf(cause.getMessage()).contains("recovered without this server");
      if (!members.contains(id) && told) {
        leftOut.add(id);
      }
      return leftOut.contains(id);
    }

    private void start(SimHost host, StepObserver observer) throws IOException {
      String id = host.id();
      SimStores.Opened opened = stores.open(world, host);
      boolean ofFormerGroup = Configurations.find(former, id) != null;
      if (ofFormerGroup && !MembershipNode.hasExistingState(opened.stable(), opened.log())) {
        MembershipNode.bootstrapCluster(opened.stable(), opened.log(), former);
      }
      if (lost && ofFormerGroup && members.contains(id) && !recovered.contains(id)) {
        MembershipNode.recoverCluster(opened.stable(), opened.log(), remaining);
        recovered.add(id);
      }
      if (!lost || !members.contains(id)) {
        forgetGroupIfReleased(opened);
      } else {
        logs.restarted(id, opened.log());
      }
      CountingMachine machine = new CountingMachine();
      MembershipNode node =
          MembershipNode.start(
              setups.apply(RaftConfig.defaults(id), observer),
              opened.stable(),
              opened.log(),
              machine,
              host);
      MembershipServer server = new MembershipServer(node, ReadLevel.LINEARIZABLE);
      running.put(id, server);
      if (isChecked(id)) {
        service.started(id, server, machine);
      }
    }

    private void forgetGroupIfReleased(SimStores.Opened opened) throws IOException {
      HardState stored = opened.stable().load();
      if (released && stored.getGroup() != 0) {
        opened.stable().save(stored.toBuilder().clearGroup().build());
      }
    }

    /** Only the recovered group is checked, because the former group may commit other entries. */
    private boolean isChecked(String id) {
      return lost && members.contains(id);
    }

    @Override
    public void stepped(String id, RaftCore core, Object input, Effects effects) {
      if (isChecked(id)) {
        logs.stepped(id, core, input, effects);
      }
    }

    @Override
    public void sent(Envelope message) {
      if (isChecked(message.getFrom())) {
        logs.sent(message);
      }
    }

    @Override
    public void crashed(String id) {
      running.remove(id);
      if (isChecked(id)) {
        logs.crashed(id);
        service.crashed(id);
      }
    }

    @Override
    public SimWorld world() {
      return world;
    }

    @Override
    public void play() {
      world.ids().forEach(world::start);
      world.runUntil(random.between(100, 1_500) * MILLI);
      world.ids().forEach(world::crash);
      lost = true;
      List<String> kept = remaining.getServersList().stream().map(Server::getId).toList();
      world.note("the operator recovers " + kept);
      kept.forEach(world::start);
      // A crash can undo a recovery until its syncs have ended, which is before the first step.
      await("no recovery", () -> kept.stream().allMatch(id -> world.core(id) != null));
      for (String id : world.ids()) {
        world.after(random.between(0, 1_000) * MILLI, () -> world.start(id));
      }
      service.begin();
      Nemesis nemesis = new Nemesis(world);
      nemesis.start();
      world.runUntil(world.now() + random.between(500, 4_000) * MILLI);
      world.runUntil(nemesis.stop());
      service.checkLiveness(world.now());
      await("a server that was left out still runs", () -> leftOut.size() == lostServers());
      addNewServer();
      service.checkLiveness(world.now());
      service.end();
      service.checkConvergence(world.now(), () -> members);
      service.checkLinearizability();
    }

    private int lostServers() {
      return former.getServersCount() - remaining.getServersCount();
    }

    private void await(String problem, BooleanSupplier done) {
      if (!world.runUntil(world.now() + LIVENESS_BOUND, done)) {
        throw new Violation("Liveness", problem + ":" + world.describe());
      }
    }

    private void addNewServer() {
      String added = world.ids().get(world.ids().size() - 1);
      boolean[] done = new boolean[1];
      long until = world.now() + LIVENESS_BOUND;
      while (!done[0]) {
        if (world.now() >= until) {
          throw new Violation("Liveness", added + " cannot be added:" + world.describe());
        }
        running.forEach(
            (id, server) -> {
              RaftCore core = world.core(id);
              if (core != null && core.role() == Role.LEADER) {
                server
                    .addVoter(added, added, 0, Duration.ofSeconds(2))
                    .thenRun(() -> done[0] = true);
              }
            });
        world.runUntil(world.now() + 500 * MILLI, () -> done[0]);
      }
    }
  }
}
