package io.raftlessons.sim;

import io.raftlessons.runtime.Internal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/**
 * Causes random faults until {@link #stop}, which repairs everything. Counts each kind of fault.
 */
@Internal
public final class Nemesis {
  private static final long MILLI = 1_000_000;

  /** How long a cut of the network lasts at most, in nanoseconds. */
  private static final long LONGEST_CUT = 1_500 * MILLI;

  private final SimWorld world;
  private final SimRandom random;
  private boolean active = true;

  /** When the last pause of a server ends, in virtual time. */
  private long quietAt;

  /** Servers whose disk hangs or fails. Only a restart helps them. */
  private final Set<String> troubled = new TreeSet<>();

  public Nemesis(SimWorld world) {
    this.world = world;
    this.random = world.splitRandom();
  }

  /** Starts to cause faults. About a third of the runs begin with an unreliable network. */
  public void start() {
    if (random.chance(0.3)) {
      degradeNetwork();
    }
    next();
  }

  /**
   * Ends all faults: removes cuts, makes the network reliable, repairs the disks and starts every
   * server.
   *
   * @return the time at which the last late message has arrived and the last pause has ended
   */
  public long stop() {
    active = false;
    world.decisions().end();
    world.note("everything heals");
    world.network().healAll();
    world.network().weather().clear();
    for (String id : world.ids()) {
      world.disk(id).crashAt(Long.MAX_VALUE);
      if (troubled.contains(id)) {
        world.crash(id);
      }
      repairDisk(id);
      world.start(id);
    }
    return Math.max(quietAt, world.now() + world.network().weather().maxLateness);
  }

  /** Schedules a later part of a fault. That part is dropped if the faults have ended by then. */
  private void later(long nanos, Runnable task) {
    world.after(
        nanos,
        () -> {
          if (active) {
            task.run();
          }
        });
  }

  private void next() {
    later(
        random.between(5 * MILLI, 400 * MILLI),
        () -> {
          act();
          next();
        });
  }

  private void act() {
    switch (random.nextInt(12)) {
      case 0, 1 -> crash(any());
      case 2 -> crashSeveral();
      case 3 -> crashInDiskOperation(any());
      case 4 -> partition();
      case 5 -> cutOneWay();
      case 6 -> isolate(any(), LONGEST_CUT);
      case 7 -> pause(any());
      case 8 -> degradeNetwork();
      case 9 -> restoreNetwork();
      case 10 -> slowDisk(any());
      default -> injectDiskFault(any());
    }
  }

  /**
   * Causes a random fault of this server now, in addition to the faults that {@link #start} causes.
   * A scenario calls this method at a moment that matters. Does nothing after {@link #stop}.
   */
  public void aimAt(String id) {
    if (!active) {
      return;
    }
    switch (random.nextInt(9)) {
      case 0, 1 -> crash(id);
      case 2 -> crashSeveral();
      case 3 -> crashInDiskOperation(id);
      case 4, 5, 6 -> isolate(id, 2 * LONGEST_CUT);
      case 7 -> pause(id);
      default -> slowDisk(id);
    }
  }

  private String any() {
    return world.ids().get(random.nextInt(world.ids().size()));
  }

  /**
   * Asks whether a fault happens. The caller has already drawn the random numbers that the fault
   * needs now. If the fault is left out, the caller still draws the numbers that it needs later, so
   * that the rest of the run does not change.
   */
  private boolean happens(String words) {
    return world.fault(words);
  }

  private void count(String fault) {
    world.reach().count("fault: " + fault);
  }

  private void crash(String id) {
    crash(happens("crash of " + id), id);
  }

  private void crash(boolean happens, String id) {
    if (happens && world.isUp(id)) {
      count("crash");
      world.crash(id);
    }
    startLater(happens, id);
  }

  private void startLater(boolean happens, String id) {
    long pause = random.chance(0.5) ? random.between(0, 5 * MILLI) : random.between(0, 900 * MILLI);
    if (happens) {
      later(pause, () -> world.start(id));
    }
  }

  private void crashSeveral() {
    boolean all = random.chance(0.5);
    String fault = all ? "crash of all servers" : "crash of several servers";
    boolean happens = happens(fault);
    if (happens) {
      count(fault);
    }
    for (String id : world.ids()) {
      if (all || random.chance(0.5)) {
        if (happens) {
          world.crash(id);
        }
        startLater(happens, id);
      }
    }
  }

  private void crashInDiskOperation(String id) {
    int ahead = 1 + random.nextInt(6);
    boolean happens = happens("crash of " + id + " at its disk operation " + ahead + " from now");
    if (happens) {
      count("crash at a disk operation");
      SimDisk disk = world.disk(id);
      disk.crashAt(disk.operations() + ahead);
    }
    later(random.between(0, 500 * MILLI), () -> startLater(happens, id));
  }

