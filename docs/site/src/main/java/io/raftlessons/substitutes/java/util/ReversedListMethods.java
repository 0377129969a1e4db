package io.raftlessons.substitutes.java.util;

import java.util.List;

/** Corrects the exception that TeaVM throws for a removal from an empty reversed list. */
@SuppressWarnings("unchecked")
final class ReversedListMethods<E> {
  public E removeFirst() {
    return ((List<E>) (Object) this).reversed().removeLast();
  }

  public E removeLast() {
    return ((List<E>) (Object) this).reversed().removeFirst();
  }
}
