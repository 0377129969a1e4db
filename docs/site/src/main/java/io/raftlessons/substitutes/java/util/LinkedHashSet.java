package io.raftlessons.substitutes.java.util;

import java.util.Collection;

/** Replaces TeaVM's {@link java.util.LinkedHashSet}, which needs TeaVM's own {@code HashSet}. */
@SuppressWarnings({"serial", "this-escape"})
public class LinkedHashSet<E> extends HashSet<E> {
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
}