  private void partition() {
    List<String> one = new ArrayList<>();
    List<String> other = new ArrayList<>();
    for (String id : world.ids()) {
      (random.chance(0.5) ? one : other).add(id);
    }
    boolean happens = happens("partition " + one + " | " + other);
    if (happens) {
      count("partition");
      for (String a : one) {
        for (String b : other) {
          world.network().cut(a, b);
          world.network().cut(b, a);
        }
      }
    }
    healLater(happens, LONGEST_CUT);
  }

  private void cutOneWay() {
    String from = any();
    String to = any();
    boolean happens = happens("cut " + from + " > " + to);
    if (happens) {
      count("one-way cut");
      world.network().cut(from, to);
    }
    healLater(happens, LONGEST_CUT);
  }

  private void isolate(String id, long longest) {
    boolean in = random.chance(0.7);
    boolean out = !in || random.chance(0.6);
    boolean happens = happens("isolate " + id + (in ? " in" : "") + (out ? " out" : ""));
    if (happens) {
      count("isolation");
      for (String peer : world.ids()) {
        if (in) {
          world.network().cut(peer, id);
        }
        if (out) {
          world.network().cut(id, peer);
        }
      }
    }
    healLater(happens, longest);
  }

  private void healLater(boolean happens, long longest) {
    long pause = random.between(20 * MILLI, longest);
    if (happens) {
      later(
          pause,
          () -> {
            world.note("cuts heal");
            world.network().healAll();
          });
    }
  }

  private void pause(String id) {
    long nanos = random.between(MILLI, 700 * MILLI);
    if (happens("pause of " + id + " for " + nanos / MILLI + " ms")) {
      count("pause");
      quietAt = Math.max(quietAt, world.now() + nanos);
      world.pause(id, nanos);
    }
  }

  private void degradeNetwork() {
    double loss = random.chance(0.5) ? random.nextDouble() * 0.4 : 0;
    double duplication = random.chance(0.5) ? random.nextDouble() * 0.3 : 0;
    double reordering = random.chance(0.5) ? random.nextDouble() : 0;
    double late = random.chance(0.5) ? random.nextDouble() * 0.2 : 0;
    String words = "unreliable network: loss %.2f, duplication %.2f, reordering %.2f, late %.2f";
    if (happens(String.format(Locale.ROOT, words, loss, duplication, reordering, late))) {
      count("unreliable network");
      SimNetwork.Weather weather = world.network().weather();
      weather.loss = loss;
      weather.duplication = duplication;
      weather.reordering = reordering;
      weather.late = late;
    }
  }

  private void restoreNetwork() {
    if (happens("reliable network")) {
      world.network().weather().clear();
    }
  }

  private void slowDisk(String id) {
    double probability = random.nextDouble();
    long nanos = random.between(MILLI, 400 * MILLI);
    long pause = random.between(50 * MILLI, 1_000 * MILLI);
    if (happens("slow disk of " + id)) {
      count("slow disk");
      SimDisk.Faults faults = world.diskFaults(id);
      faults.slowSyncProbability = probability;
      faults.slowSyncNanos = nanos;
      later(pause, () -> faults.slowSyncProbability = 0);
    }
  }

  /**
   * A disk that hangs, fails, is full or cannot be read stays in this state until the server
   * restarts.
   */
  private void injectDiskFault(String id) {
    int which = random.nextInt(4);
    String trouble =
        List.of("hung disk", "failing disk", "full disk", "unreadable disk").get(which);
    boolean happens = happens(trouble + " of " + id);
    if (happens) {
      count(trouble);
      SimDisk.Faults faults = world.diskFaults(id);
      switch (which) {
        case 0 -> faults.hangSyncProbability = 1;
        case 1 -> faults.syncErrorProbability = 1;
        case 2 -> faults.capacityBytes = 0;
        default -> faults.readErrorProbability = 1;
      }
      troubled.add(id);
    }
    if (which == 3 && random.chance(0.5)) {
      crash(happens, id); // a running server may never read its disk
    }
    later(
        random.between(300 * MILLI, 1_500 * MILLI),
        () -> {
          if (happens) {
            world.crash(id);
            repairDisk(id);
          }
          startLater(happens, id);
        });
  }

  private void repairDisk(String id) {
    troubled.remove(id);
    SimDisk.Faults faults = world.diskFaults(id);
    faults.slowSyncProbability = 0;
    faults.hangSyncProbability = 0;
    faults.syncErrorProbability = 0;
    faults.readErrorProbability = 0;
    faults.capacityBytes = Long.MAX_VALUE;
  }
}
