package io.raftlessons.sim;

import io.raftlessons.runtime.Internal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * A fault that is never repaired: a minority of the voters stays down, or stays cut off in one
 * direction. The majority must work without it. About half of the runs with three or more voters
 * end in this way.
 *
 * <p>The fault follows all other checks and has its own random numbers, so it does not change the
 * earlier part of a run.
 *
 * @param majority the voters that are not affected
 * @param words a description of the fault for readers
 */
@Internal
public record LastingFault(List<String> majority, String words) {
  private static final long SALT = 3_000_000_000L;

  private enum Kind {
    DOWN("stays down"),
    DEAF("receives no messages"),
    MUTE("cannot send messages");

    private final String words;

    Kind(String words) {
      this.words = words;
    }
  }

  /**
   * Causes the fault if the seed of the run asks for one. Call this when all other faults have
   * ended.
   *
   * @return the fault; empty if this run has none
   */
  public static Optional<LastingFault> cause(SimWorld world, Collection<String> voters) {
    SimRandom random = new SimRandom(world.seed() ^ SALT);
    int largestMinority = (voters.size() - 1) / 2;
    if (largestMinority < 1 || random.chance(0.5)) {
      return Optional.empty();
    }
    Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
    List<String> majority = new ArrayList<>(new TreeSet<>(voters));
    List<String> minority = new ArrayList<>();
    // A group notices the loss of its leader most, so half of the minorities contain the leader.
    int leader = indexOfLeader(world, majority);
    if (random.chance(0.5) && leader >= 0) {
      minority.add(majority.remove(leader));
      world.reach().count("lasting fault of the leader");
    }
    while (minority.size() < largestMinority) {
      minority.add(majority.remove(random.nextInt(majority.size())));
    }
    String words = "the minority " + minority + " " + kind.words;
    world.note("from now on, " + words);
    world.reach().count("fault: a minority " + kind.words);
    minority.forEach(id -> affect(world, id, kind));
    return Optional.of(new LastingFault(List.copyOf(majority), words));
  }

  /** Returns the position of a server that is a leader; -1 if there is none. */
  private static int indexOfLeader(SimWorld world, List<String> ids) {
    for (int i = 0; i < ids.size(); i++) {
      if (world.leads(ids.get(i))) {
        return i;
      }
    }
    return -1;
  }

  private static void affect(SimWorld world, String id, Kind kind) {
    if (kind == Kind.DOWN) {
      world.keepDown(id);
      return;
    }
    for (String peer : world.ids()) {
      if (kind == Kind.DEAF) {
        world.network().cut(peer, id);
      } else {
        world.network().cut(id, peer);
      }
    }
  }
}
