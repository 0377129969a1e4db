package io.raftlessons.snapshots;

import io.raftlessons.sim.Nemesis;
import io.raftlessons.sim.Scenario;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Simulates survivors of a recovery that start late, and servers that return from copies of their
 * directories. One listed voter always has each applied command, so none may be lost. When all
 * voters run, the group must work without a further step.
 */
final class DoubtRun implements Scenario.Run {
  private static final List<String> IDS = List.of("n1", "n2", "n3", "n4", "n5");

  private final SimRandom random;
  private final List<String> ids;
  private final DoubtGroup group;
  private final SimWorld world;

  /** The servers that may stop, because the others remember more than their directory has. */
  private final List<String> outdated = new ArrayList<>();

  DoubtRun(long seed) {
    random = new SimRandom(~seed);
    ids = IDS.subList(0, random.chance(0.5) ? 3 : 5);
    group = new DoubtGroup(seed, ids);
    group.preVote = random.chance(0.7);
    world = group.world;
    world.mayStop(
        (id, cause) ->
            outdated.contains(id) && String.valueOf(cause).contains("refuses the disk of"));
  }

  @Override
  public SimWorld world() {
    return world;
  }

  @Override
  public void play() {
    group.bootstrap(ids);
    ids.forEach(world::start);
    group.awaitWrite(ids);
    runWithFaults();
    switch (random.nextInt(4)) {
      case 0 -> recoverSurvivors();
      case 1 -> putBackOldCopies();
      case 2 -> putBackOldCopyDuringFaults();
      default -> moveServers();
    }
    group.awaitWrite();
  }

  private void recoverSurvivors() {
    List<String> survivors = some(Math.max(2, ids.size() - 2));
    writeWithout(survivors.subList(0, ids.size() / 2));
    group.recover(survivors);
    startAllButLast(survivors);
    if (survivors.size() > 2 && random.chance(0.5)) {
      loseSurvivor(survivors);
    } else {
      world.start(survivors.getLast());
      world.reach().count("late survivor");
    }
  }

  /** The waiting survivors are recovered again, because another one never starts. */
  private void loseSurvivor(List<String> survivors) {
    List<String> rest = survivors.subList(1, survivors.size());
    world.crash(survivors.getFirst());
    runAtMost(500);
    world.start(survivors.getLast());
    runAtMost(3_000);
    group.stopAll();
    group.recover(rest);
    rest.forEach(world::start);
    world.reach().count("lost survivor");
  }

  private void putBackOldCopies() {
    List<String> order = some(ids.size());
    int minority = ids.size() / 2;
    Map<String, DoubtGroup.Directory> copies = new TreeMap<>();
    for (String id : order.subList(minority, minority + 1 + random.nextInt(minority))) {
      copies.put(id, copyOfStopped(id));
      world.start(id);
    }
    writeWithout(order.subList(0, minority));
    group.directories.putAll(copies);
    outdated.addAll(copies.keySet());
    startAllButLast(order);
    runWithFaults();
    world.reach().count("old copies");
  }

  private void putBackOldCopyDuringFaults() {
    String id = some(1).getFirst();
    DoubtGroup.Directory copy = copyOfStopped(id);
    world.start(id);
    Nemesis nemesis = new Nemesis(world);
    nemesis.start();
    runAtMost(3_000);
    world.crash(id);
    world.note(id + " gets an old copy of its directory");
    group.directories.put(id, copy);
    outdated.add(id);
    world.start(id);
    runAtMost(3_000);
    world.runUntil(nemesis.stop());
    world.reach().count("old copy during faults");
  }

  /** Any number of servers continue on copies that lack nothing. */
  private void moveServers() {
    List<String> moved = some(1 + random.nextInt(ids.size()));
    moved.forEach(id -> group.directories.put(id, copyOfStopped(id)));
    startAllButLast(moved);
    runWithFaults();
    group.awaitWrite(ids);
    group.await(
        "a server stays a copy",
        () -> group.directories.values().stream().noneMatch(directory -> directory.isCopy));
    world.reach().count("moved servers");
  }

  private DoubtGroup.Directory copyOfStopped(String id) {
    world.crash(id);
    world.note("the directory of " + id + " is copied");
    return group.directories.get(id).copy();
  }

  /** Lets a bare majority commit commands, perhaps in a new term, and then stops all servers. */
  private void writeWithout(List<String> absent) {
    absent.forEach(world::crash);
    List<String> present = ids.stream().filter(id -> !absent.contains(id)).toList();
    if (random.chance(0.5)) {
      present.forEach(world::crash);
      present.forEach(world::start);
    }
    group.awaitWrite(present);
    if (random.chance(0.5)) {
      group.await("no snapshot", group.raft(present.getLast()).snapshot()::isDone);
    }
    group.stopAll();
  }

  private void startAllButLast(List<String> servers) {
    List<String> early = servers.subList(0, servers.size() - 1);
    early.forEach(world::start);
    runAtMost(3_000);
    if (random.chance(0.5)) {
      early.forEach(world::crash);
      early.forEach(world::start);
      runAtMost(3_000);
    }
  }

  /** Returns this many servers in a random order. */
  private List<String> some(int count) {
    List<String> rest = new ArrayList<>(ids);
    List<String> chosen = new ArrayList<>();
    while (chosen.size() < count) {
      chosen.add(rest.remove(random.nextInt(rest.size())));
    }
    return chosen;
  }

  private void runWithFaults() {
    Nemesis nemesis = new Nemesis(world);
    nemesis.start();
    runAtMost(3_000);
    world.runUntil(nemesis.stop());
  }

  private void runAtMost(long millis) {
    group.run(random.between(0, millis));
  }
}
