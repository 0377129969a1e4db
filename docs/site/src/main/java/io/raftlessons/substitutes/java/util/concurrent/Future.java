package io.raftlessons.substitutes.java.util.concurrent;

/** The type to which AssertJ casts a future when it formats a failure. TeaVM lacks it. */
public interface Future<T> {
  boolean isDone();
}
