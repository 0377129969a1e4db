package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.check.Move.Kind;
import io.raftlessons.emptypage.check.Variation.Interference;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Plays several plans on one group, so that each plan meets servers with a past: they have led and
 * campaigned, their voters have changed, and their logs are compacted. Chance chooses the plans,
 * the roles of the servers, and what interferes. So features meet that no plan brings together.
 */
final class UsedGroup {
  /** Terms just below those at which a cache of boxed numbers, a digit or a narrow type ends. */
  private static final List<Integer> LARGE_TERMS = List.of(8, 98, 126, 130, 254, 32_766, 65_534);

  /**
   * Client ids that a faulty store confuses. The first list catches a store that matches ids by a
   * prefix or joins them to other numbers as text. The second catches a store that keeps an id
   * modulo 1,000 or in 16 bits.
   */
  private static final List<List<Integer>> LARGE_CLIENTS =
      List.of(List.of(1, 11, 111, 1_111), List.of(200, 8_192_200, 16_384_200, 2_048_000_200));

  /** Values with which a write can change nothing, or leave a key that looks new. */
  private static final List<List<String>> REPEATED_VALUES = List.of(List.of(""), List.of("", "1"));

  /** Enough commands for indexes, request numbers and counts of clients above 127. */
  private static final int MANY_COMMANDS = 130;

  /** Enough for indexes and rounds of reads above 256, where a byte or a window ends. */
  private static final int VERY_MANY_COMMANDS = 260;

  private final Group group;
  private final Referee referee;
  private final Goal goal;
  private final SplittableRandom random;
  private final List<Integer> clients;
  private final List<String> values;

  /** The servers in the order of their roles in the last plan. */
  private final List<Integer> servers;

  UsedGroup(Group group, SplittableRandom random) {
    this.group = group;
    this.random = random;
    referee = group.referee;
    goal = referee.goal;
    servers = new ArrayList<>(Variation.none(referee).servers());
    clients = random.nextInt(2) == 0 ? Variation.SMALL_CLIENTS : anyOf(LARGE_CLIENTS);
    values = goal.hasStore() && random.nextInt(5) < 2 ? anyOf(REPEATED_VALUES) : List.of();
  }

  /** Plays an opening or a plan, mostly another plan, and an audit. */
  void play() {
    if (goal.hasCrashes() && random.nextInt(3) == 0) {
      group.play(new Move(0, Kind.LARGE_TERM, 0, new Move.Count(anyOf(LARGE_TERMS))));
    }
    switch (random.nextInt(9)) {
      case 0, 1 -> follow(false, variation -> new Pasts(walk(variation)).takeTurns());
      case 2, 3 -> follow(false, variation -> new Pasts(walk(variation)).loseTail(0));
      case 4 -> follow(false, variation -> new Pasts(walk(variation)).splitElection());
      case 5 -> follow(false, variation -> new Pasts(walk(variation)).replaceVoters());
      default -> followPlan(false);
    }
    if (random.nextInt(5) > 0) {
      followPlan(true);
    }
    audit(true);
  }

  /**
   * Plays some plans after many commands.
   *
   * @param number selects whether the commands are committed one by one, lost, or piled up
   */
  void playWithLongLog(int number) {
    int round = number / 3;
    if (number % 3 == 0) {
      Load load = Load.values()[round % Load.values().length];
      int count = load == Load.READS && goal.hasStore() ? VERY_MANY_COMMANDS : MANY_COMMANDS;
      group.play(new Move(0, Kind.BUSY, 0, new Move.Workload(count, load, clients.get(0))));
      audit(false);
    } else if (number % 3 == 1) {
      new Pasts(walk(false)).loseTail(MANY_COMMANDS);
    } else if (round == 0 && goal.hasSnapshots()) {
      new Pasts(walk(true)).stayAway(VERY_MANY_COMMANDS);
      return;
    } else if (round % 2 == 0) {
      Walk walk = walk(true);
      new Pasts(walk).pileUp(MANY_COMMANDS);
      walk.endWith(Kind.CALM, null);
      return;
    } else {
      Walk walk = walk(false);
      new Pasts(walk).pileUp(VERY_MANY_COMMANDS);
      walk.interfere(Interference.RESTART, 0);
      walk.interfere(Interference.CAMPAIGN, 0);
      return;
    }
    followPlan(false);
    followPlan(true);
    audit(true);
  }

  private void audit(boolean isLast) {
    Walk walk = walk(isLast);
    if (!walk.hasSettled()) {
      new Audit(walk).run();
    }
  }

  private void followPlan(boolean isLast) {
    if (random.nextInt(4) > 0 && referee.leaders > 0) {
      follow(false, variation -> reunite(walk(variation)));
      shuffleRoles();
    } else {
      servers.add(0, servers.remove(servers.indexOf(newestLog())));
    }
    Plan plan = Plan.anyOf(goal, random);
    follow(isLast, variation -> plan.follow(group, random, random.nextInt(1 << 20), variation));
  }

  /** Follows a plan with some interferences. */
  private void follow(boolean isLast, Consumer<Variation> plan) {
    List<Interference> interferences = new ArrayList<>();
    for (int i = random.nextInt(5); i > 0; i--) {
      interferences.add(anyOf(List.of(Interference.values())));
    }
    try {
      plan.accept(variation(interferences, isLast));
    } catch (Walk.PlanEnded early) {
      group.dropAll();
    }
  }

  /** Brings all servers up to date, so that each can win the first election of a plan. */
  private void reunite(Walk walk) {
    int leader = walk.variation.role(newestLog());
    walk.elect(leader, walk.all());
    walk.repair(leader);
  }

  /** Gives the servers new roles. Half of the time, two of the first three only swap theirs. */
  private void shuffleRoles() {
    int among = random.nextInt(2) == 0 ? 3 : servers.size();
    for (int swaps = among == 3 ? 1 : among; swaps > 0; swaps--) {
      int one = random.nextInt(among);
      servers.set(one, servers.set(random.nextInt(among), servers.get(one)));
    }
  }

  private int newestLog() {
    int newest = servers.get(0);
    for (int server : servers) {
      boolean isNewer = referee.rank(server) > referee.rank(newest);
      boolean leads = referee.rank(server) == referee.rank(newest) && group.isLeader(server);
      newest = isNewer || leads ? server : newest;
    }
    return newest;
  }

  /** Returns a walk without interferences. */
  private Walk walk(boolean isLast) {
    return walk(variation(List.of(), isLast));
  }

  private Walk walk(Variation variation) {
    return goal.hasChanges()
        ? MixedWalk.of(group, random, false, variation)
        : new Walk(group, random, referee.size(), variation);
  }

  private Variation variation(List<Interference> interferences, boolean isLast) {
    int voters = referee.voters(newestLog());
    List<Integer> ordered = new ArrayList<>();
    int count = 0;
    for (int server : servers) {
      ordered.add(Group.contains(voters, server) ? count++ : ordered.size(), server);
    }
    return new Variation(ordered, count, clients, values, interferences, true, isLast);
  }

  private <T> T anyOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
