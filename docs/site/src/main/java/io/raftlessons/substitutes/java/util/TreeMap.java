package io.raftlessons.substitutes.java.util;

import java.io.Serializable;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.BiConsumer;

/**
 * Replaces TeaVM's {@link java.util.TreeMap}. The views of that class return null for {@code
 * floorKey} and its like, and their iterators run past the end of the view after a removal.
 */
@SuppressWarnings({"serial", "this-escape"})
public class TreeMap<K, V> extends SortedRange<K, V> implements Cloneable, Serializable {
  public TreeMap() {
    super(new SortedEntries<>(null));
  }

  public TreeMap(Comparator<? super K> comparator) {
    super(new SortedEntries<>(comparator));
  }

  public TreeMap(Map<? extends K, ? extends V> map) {
    this();
    putAll(map);
  }

  public TreeMap(SortedMap<K, ? extends V> map) {
    this(map.comparator());
    putAll(map);
  }

  /** Visits all entries. Unlike an iterator, it also notices a change during the last visit. */
  @Override
  public void forEach(BiConsumer<? super K, ? super V> action) {
    int expected = all.changes;
    for (int i = 0; i < all.size(); i++) {
      action.accept(all.get(i).getKey(), all.get(i).getValue());
      all.checkUnchanged(expected);
    }
  }
}
