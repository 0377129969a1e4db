package io.raftlessons.substitutes.java.util;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.SortedMap;

/** A range of the entries of a {@link TreeMap}, in ascending or descending order. */
public class SortedRange<K, V> extends AbstractMap<K, V> implements NavigableMap<K, V> {
  /** One end of a range. */
  private record Bound(Object key, boolean inclusive) {}

  final SortedEntries<K, V> all;

  /** The end with the lowest keys, also if the range is descending; null if the range is open. */
  private final Bound low;

  /** The end with the highest keys; null if the range is open. */
  private final Bound high;

  private final boolean descending;

  SortedRange(SortedEntries<K, V> all) {
    this(all, null, null, false);
  }

  private SortedRange(SortedEntries<K, V> all, Bound low, Bound high, boolean descending) {
    this.all = all;
    this.low = low;
    this.high = high;
    this.descending = descending;
  }

  /** Returns the index of the lowest entry of this range. */
  private int from() {
    return low == null ? 0 : all.countBelow(low.key(), !low.inclusive());
  }

  /** Returns the index after the highest entry of this range. */
  private int to() {
    return high == null
        ? all.size()
        : Math.max(from(), all.countBelow(high.key(), high.inclusive()));
  }

  /** Returns whether a key is in this range. With {@code closed}, an exclusive end counts too. */
  private boolean covers(Object key, boolean closed) {
    int aboveLow = low == null ? 1 : all.compare(key, low.key());
    int aboveHigh = high == null ? -1 : all.compare(key, high.key());
    return (aboveLow > 0 || (aboveLow == 0 && (closed || low.inclusive())))
        && (aboveHigh < 0 || (aboveHigh == 0 && (closed || high.inclusive())));
  }

  /** Returns the index of a key, or a negative number if this range lacks the key. */
  private int indexOf(Object key) {
    return covers(key, false) ? all.search(key) : -1;
  }

  /** Returns the index of the nearest key after or before a key, in the order of this range. */
  private int nearest(K key, boolean after, boolean inclusive) {
    return after == descending
        ? Math.min(to(), all.countBelow(key, inclusive)) - 1
        : Math.max(from(), all.countBelow(key, !inclusive));
  }

  private int firstIndex() {
    return descending ? to() - 1 : from();
  }

  private int lastIndex() {
    return descending ? from() : to() - 1;
  }

  /** Returns a copy of the entry at an index, or null if the index is outside of this range. */
  private Entry<K, V> entryAt(int index) {
    return index >= from() && index < to() ? new SimpleImmutableEntry<>(all.get(index)) : null;
  }

  private Entry<K, V> poll(int index) {
    Entry<K, V> entry = entryAt(index);
    if (entry != null) {
      all.remove(index);
    }
    return entry;
  }

  static <K> K keyOrNull(Entry<K, ?> entry) {
    return entry == null ? null : entry.getKey();
  }

  private K existingKey(int index) {
    if (isEmpty()) {
      throw new NoSuchElementException();
    }
    return all.get(index).getKey();
  }

  private Bound bound(String name, K key, boolean inclusive) {
    if (!covers(key, !inclusive)) {
      throw new IllegalArgumentException(name + " out of range");
    }
    all.compare(key, key); // a bound must be comparable
    return new Bound(key, inclusive);
  }

  /** Returns a part of this range. A null bound keeps the present first or last end. */
  private NavigableMap<K, V> part(Bound first, Bound last) {
    Bound lower = descending ? last : first;
    Bound upper = descending ? first : last;
    if (lower != null && upper != null && all.compare(lower.key(), upper.key()) > 0) {
      throw new IllegalArgumentException("fromKey > toKey");
    }
    return new SortedRange<>(
        all, lower == null ? low : lower, upper == null ? high : upper, descending);
  }

  @Override
  public int size() {
    return to() - from();
  }

  @Override
  public boolean containsKey(Object key) {
    return indexOf(key) >= 0;
  }

  @Override
  public V get(Object key) {
    int index = indexOf(key);
    return index < 0 ? null : all.get(index).getValue();
  }

  @Override
  public V put(K key, V value) {
    if (!covers(key, false)) {
      throw new IllegalArgumentException("key out of range");
    }
    return all.put(key, value);
  }

