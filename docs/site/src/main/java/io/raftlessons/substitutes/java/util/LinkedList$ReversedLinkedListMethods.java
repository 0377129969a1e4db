package io.raftlessons.substitutes.java.util;

import java.util.ArrayList;
import java.util.Deque;

/** Corrects the methods of TeaVM's reversed linked list that use the wrong end or index. */
@SuppressWarnings("unchecked")
final class LinkedList$ReversedLinkedListMethods<E> {
  public boolean add(E element) {
    return ((Deque<E>) (Object) this).offerLast(element);
  }

  public boolean offer(E element) {
    return ((Deque<E>) (Object) this).offerLast(element);
  }

  public E remove() {
    return ((Deque<E>) (Object) this).pop();
  }

  public int indexOf(Object element) {
    return new ArrayList<>((Deque<E>) (Object) this).indexOf(element);
  }

  public int lastIndexOf(Object element) {
    return new ArrayList<>((Deque<E>) (Object) this).lastIndexOf(element);
  }
}
