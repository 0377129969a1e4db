package io.raftlessons.emptypage.check;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The circumstances in which a walk follows its plan. A plan speaks of roles: it elects role 0, and
 * leaves role 2 behind. In a new group, each server plays the role of its own number.
 *
 * @param servers the server that plays each role. The voters come first
 * @param voters how many roles are voters at the start of the plan
 * @param clients the id of each of the plan's clients
 * @param values the few values that half of the writes put; empty if all values are new
 * @param interferences the events that happen now and then between the moves of the plan
 * @param isUsed whether the servers have a past. They then keep running wherever the plan allows
 *     it, because a restart would clear their fields
 * @param isLast whether no other plan follows, so that this one may end with a check of progress
 */
record Variation(
    List<Integer> servers,
    int voters,
    List<Integer> clients,
    List<String> values,
    List<Interference> interferences,
    boolean isUsed,
    boolean isLast) {
  static final List<Integer> SMALL_CLIENTS = List.of(0, 1, 2, 3);

  /** An event that no plan expects. It concerns the server that has just acted. */
  enum Interference {
    COMPACTION,
    /** The leader's snapshot arrives in place of its entries. */
    SNAPSHOT,
    OLD_MESSAGE,
    /** The last message of each other server arrives again, and those in flight are lost. */
    ECHO,
    STRAY_MESSAGE,
    WORK,
    READ,
    RETRY,
    RESTART,
    TIMEOUT,
    CAMPAIGN,
    END_OF_PLAN;

    /** Returns whether this event often ends the situation that a plan needs. */
    boolean disrupts() {
      return compareTo(RESTART) >= 0;
    }
  }

  /** Returns the circumstances of the only plan of a new group. */
  static Variation none(Referee referee) {
    List<Integer> servers = IntStream.range(0, referee.size()).boxed().toList();
    int voters = Integer.bitCount(referee.firstVoters);
    return new Variation(servers, voters, SMALL_CLIENTS, List.of(), List.of(), false, true);
  }

  int server(int role) {
    return servers.get(role);
  }

  int role(int server) {
    // Every delivery calls this method, so skip the search if a server's role equals its number.
    return server(server) == server ? server : servers.indexOf(server);
  }

  /** Returns the servers that play some roles. Both sets are bits. */
  int serversOf(int roles) {
    int set = 0;
    for (int role = 0; role < servers.size(); role++) {
      set |= Group.contains(roles, role) ? 1 << server(role) : 0;
    }
    return set;
  }

  /** Returns the roles that some servers play. Both sets are bits. */
  int rolesOf(int set) {
    int roles = 0;
    for (int role = 0; role < servers.size(); role++) {
      roles |= Group.contains(set, server(role)) ? 1 << role : 0;
    }
    return roles;
  }
}
