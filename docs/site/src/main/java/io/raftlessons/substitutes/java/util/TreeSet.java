package io.raftlessons.substitutes.java.util;

import java.io.Serializable;
import java.util.Collection;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.SortedSet;

/**
 * Replaces TeaVM's {@link java.util.TreeSet}. That class ignores whether the ends of a {@code
 * subSet} are inclusive, and its views refuse new elements.
 */
@SuppressWarnings({"serial", "this-escape"})
public class TreeSet<E> extends SortedKeys<E, Boolean> implements Cloneable, Serializable {
  private TreeSet(NavigableMap<E, Boolean> map) {
    super(map);
  }

  public TreeSet() {
    super(new TreeMap<>());
  }

  public TreeSet(Comparator<? super E> comparator) {
    super(new TreeMap<>(comparator));
  }

  public TreeSet(Collection<? extends E> source) {
    this();
    addAll(source);
  }

  public TreeSet(SortedSet<E> source) {
    this(source.comparator());
    addAll(source);
  }

  @Override
  NavigableSet<E> keysOf(NavigableMap<E, Boolean> view) {
    return new TreeSet<>(view);
  }

  @Override
  public boolean add(E element) {
    return map.put(element, Boolean.TRUE) == null;
  }
}
