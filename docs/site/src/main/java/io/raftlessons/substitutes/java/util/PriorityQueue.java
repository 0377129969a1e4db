package io.raftlessons.substitutes.java.util;

import java.io.Serializable;
import java.util.AbstractQueue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.Objects;
import java.util.SortedSet;
import java.util.function.Predicate;

/**
 * Replaces TeaVM's {@link java.util.PriorityQueue} by a binary heap that breaks ties as JDK 25
 * does. TeaVM's class can also return elements in the wrong order after {@code remove(Object)}.
 */
@SuppressWarnings({"serial", "this-escape"})
public class PriorityQueue<E> extends AbstractQueue<E> implements Serializable {
  /** The elements. None is less than its parent, which is at the index {@code (i - 1) / 2}. */
  private final ArrayList<E> heap = new ArrayList<>();

  /** The order of the elements, or null for their natural order. */
  private final Comparator<? super E> comparator;

  /** The number of insertions and removals, by which an iterator notices a change. */
  private int changes;

  public PriorityQueue() {
    comparator = null;
  }

  public PriorityQueue(int capacity) {
    this(capacity, null);
  }

  public PriorityQueue(Comparator<? super E> comparator) {
    this.comparator = comparator;
  }

  public PriorityQueue(int capacity, Comparator<? super E> comparator) {
    this(comparator);
    if (capacity < 1) {
      throw new IllegalArgumentException();
    }
  }

  public PriorityQueue(PriorityQueue<? extends E> source) {
    this((Collection<? extends E>) source);
  }

  public PriorityQueue(SortedSet<? extends E> source) {
    this((Collection<? extends E>) source);
  }

  @SuppressWarnings("unchecked")
  public PriorityQueue(Collection<? extends E> source) {
    comparator =
        (Comparator<? super E>)
            (source instanceof SortedSet<?> set
                ? set.comparator()
                : source instanceof PriorityQueue<?> queue ? queue.comparator : null);
    source.forEach(element -> heap.add(Objects.requireNonNull(element)));
    restoreHeap();
  }

  public Comparator<? super E> comparator() {
    return comparator;
  }

  @SuppressWarnings("unchecked")
  private boolean isLess(E a, E b) {
    return (comparator == null ? ((Comparable<E>) a).compareTo(b) : comparator.compare(a, b)) < 0;
  }

  private void restoreHeap() {
    for (int i = heap.size() / 2 - 1; i >= 0; i--) {
      sink(i);
    }
  }

  /** Moves an element towards the leaves while a child is less, and returns its new index. */
  private int sink(int start) {
    E element = heap.get(start);
    int index = start;
    for (int child = 2 * index + 1; child < heap.size(); child = 2 * index + 1) {
      if (child + 1 < heap.size() && isLess(heap.get(child + 1), heap.get(child))) {
        child++;
      }
      if (!isLess(heap.get(child), element)) {
        break;
      }
      heap.set(index, heap.get(child));
      index = child;
    }
    heap.set(index, element);
    return index;
  }

  /** Moves an element towards the root while it is less than its parent. */
  private void rise(int start) {
    E element = heap.get(start);
    int index = start;
    while (index > 0 && isLess(element, heap.get((index - 1) / 2))) {
      heap.set(index, heap.get((index - 1) / 2));
      index = (index - 1) / 2;
    }
    heap.set(index, element);
  }

  private E removeAt(int index) {
    changes++;
    E last = heap.remove(heap.size() - 1);
    if (index == heap.size()) {
      return last;
    }
    E removed = heap.set(index, last);
    if (sink(index) == index) {
      rise(index);
    }
    return removed;
  }

  @Override
  public int size() {
    return heap.size();
  }

  @Override
  public boolean offer(E element) {
    if (comparator == null && heap.isEmpty()) {
      isLess(Objects.requireNonNull(element), element); // the first element must be comparable too
    }
    heap.add(Objects.requireNonNull(element));
    changes++;
    rise(heap.size() - 1);
    return true;
  }

  @Override
  public E peek() {
    return heap.isEmpty() ? null : heap.get(0);
  }

  @Override
  public E poll() {
    return heap.isEmpty() ? null : removeAt(0);
  }

  @Override
  public boolean removeIf(Predicate<? super E> condition) {
    boolean removed = heap.removeIf(condition);
    if (removed) {
      changes++;
      restoreHeap();
    }
    return removed;
  }

  @Override
  public boolean removeAll(Collection<?> elements) {
    return removeIf(elements::contains);
  }

  @Override
  public boolean retainAll(Collection<?> elements) {
    return removeIf(element -> !elements.contains(element));
  }

  @Override
  public void clear() {
    changes++;
    heap.clear();
  }

  /** Iterates over a copy of the heap, because a removal moves the other elements. */
  @Override
  public Iterator<E> iterator() {
    Iterator<E> copy = new ArrayList<>(heap).listIterator();
    return new Iterator<>() {
      private E returned;
      private int expected = changes;

      @Override
      public boolean hasNext() {
        return copy.hasNext();
      }

      @Override
      public E next() {
        checkUnchanged();
        returned = copy.next();
        return returned;
      }

      @Override
      public void remove() {
        checkUnchanged();
        if (returned == null) {
          throw new IllegalStateException();
        }
        int index = 0;
        while (heap.get(index) != returned) {
          index++;
        }
        removeAt(index);
        returned = null;
        expected = changes;
      }

      private void checkUnchanged() {
        if (changes != expected) {
          throw new ConcurrentModificationException();
        }
      }
    };
  }
}
