package io.raftlessons.site.substitutes.java.util;

import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Methods of {@link java.util.Collections} that TeaVM lacks. A student who removes a server from
 * {@code electorate.members()} must get an exception, and must not change the electorate.
 */
final class CollectionsMethods {
  private CollectionsMethods() {}

  public static <T> SortedSet<T> emptySortedSet() {
    return new UnmodifiableSortedSet<>(new TreeSet<>());
  }

  public static <T> SortedSet<T> unmodifiableSortedSet(SortedSet<T> set) {
    return new UnmodifiableSortedSet<>(set);
  }
}
