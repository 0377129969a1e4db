package io.raftlessons.substitutes.io.raftlessons.course.exercise;

/** Selects the reference, because the browser cannot compile a student's classes. */
public final class Implementation {
  private Implementation() {}

  public static <F> F of(Class<F> factory, F reference) {
    return reference;
  }
}
