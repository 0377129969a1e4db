package io.raftlessons.substitutes.java.util;

import java.util.AbstractSet;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map.Entry;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.SortedSet;

/** The keys of a sorted map. Removing a key changes the map, and adding one is not supported. */
public class SortedKeys<K, V> extends AbstractSet<K> implements NavigableSet<K> {
  final NavigableMap<K, V> map;

  SortedKeys(NavigableMap<K, V> map) {
    this.map = map;
  }

  /** Returns a set of this kind for a view of the map. */
  NavigableSet<K> keysOf(NavigableMap<K, V> view) {
    return new SortedKeys<>(view);
  }

  @Override
  public int size() {
    return map.size();
  }

  @Override
  public boolean contains(Object key) {
    return map.containsKey(key);
  }

  @Override
  public boolean remove(Object key) {
    int before = map.size();
    map.remove(key);
    return map.size() < before;
  }

  @Override
  public void clear() {
    map.clear();
  }

  @Override
  public Iterator<K> iterator() {
    Iterator<Entry<K, V>> entries = map.entrySet().iterator();
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return entries.hasNext();
      }

      @Override
      public K next() {
        return entries.next().getKey();
      }

      @Override
      public void remove() {
        entries.remove();
      }
    };
  }

  @Override
  public Comparator<? super K> comparator() {
    return map.comparator();
  }

  @Override
  public K lower(K key) {
    return map.lowerKey(key);
  }

  @Override
  public K floor(K key) {
    return map.floorKey(key);
  }

  @Override
  public K ceiling(K key) {
    return map.ceilingKey(key);
  }

  @Override
  public K higher(K key) {
    return map.higherKey(key);
  }

  @Override
  public K first() {
    return map.firstKey();
  }

  @Override
  public K pollFirst() {
    return SortedRange.keyOrNull(map.pollFirstEntry());
  }

  @Override
  public K last() {
    return map.lastKey();
  }

  @Override
  public K pollLast() {
    return SortedRange.keyOrNull(map.pollLastEntry());
  }

  @Override
  public NavigableSet<K> subSet(K from, boolean withFrom, K to, boolean withTo) {
    return keysOf(map.subMap(from, withFrom, to, withTo));
  }

  @Override
  public SortedSet<K> subSet(K from, K to) {
    return subSet(from, true, to, false);
  }

  @Override
  public NavigableSet<K> headSet(K to, boolean inclusive) {
    return keysOf(map.headMap(to, inclusive));
  }

  @Override
  public SortedSet<K> headSet(K to) {
    return headSet(to, false);
  }

  @Override
  public NavigableSet<K> tailSet(K from, boolean inclusive) {
    return keysOf(map.tailMap(from, inclusive));
  }

  @Override
  public SortedSet<K> tailSet(K from) {
    return tailSet(from, true);
  }

  @Override
  public NavigableSet<K> descendingSet() {
    return keysOf(map.descendingMap());
  }

  @Override
  public Iterator<K> descendingIterator() {
    return descendingSet().iterator();
  }
}
