package io.raftlessons.substitutes.java.util;

import java.util.AbstractSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.SortedSet;
import java.util.function.Predicate;

/** A view of a sorted set. Each method that could change the set throws, as in the JDK. */
@SuppressWarnings("JdkObsolete")
public final class UnmodifiableSortedSet<T> extends AbstractSet<T> implements SortedSet<T> {
  private final SortedSet<T> set;

  public UnmodifiableSortedSet(SortedSet<T> set) {
    this.set = set;
  }

  @Override
  public Iterator<T> iterator() {
    Iterator<T> elements = set.iterator();
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return elements.hasNext();
      }

      @Override
      public T next() {
        return elements.next();
      }

      @Override
      public void remove() {
        throw new UnsupportedOperationException();
      }
    };
  }

  @Override
  public int size() {
    return set.size();
  }

  @Override
  public boolean contains(Object element) {
    return set.contains(element);
  }

  @Override
  public Comparator<? super T> comparator() {
    return set.comparator();
  }

  @Override
  public T first() {
    return set.first();
  }

  @Override
  public T last() {
    return set.last();
  }

  @Override
  public SortedSet<T> subSet(T from, T to) {
    return new UnmodifiableSortedSet<>(set.subSet(from, to));
  }

  @Override
  public SortedSet<T> headSet(T to) {
    return new UnmodifiableSortedSet<>(set.headSet(to));
  }

  @Override
  public SortedSet<T> tailSet(T from) {
    return new UnmodifiableSortedSet<>(set.tailSet(from));
  }

  @Override
  public boolean add(T element) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean addAll(Collection<? extends T> elements) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean remove(Object element) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean removeAll(Collection<?> elements) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean removeIf(Predicate<? super T> condition) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean retainAll(Collection<?> elements) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void clear() {
    throw new UnsupportedOperationException();
  }
}
