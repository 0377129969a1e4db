package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.members.Voters;
import java.util.List;
import java.util.Set;

/** Reads the voters in logs. A set of servers is an int in which bit n stands for server n. */
final class Configurations {
  private Configurations() {}

  /** Returns the voters that an entry names, or 0 if the entry is no configuration. */
  static int votersIn(Entry entry) {
    String command = entry.command();
    return command == null || !command.startsWith("voters") ? 0 : bits(Voters.in(command));
  }

  /** Returns the voters of the last configuration up to an index, or else the first voters. */
  static int votersAt(List<Entry> log, int index, int firstVoters) {
    for (int i = Math.min(index, log.size()); i > 0; i--) {
      int voters = votersIn(log.get(i - 1));
      if (voters != 0) {
        return voters;
      }
    }
    return firstVoters;
  }

  static int bits(Set<Integer> servers) {
    int bits = 0;
    for (int server : servers) {
      bits |= 1 << server;
    }
    return bits;
  }

  static boolean isMajority(int servers, int voters) {
    return Integer.bitCount(servers & voters) > Integer.bitCount(voters) / 2;
  }
}
