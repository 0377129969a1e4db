package io.raftlessons.emptypage.members;

import java.util.Set;
import java.util.TreeSet;

/** Writes a configuration as the command of an entry, such as "voters [0, 1, 3]". */
public final class Voters {
  private static final String PREFIX = "voters ";

  private Voters() {}

  public static String command(Set<Integer> voters) {
    return PREFIX + new TreeSet<>(voters);
  }

  /** Returns a new set of the voters in a command. The set is empty for every other command. */
  public static Set<Integer> in(String command) {
    Set<Integer> voters = new TreeSet<>();
    if (command.startsWith(PREFIX)) {
      for (int i = PREFIX.length(); i < command.length(); i++) {
        char digit = command.charAt(i);
        if (digit >= '0' && digit <= '9') {
          voters.add(digit - '0');
        }
      }
    }
    return voters;
  }
}
