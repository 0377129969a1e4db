package io.raftlessons.site.lesson.substitutes.io.raftlessons.course.exercise;

import io.raftlessons.site.lesson.LessonCode;

/** Selects the student's class in the interpreter, if there is one. */
public final class Implementation {
  private Implementation() {}

  public static <F> F of(Class<F> factory, F reference) {
    return LessonCode.factory(factory, reference);
  }
}
