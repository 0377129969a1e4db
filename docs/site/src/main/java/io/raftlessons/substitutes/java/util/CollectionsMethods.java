package io.raftlessons.substitutes.java.util;

import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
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

  public static <K, V> SortedMap<K, V> emptySortedMap() {
    return new TreeMap<>();
  }

  /** Returns the map itself, which stays modifiable. Students cannot call this method. */
  public static <K, V> SortedMap<K, V> unmodifiableSortedMap(SortedMap<K, V> map) {
    return map;
  }
}
