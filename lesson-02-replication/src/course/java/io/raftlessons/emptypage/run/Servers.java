package io.raftlessons.emptypage.run;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Converts between the names of servers, such as s0, and the numbers that Raft uses. */
public final class Servers {
  /** The first voters of every cluster. */
  static final List<String> FIRST = List.of("s0", "s1", "s2");

  private Servers() {}

  static String name(int number) {
    return "s" + number;
  }

  public static int number(String name) {
    return Integer.parseInt(name.substring(1));
  }

  static List<String> names(Set<Integer> numbers) {
    return numbers.stream().sorted().map(Servers::name).toList();
  }

  static Set<Integer> numbers(Collection<String> names) {
    return names.stream().map(Servers::number).collect(Collectors.toCollection(TreeSet::new));
  }

  static boolean isMajority(Collection<String> some, Collection<String> voters) {
    return voters.stream().filter(some::contains).count() > voters.size() / 2;
  }
}
