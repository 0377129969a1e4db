package io.raftlessons.membership.sim;

import io.raftlessons.core.RaftCore;
import io.raftlessons.core.Role;
import io.raftlessons.membership.Change;
import io.raftlessons.membership.Configurations;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Server;
import io.raftlessons.wire.Server.Suffrage;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Restarts servers with an empty disk. A removed server may lose its disk at any time. In some
 * runs, members lose their disks too, but only if every server is certain to refuse the empty disk:
 * all configurations that may be in use record the member's old disk. Only one member loses its
 * disk at a time, and only if the others have a quorum without this member. Until this member is
 * removed, the operator makes no other changes.
 */
public final class DiskLossFaults {
  private static final long MILLI = 1_000_000;

  private final SimWorld world;
  private final SimRandom random;
  private final MembershipChecks checks;
  private final CommittedConfigurations committed;
  private final BooleanSupplier quiet;
  private final boolean ofMembers;
  private final Predicate<String> further;
  private final Set<String> bad = new TreeSet<>();
  private String victim = "";
  private boolean active = true;

  /**
   * @param quiet whether no caller is waiting for a change
   * @param ofMembers whether members lose their disks too
   * @param further an additional condition of a later lesson for the loss of a member's disk
   */
  DiskLossFaults(
      SimWorld world,
      SimRandom random,
      MembershipChecks checks,
      CommittedConfigurations committed,
      BooleanSupplier quiet,
      boolean ofMembers,
      Predicate<String> further) {
    this.world = world;
    this.random = random;
    this.checks = checks;
    this.committed = committed;
    this.quiet = quiet;
    this.ofMembers = ofMembers;
    this.further = further;
  }

  boolean mayStop(String server, Throwable cause) {
    String why = String.valueOf(cause.getMessage());
    boolean refused = bad.contains(server) && why.contains("refuses the disk of");
    if (refused) {
      world.reach().count("disk refused");
    }
    return refused;
  }

  /**
   * Looks at one server, empties its disk if that is allowed, and schedules the next call of this
   * method.
   */
  void loseDisksRepeatedly() {
    if (!active) {
      return;
    }
    String id = world.ids().get(random.nextInt(world.ids().size()));
    long pause = random.between(10 * MILLI, 400 * MILLI);
    boolean wanted = random.chance(0.5);
    emptyDiskOfRemovedVictim();
    if (wanted && mayBeEmptied(id)) {
      if (world.fault("the disk of " + id + ", which is no longer a member, is emptied")) {
        world.reach().count("fault: disk of a removed server emptied");
        empty(id, pause, false);
      }
    } else if (wanted && ofMembers && mayBeLost(id)) {
      if (world.fault("the disk of " + id + ", a member, is emptied")) {
        world.reach().count("fault: disk of a member emptied");
        lost(id);
        empty(id, pause, true);
      }
    }
    world.after(random.between(50 * MILLI, 500 * MILLI), this::loseDisksRepeatedly);
  }

  void stop() {
    active = false;
  }

  private void empty(String id, long pause, boolean member) {
    world.crash(id);
    checks.emptied(id, member);
    world.emptyDisk(id);
    world.after(pause, () -> world.start(id));
  }

  /** Notes that this server must be refused and removed from now on. */
  public void lost(String id) {
    victim = id;
    bad.add(id);
  }

  /** Notes that the disk of this server can be used after all. */
  public void found(String id) {
    if (victim.equals(id)) {
      victim = "";
    }
    bad.remove(id);
  }

  /** Returns whether this server must be removed. */
  public boolean isLost(String id) {
    return bad.contains(id);
  }

  /**
   * Returns the member that must be removed because its disk is not the one with which it joined;
   * "" if none.
   */
  String victim() {
    return victim;
  }

  /** Empties the disk of the victim if the victim was removed, so that it may be added again. */
  void emptyDiskOfRemovedVictim() {
    if (!victim.isEmpty() && mayBeEmptied(victim)) {
      bad.remove(victim);
      empty(victim, 0, false);
      victim = "";
    }
  }

  /**
   * Returns whether this change is not allowed at the moment. While there is a victim, only its
   * removal is allowed, so that the group never needs the victim.
   */
  boolean forbids(Change change) {
    return !victim.isEmpty() && !(change.equals(new Change.RemoveServer(victim)));
  }

  private boolean mayBeEmptied(String id) {
    return committed.latest().getServersCount() > 0
        && !committed.isMember(id)
        && !isKnownToALeader(id)
        && isForgotten(id);
  }

  private boolean isKnownToALeader(String id) {
    for (String other : world.ids()) {
      RaftCore core = world.core(other);
      if (core != null && core.role() == Role.LEADER && checks.isMemberAt(other, id)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns whether all other servers would notice that this server has another disk. A server does
   * not notice another disk if its configuration contains the owner as a voter without a disk id.
   */
  private boolean isForgotten(String id) {
    for (Configuration configuration : checks.mayCountWithout(id, world::core)) {
      Server server = Configurations.find(configuration, id);
      if (server != null && server.getSuffrage() == Suffrage.VOTER && server.getStorage() == 0) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns whether the group has a quorum without this member and is certain to notice the loss of
   * its disk.
   */
  public boolean mayBeLost(String id) {
    if (!victim.isEmpty()
        || !committed.isMember(id)
        || !quiet.getAsBoolean()
        || !further.test(id)) {
      return false;
    }
    for (Configuration configuration : checks.mayCount(world::core)) {
      Server server = Configurations.find(configuration, id);
      boolean few = MembershipChecks.voters(configuration).size() < 3;
      if (server != null && (server.getStorage() == 0 || few)) {
        return false;
      }
    }
    return true;
  }
}
