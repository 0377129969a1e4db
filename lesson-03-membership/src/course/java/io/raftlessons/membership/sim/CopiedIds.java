package io.raftlessons.membership.sim;

import io.raftlessons.membership.Change;
import io.raftlessons.membership.Configurations;
import io.raftlessons.runtime.PeerIdentity;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.sim.Violation;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Server;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes an operator's mistake: starts a new machine with an empty disk and the id of a member, and
 * asks the leader to add the machine. A leader that knows the member's disk id must refuse.
 */
final class CopiedIds {
  private static final long MILLI = 1_000_000;
  private static final String ADDRESS_PREFIX = "copied:";

  private final SimGroup.Setting setting;
  private final SimWorld world;
  private final Operator operator;
  private final Supplier<@Nullable SimMember> leader;
  private final SimRandom random;
  private boolean active = true;
  private long machines;

  /**
   * @param leader returns the current leader; null if there is none
   * @param random is used only for this mistake
   */
  CopiedIds(
      SimGroup.Setting setting,
      Operator operator,
      Supplier<@Nullable SimMember> leader,
      SimRandom random) {
    this.setting = setting;
    this.operator = operator;
    this.leader = leader;
    this.random = random;
    world = setting.world();
  }

  /** Makes the mistake if there is a leader, and schedules the next call of this method. */
  void addRepeatedly() {
    if (!active) {
      return;
    }
    List<String> members = List.copyOf(setting.committed().members());
    SimMember called = leader.get();
    if (called != null && !members.isEmpty()) {
      addCopyOf(members.get(random.nextInt(members.size())), called);
    }
    world.after(random.between(50 * MILLI, 400 * MILLI), this::addRepeatedly);
  }

  private void addCopyOf(String id, SimMember called) {
    machines++;
    String address = ADDRESS_PREFIX + machines;
    Change change =
        random.chance(0.5) ? new Change.AddVoter(id, address) : new Change.AddNonvoter(id, address);
    if (!setting.disks().forbids(change) && world.fault("a new machine has the id " + id)) {
      world.answerAt(address, new PeerIdentity(machines, machines));
      operator
          .change(called.id(), called, change, 0, 3_000 * MILLI)
          .whenComplete((done, failure) -> countRefusal(failure));
    }
  }

  private void countRefusal(@Nullable Throwable failure) {
    if (failure != null && String.valueOf(failure.getMessage()).contains("uses the same id")) {
      world.reach().count("copied id refused");
    }
  }

  void stop() {
    active = false;
  }

  /** Checks all committed configurations. */
  void check() {
    Configuration before = Configuration.getDefaultInstance();
    for (Configuration next : setting.committed().upTo(Long.MAX_VALUE).values()) {
      for (Server member : next.getServersList()) {
        Server was = Configurations.find(before, member.getId());
        if (was != null && isDisplaced(was, member.getAddress())) {
          throw new Violation(
              "NoMemberDisplaced",
              member.getId() + " has got the address of a new machine that has copied its id");
        }
      }
      before = next;
    }
  }

  private static boolean isDisplaced(Server member, String nextAddress) {
    return member.getStorage() != 0
        && !member.getAddress().equals(nextAddress)
        && nextAddress.startsWith(ADDRESS_PREFIX);
  }
}
