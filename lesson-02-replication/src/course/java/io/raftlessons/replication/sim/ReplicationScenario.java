package io.raftlessons.replication.sim;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.StepObserver;
import io.raftlessons.election.Election;
import io.raftlessons.replication.Applied;
import io.raftlessons.replication.Reads;
import io.raftlessons.replication.Replication;
import io.raftlessons.replication.ReplicationConfig;
import io.raftlessons.replication.ReplicationNode;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.sim.Check;
import io.raftlessons.sim.ElectionChecks;
import io.raftlessons.sim.JumpingClocks;
import io.raftlessons.sim.Nemesis;
import io.raftlessons.sim.Scenario;
import io.raftlessons.sim.SimHost;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The simulation of lesson 2: servers with file stores, the clients of a {@link SimService}, and
 * faults.
 */
public final class ReplicationScenario implements Scenario {
  private static final long MILLI = 1_000_000;

  /**
   * Starts the servers of a group whose members do not change. The servers may belong to lesson 2
   * or to a later lesson.
   */
  public interface Servers {
    /** Writes what must be on the disk before the first start of a server. */
    default void prepare(SimStores.Opened stores, List<String> voters) throws IOException {}

    SimServer start(
        RaftConfig config,
        ReplicationConfig bounds,
        List<String> voters,
        SimStores.Opened stores,
        StateMachine machine,
        SimHost host,
        StepObserver observer)
        throws IOException;
  }

  /**
   * The probability of an error at each place in a step where one can be thrown. Some of these
   * places are in every step, and a run has about ten thousand steps.
   */
  private static final double ERROR_PROBABILITY = 0.0005;

  /** An additional kind of fault. */
  private enum Extra {
    NOTHING,
    JUMPING_CLOCKS,
    ERRORS,
    SLOW_MACHINES
  }

  private final Servers servers;
  private final Extra extra;

  /** Creates the simulation with the reference parts or with those of a student. */
  public ReplicationScenario(
      Election.Factory election, Replication.Factory replication, Reads.Factory reads) {
    this(
        (config, bounds, voters, stores, machine, host, observer) ->
            reachable(
                ReplicationNode.start(
                    new ReplicationNode.Setup(
                        config, bounds, voters, election, replication, reads, observer),
                    stores.stable(),
                    stores.log(),
                    machine,
                    host)));
  }

  /** Creates the same simulation with the servers of a later lesson. */
  public ReplicationScenario(Servers servers) {
    this(servers, Extra.NOTHING);
  }

  private ReplicationScenario(Servers servers, Extra extra) {
    this.servers = servers;
    this.extra = extra;
  }

  /** Returns the same simulation with wall clocks that jump. */
  public ReplicationScenario withJumpingClocks() {
    return new ReplicationScenario(servers, Extra.JUMPING_CLOCKS);
  }

  /**
   * Returns the same simulation with errors in the steps of servers, as if memory were exhausted.
   */
  public ReplicationScenario withErrors() {
    return new ReplicationScenario(servers, Extra.ERRORS);
  }

  /** Returns the same simulation with slow state machines, which sometimes stop for seconds. */
  public ReplicationScenario withSlowMachines() {
    return new ReplicationScenario(servers, Extra.SLOW_MACHINES);
  }

  private static SimServer reachable(ReplicationNode node) {
    return new SimServer() {
      @Override
      public CompletableFuture<Applied> apply(byte[] command) {
        return node.apply(command);
      }

      @Override
      public CompletableFuture<Long> readIndex() {
        return node.readIndex();
      }

      @Override
      public <T extends @Nullable Object> CompletableFuture<T> read(Supplier<T> query) {
        return node.read(query);
      }
    };
  }

  @Override
  public String name() {
    return "replication";
  }

  @Override
  public Run prepare(long seed) {
    return new ReplicationRun(seed);
  }

  private final class ReplicationRun implements Run, Check {
    private final SimRandom random;
    private final SimWorld world;
    private final List<String> ids;
    private final SimStores stores;
    private final LogChecks logs;
    private final SimService service;

    /**
     * A separate source of random numbers, so that slow state machines do not change the rest of a
     * run.
     */
    private final SimRandom slowness;

    private boolean faultsHaveEnded;

    ReplicationRun(long seed) {
      random = new SimRandom(~seed);
      slowness = new SimRandom(seed * 31 + 11);
      int[] sizes = {3, 3, 3, 5, 5, 4, 2, 1};
      int size = sizes[random.nextInt(sizes.length)];
      ids = IntStream.rangeClosed(1, size).mapToObj(i -> "n" + i).toList();
      stores = new SimStores(random);
      List<Check> checks = new ArrayList<>();
      world = new SimWorld(seed, ids, this::start, checks);
      logs = new LogChecks(world.reach(), true);
      checks.add(new ElectionChecks(world.reach()));
      checks.add(logs);
      checks.add(this);
      service = new SimService(world, random, logs);
      if (extra == Extra.ERRORS) {
        world.throwErrors(ERROR_PROBABILITY);
      }
    }

    private void start(SimHost host, StepObserver observer) throws IOException {
      SimStores.Opened opened = stores.open(world, host);
      servers.prepare(opened, ids);
      logs.restarted(host.id(), opened.log());
      CountingMachine machine = new CountingMachine();
      RaftConfig config = RaftConfig.defaults(host.id());
      StateMachine driven =
          extra == Extra.SLOW_MACHINES
              ? new SlowMachine(machine, host, slowness.split(), () -> !faultsHaveEnded)
              : machine;
      SimServer server =
          servers.start(config, stores.bounds(), ids, opened, driven, host, observer);
      service.started(host.id(), server, machine);
    }

    @Override
    public void crashed(String id) {
      service.crashed(id);
    }

    @Override
    public SimWorld world() {
      return world;
    }

    @Override
    public void play() {
      ids.forEach(world::start);
      service.begin();
      Nemesis nemesis = new Nemesis(world);
      nemesis.start();
      JumpingClocks clocks = new JumpingClocks(world, world.seed());
      if (extra == Extra.JUMPING_CLOCKS) {
        clocks.startWhen(() -> world.reach().of("write acknowledged") > 0);
      }
      world.runUntil(random.between(500, 6_000) * MILLI);
      world.throwNoMoreErrors();
      world.runUntil(nemesis.stop());
      clocks.stop();
      faultsHaveEnded = true;
      long healed = world.now();
      service.checkLiveness(healed);
      service.end();
      service.checkConvergence(healed, () -> ids);
      service.checkLinearizability();
      service.checkLivenessWithoutMinority(ids);
    }
  }
}
