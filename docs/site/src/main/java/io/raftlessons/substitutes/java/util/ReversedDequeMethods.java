package io.raftlessons.substitutes.java.util;

import java.util.ArrayList;
import java.util.Collection;

/** Corrects TeaVM's reversed view of a deque, which has no text and a wrong containsAll. */
final class ReversedDequeMethods {
  public boolean containsAll(Collection<?> wanted) {
    return new ArrayList<>((Collection<?>) (Object) this).containsAll(wanted);
  }

  @Override
  public String toString() {
    return new ArrayList<>((Collection<?>) (Object) this).toString();
  }
}
