package io.raftlessons.substitutes.java.util;

import java.util.List;

/** Lets TeaVM's reversed view of an empty list throw the JDK's exception for a removal. */
@SuppressWarnings("unchecked")
final class ReversedListMethods<E> {
  public E removeFirst() {
    return ((List<E>) (Object) this).reversed().removeLast();
  }

  public E removeLast() {
    return ((List<E>) (Object) this).reversed().removeFirst();
  }
}
