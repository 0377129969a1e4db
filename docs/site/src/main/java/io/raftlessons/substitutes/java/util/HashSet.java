package io.raftlessons.substitutes.java.util;

import java.io.Serializable;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;

/** Replaces TeaVM's {@link java.util.HashSet} by one that iterates in the order of JDK 25. */
@SuppressWarnings({"serial", "this-escape"})
public class HashSet<E> extends AbstractSet<E> implements Cloneable, Serializable {
  /** The lowest capacity of a copy of another collection. */
  private static final int COPY_CAPACITY = 16;

  /** The elements as keys. Each value is true. */
  final Map<E, Boolean> elements;

  HashSet(Map<E, Boolean> elements) {
    this.elements = elements;
  }

  public HashSet() {
    this(new HashMap<>());
  }

  public HashSet(int capacity) {
    this(new HashMap<>(capacity));
  }

  public HashSet(int capacity, float load) {
    this(new HashMap<>(capacity, load));
  }

  public HashSet(Collection<? extends E> source) {
    this(Math.max(COPY_CAPACITY, (int) Math.ceil(source.size() / (double) HashMap.USUAL_LOAD)));
    addAll(source);
  }

  @Override
  public int size() {
    return elements.size();
  }

  @Override
  public Iterator<E> iterator() {
    return elements.keySet().iterator();
  }

  @Override
  public boolean contains(Object element) {
    return elements.containsKey(element);
  }

  @Override
  public boolean add(E element) {
    return elements.put(element, Boolean.TRUE) == null;
  }

  @Override
  public boolean remove(Object element) {
    return elements.remove(element) != null;
  }

  @Override
  public void clear() {
    elements.clear();
  }
}
