package io.raftlessons.membership.sim;

import io.raftlessons.replication.sim.CountingMachine;
import io.raftlessons.replication.sim.LogChecks;
import io.raftlessons.replication.sim.SimStores;
import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.SimCopy;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Starts copies of members' disks at other addresses, from which they can reach the members. In
 * practice, such copies run if, for example, a test environment was created from backups. Each copy
 * is started twice, so that it has a later start than its original, and is then stopped for good.
 * No member may stop because of a copy.
 */
final class CopiedDisks {
  private static final long MILLI = 1_000_000;
  private static final int STARTS = 2;

  private final SimGroup.Setting setting;
  private final SimStores stores;
  private final SimRandom random;
  private final SimWorld world;
  private final SimGroup group;
  private final List<SimCopy> running = new ArrayList<>();
  private boolean active = true;

  /**
   * @param groups creates the servers of the copies, in the same way as those of the run
   * @param random is used only for the copies
   */
  CopiedDisks(
      SimGroup.Setting setting, SimGroup.Factory groups, SimStores stores, SimRandom random) {
    this.setting = setting;
    this.stores = stores;
    this.random = random;
    world = setting.world();
    group = groups.create(unchecked(setting));
  }

  /**
   * Returns the setting of the run, but with separate checks whose results are ignored. The log of
   * a copy may differ from that of its original.
   */
  private static SimGroup.Setting unchecked(SimGroup.Setting run) {
    ReachCounters reach = new ReachCounters();
    LogChecks logs = new LogChecks(reach, true);
    CommittedConfigurations committed = new CommittedConfigurations(reach, id -> true);
    MembershipChecks checks = new MembershipChecks(reach, logs, committed);
    return new SimGroup.Setting(
        run.world(),
        logs,
        checks,
        committed,
        run.disks(),
        run.service(),
        new TreeMap<>(),
        run.bounds(),
        run.readOptions(),
        run.readLevel(),
        new LeaseChecks(reach, run.world()::now, checks::voters, MembershipScenario.DRIFT));
  }

  void begin() {
    world.after(random.between(100 * MILLI, 2_000 * MILLI), this::copyDisks);
  }

  void stop() {
    active = false;
    running.forEach(SimCopy::stop);
    running.clear();
  }

  /**
   * Stops some members for a moment and copies their disks. If a copy were the only voter of its
   * configuration, it would become leader. So no member is copied while any server may use such a
   * configuration.
   */
  private void copyDisks() {
    if (!active) {
      return;
    }
    List<String> members = new ArrayList<>(setting.committed().members());
    while (members.size() > 2) {
      members.remove(random.nextInt(members.size()));
    }
    boolean loneVoter =
        setting.checks().mayCount(world::core).stream()
            .anyMatch(configuration -> MembershipChecks.voters(configuration).size() < 2);
    long pause = random.between(10 * MILLI, 200 * MILLI);
    if (members.isEmpty() || loneVoter) {
      world.after(pause, this::copyDisks);
    } else if (world.fault("copies of the disks of " + members + " are started elsewhere")) {
      world.reach().count("fault: copies of disks started");
      for (String id : members) {
        world.crash(id);
        SimCopy copy = world.copyElsewhere(id, random.split());
        running.add(copy);
        world.after(pause, () -> world.start(id));
        start(copy, STARTS);
      }
    }
  }

  private void start(SimCopy copy, int starts) {
    copy.stop();
    if (active && starts > 0) {
      copy.start(
          (host, observer) ->
              group.start(host, stores.open(world, host), new CountingMachine(), observer));
      world.after(random.between(300 * MILLI, 900 * MILLI), () -> start(copy, starts - 1));
    }
  }
}
