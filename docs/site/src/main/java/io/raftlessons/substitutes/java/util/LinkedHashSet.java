package io.raftlessons.substitutes.java.util;

import java.util.Collection;
import java.util.SequencedMap;
import java.util.SequencedSet;

/** Replaces TeaVM's {@link java.util.LinkedHashSet}, which needs TeaVM's own {@code HashSet}. */
@SuppressWarnings({"serial", "this-escape"})
public class LinkedHashSet<E> extends HashSet<E> implements SequencedSet<E> {
  private LinkedHashSet(SequencedMap<E, Boolean> view) {
    super(view);
  }

  public LinkedHashSet() {
    super(new LinkedHashMap<>());
  }

  public LinkedHashSet(int capacity) {
    super(new LinkedHashMap<>(capacity));
  }

  public LinkedHashSet(int capacity, float load) {
    super(new LinkedHashMap<>(capacity, load));
  }

  public LinkedHashSet(Collection<? extends E> source) {
    this();
    addAll(source);
  }

  private SequencedMap<E, Boolean> inOrder() {
    return (SequencedMap<E, Boolean>) elements;
  }

  @Override
  public void addFirst(E element) {
    inOrder().putFirst(element, Boolean.TRUE);
  }

  @Override
  public void addLast(E element) {
    inOrder().putLast(element, Boolean.TRUE);
  }

  @Override
  public SequencedSet<E> reversed() {
    return new LinkedHashSet<>(inOrder().reversed());
  }
}
