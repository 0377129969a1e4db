package io.raftlessons.page.java.util;

import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Methods of {@link java.util.Collections} that TeaVM lacks. */
final class CollectionsMethods {
  private CollectionsMethods() {}

  public static <K, V> SortedMap<K, V> emptySortedMap() {
    return new TreeMap<>();
  }

  public static <T> SortedSet<T> emptySortedSet() {
    return new TreeSet<>();
  }

  public static <K, V> SortedMap<K, V> unmodifiableSortedMap(SortedMap<K, V> map) {
    return map;
  }

  public static <T> SortedSet<T> unmodifiableSortedSet(SortedSet<T> set) {
    return set;
  }
}
