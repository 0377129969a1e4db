package io.raftlessons.substitutes.java.util;

import java.util.AbstractMap.SimpleEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.ConcurrentModificationException;
import java.util.Map.Entry;
import java.util.Objects;

/**
 * The entries that a {@link TreeMap} shares with its views, as a sorted list. An insertion moves
 * the later entries, which costs little in the small maps and growing logs of the course.
 */
final class SortedEntries<K, V> {
  /** The order of the keys, or null for their natural order. */
  final Comparator<? super K> comparator;

  /** The entries, or null before the first insertion. Many sets stay empty, and arrays are slow. */
  private ArrayList<Entry<K, V>> entries;

  /** The number of insertions and removals, by which an iterator notices a change. */
  int changes;

  SortedEntries(Comparator<? super K> comparator) {
    this.comparator = comparator;
  }

  int size() {
    return entries == null ? 0 : entries.size();
  }

  Entry<K, V> get(int index) {
    return entries.get(index);
  }

  @SuppressWarnings("unchecked")
  int compare(Object key, Object other) {
    return comparator == null
        ? ((Comparable<Object>) key).compareTo(other)
        : comparator.compare((K) key, (K) other);
  }

  /** Returns the index of a key, or {@code -index - 1} for the index at which it belongs. */
  int search(Object key) {
    if (comparator == null) {
      checkClass(Objects.requireNonNull(key));
    }
    int from = 0;
    int to = size();
    while (from < to) {
      int middle = (from + to) >>> 1;
      int order = compare(key, entries.get(middle).getKey());
      if (order == 0) {
        return middle;
      } else if (order < 0) {
        to = middle;
      } else {
        from = middle + 1;
      }
    }
    return -from - 1;
  }

  /**
   * Throws if a number is compared with a key of another class. JavaScript checks no cast, so
   * {@code get(1)} on a map with {@code Long} keys would return some entry instead of failing.
   */
  private void checkClass(Object key) {
    if (size() > 0 && key instanceof Number) {
      Class<?> present = entries.get(0).getKey().getClass();
      if (present != key.getClass()) {
        throw new ClassCastException(present + " cannot be cast to " + key.getClass());
      }
    }
  }

  /** Returns the number of keys below a key, and counts the key itself if {@code inclusive}. */
  int countBelow(Object key, boolean inclusive) {
    int index = search(key);
    return index < 0 ? -index - 1 : inclusive ? index + 1 : index;
  }

  V put(K key, V value) {
    int index = search(key);
    if (index >= 0) {
      return entries.get(index).setValue(value);
    }
    if (size() == 0) {
      compare(key, key); // the first key must be comparable too
      entries = new ArrayList<>();
    }
    entries.add(-index - 1, new SimpleEntry<>(key, value));
    changes++;
    return null;
  }

  Entry<K, V> remove(int index) {
    changes++;
    return entries.remove(index);
  }

  void remove(int from, int to) {
    changes++;
    if (from < to) {
      entries.subList(from, to).clear();
    }
  }

  void checkUnchanged(int expected) {
    if (changes != expected) {
      throw new ConcurrentModificationException();
    }
  }
}
