package io.raftlessons.substitutes.java.util;

/** Methods of {@link java.util.Iterator} that have no default in TeaVM. */
interface IteratorMethods {
  default void remove() {
    throw new UnsupportedOperationException("remove");
  }
}