  @Override
  public V remove(Object key) {
    int index = indexOf(key);
    return index < 0 ? null : all.remove(index).getValue();
  }

  @Override
  public void clear() {
    all.remove(from(), to());
  }

  @Override
  public Comparator<? super K> comparator() {
    return descending ? Collections.reverseOrder(all.comparator) : all.comparator;
  }

  @Override
  public Entry<K, V> lowerEntry(K key) {
    return entryAt(nearest(key, false, false));
  }

  @Override
  public K lowerKey(K key) {
    return keyOrNull(lowerEntry(key));
  }

  @Override
  public Entry<K, V> floorEntry(K key) {
    return entryAt(nearest(key, false, true));
  }

  @Override
  public K floorKey(K key) {
    return keyOrNull(floorEntry(key));
  }

  @Override
  public Entry<K, V> ceilingEntry(K key) {
    return entryAt(nearest(key, true, true));
  }

  @Override
  public K ceilingKey(K key) {
    return keyOrNull(ceilingEntry(key));
  }

  @Override
  public Entry<K, V> higherEntry(K key) {
    return entryAt(nearest(key, true, false));
  }

  @Override
  public K higherKey(K key) {
    return keyOrNull(higherEntry(key));
  }

  @Override
  public K firstKey() {
    return existingKey(firstIndex());
  }

  @Override
  public Entry<K, V> firstEntry() {
    return entryAt(firstIndex());
  }

  @Override
  public Entry<K, V> pollFirstEntry() {
    return poll(firstIndex());
  }

  @Override
  public K lastKey() {
    return existingKey(lastIndex());
  }

  @Override
  public Entry<K, V> lastEntry() {
    return entryAt(lastIndex());
  }

  @Override
  public Entry<K, V> pollLastEntry() {
    return poll(lastIndex());
  }

  @Override
  public NavigableMap<K, V> subMap(K from, boolean withFrom, K to, boolean withTo) {
    return part(bound("fromKey", from, withFrom), bound("toKey", to, withTo));
  }

  @Override
  public SortedMap<K, V> subMap(K from, K to) {
    return subMap(from, true, to, false);
  }

  @Override
  public NavigableMap<K, V> headMap(K to, boolean inclusive) {
    return part(null, bound("toKey", to, inclusive));
  }

  @Override
  public SortedMap<K, V> headMap(K to) {
    return headMap(to, false);
  }

  @Override
  public NavigableMap<K, V> tailMap(K from, boolean inclusive) {
    return part(bound("fromKey", from, inclusive), null);
  }

  @Override
  public SortedMap<K, V> tailMap(K from) {
    return tailMap(from, true);
  }

  @Override
  public NavigableMap<K, V> descendingMap() {
    return new SortedRange<>(all, low, high, !descending);
  }

  @Override
  public Set<K> keySet() {
    return navigableKeySet();
  }

  @Override
  public NavigableSet<K> navigableKeySet() {
    return new SortedKeys<>(this);
  }

  @Override
  public NavigableSet<K> descendingKeySet() {
    return descendingMap().navigableKeySet();
  }

  @Override
  public Set<Entry<K, V>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public int size() {
        return SortedRange.this.size();
      }

      @Override
      public Iterator<Entry<K, V>> iterator() {
        return new Cursor();
      }
    };
  }

  private final class Cursor implements Iterator<Entry<K, V>> {
    private int nextIndex = firstIndex();
    private int remaining = size();
    private int expected = all.changes;

    /** The index of the entry that {@link #remove} removes, or -1 if there is none. */
    private int returned = -1;

    @Override
    public boolean hasNext() {
      return remaining > 0;
    }

    @Override
    public Entry<K, V> next() {
      if (remaining == 0) {
        throw new NoSuchElementException();
      }
      all.checkUnchanged(expected);
      remaining--;
      returned = nextIndex;
      nextIndex += descending ? -1 : 1;
      return all.get(returned);
    }

    @Override
    public void remove() {
      if (returned < 0) {
        throw new IllegalStateException();
      }
      all.checkUnchanged(expected);
      all.remove(returned);
      nextIndex -= descending ? 0 : 1;
      returned = -1;
      expected = all.changes;
    }
  }
}
