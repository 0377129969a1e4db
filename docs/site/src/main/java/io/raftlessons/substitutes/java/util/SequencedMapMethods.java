package io.raftlessons.substitutes.java.util;

import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.Map.Entry;

/** Replaces the method with which TeaVM copies an entry, so that a key or value may be null. */
final class SequencedMapMethods {
  private SequencedMapMethods() {}

  static <K, V> Entry<K, V> clone(Entry<K, V> entry) {
    return new SimpleImmutableEntry<>(entry);
  }
}
