package io.raftlessons.substitutes.java.util;

import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.Map.Entry;

/** Lets {@code firstEntry} and its like return an entry with a null key or value. */
final class SequencedMapMethods {
  private SequencedMapMethods() {}

  static <K, V> Entry<K, V> clone(Entry<K, V> entry) {
    return new SimpleImmutableEntry<>(entry);
  }
}
