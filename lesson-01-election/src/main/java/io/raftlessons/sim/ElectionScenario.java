package io.raftlessons.sim;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.RaftCore;
import io.raftlessons.core.StepObserver;
import io.raftlessons.election.Election;
import io.raftlessons.election.ElectionNode;
import io.raftlessons.runtime.FileStableStore;
import io.raftlessons.runtime.Internal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Simulates elections of one to five servers, with faults. When all faults have ended, the servers
 * must agree on a leader, and it must stay the leader. After a {@link LastingFault}, the majority
 * must agree on a leader of its own.
 */
@Internal
public final class ElectionScenario implements Scenario {
  private static final long MILLI = 1_000_000;

  /**
   * How long the servers may take to agree on a leader. The limit is generous, because colliding
   * timeouts cost several rounds of pre-votes and votes.
   */
  private static final long LIVENESS_BOUND = 10_000 * MILLI;

  /**
   * How long a fault may have an effect after its end. A leader that heard no quorum during the
   * fault steps down up to three election timeouts later, and the timers of its followers take up
   * to two more.
   */
  private static final long ECHO = 800 * MILLI;

  /** How long the leader must then stay the same. */
  private static final long CALM = 1_500 * MILLI;

  private final Election.Factory factory;

  /**
   * @param factory {@code ReferenceElection::new} or a student's class
   */
  public ElectionScenario(Election.Factory factory) {
    this.factory = factory;
  }

  @Override
  public String name() {
    return "election";
  }

  @Override
  public Run prepare(long seed) {
    return new ElectionRun(seed);
  }

  /** Returns the ids n1, n2, ... of a group. */
  static List<String> ids(int servers) {
    return IntStream.rangeClosed(1, servers).mapToObj(i -> "n" + i).toList();
  }

  private final class ElectionRun implements Run {
    private final SimRandom random;
    private final SimWorld world;
    private final List<String> ids;

    ElectionRun(long seed) {
      random = new SimRandom(~seed);
      ids = ids(servers());
      List<Check> checks = new ArrayList<>();
      world = new SimWorld(seed, ids, this::start, checks);
      checks.add(new ElectionChecks(world.reach()));
    }

    private int servers() {
      int[] sizes = {3, 3, 3, 5, 5, 4, 2, 1};
      return sizes[random.nextInt(sizes.length)];
    }

    private void start(SimHost host, StepObserver observer) throws IOException {
      RaftConfig config = RaftConfig.defaults(host.id());
      FileStableStore stable = new FileStableStore(host.disk(), "");
      ElectionNode.start(config, ids, stable.load(), stable, host, factory, observer);
    }

    @Override
    public SimWorld world() {
      return world;
    }

    @Override
    public void play() {
      ids.forEach(world::start);
      Nemesis nemesis = new Nemesis(world);
      nemesis.start();
      world.runUntil(random.between(500, 6_000) * MILLI);
      awaitEcho(nemesis.stop());
      if (!world.runUntil(world.now() + LIVENESS_BOUND, () -> agreed(ids))) {
        throw new Violation(
            "Liveness",
            "the servers agree on no leader although all faults have ended:" + world.describe());
      }
      long term = term(ids);
      world.runUntil(world.now() + CALM);
      if (!agreed(ids) || term(ids) != term) {
        throw new Violation(
            "Stability",
            "the leader of term "
                + term
                + " was replaced although there was no fault:"
                + world.describe());
      }
      LastingFault.cause(world, ids).ifPresent(this::majorityHasLeader);
    }

    /** Runs until the faults that end at this time can have no further effect. */
    private void awaitEcho(long healed) {
      world.runUntil(healed);
      boolean hadLeader = agreed(ids);
      long term = term(ids);
      world.runUntil(healed + ECHO);
      if (hadLeader && term(ids) > term) {
        world.reach().count("leader replaced after the last fault had ended");
      }
    }

    private void majorityHasLeader(LastingFault fault) {
      world.runUntil(world.now() + ECHO); // the leader from before the fault may still step down
      if (!world.runUntil(world.now() + LIVENESS_BOUND, () -> agreed(fault.majority()))) {
        throw new Violation(
            "Liveness",
            "the majority has no leader of its own while "
                + fault.words()
                + ":"
                + world.describe());
      }
      world.reach().count("leader without a minority");
    }

    /** Returns whether these servers agree on a term, and on one of them as its leader. */
    private boolean agreed(List<String> servers) {
      String leader = "";
      for (String id : servers) {
        RaftCore core = world.core(id);
        if (core == null || core.leader().isEmpty()) {
          return false;
        }
        if (leader.isEmpty()) {
          leader = core.leader();
        }
        if (!core.leader().equals(leader) || core.currentTerm() != term(servers)) {
          return false;
        }
      }
      return servers.contains(leader) && world.leads(leader);
    }

    private long term(List<String> servers) {
      RaftCore core = world.core(servers.get(0));
      return core == null ? -1 : core.currentTerm();
    }
  }
}
