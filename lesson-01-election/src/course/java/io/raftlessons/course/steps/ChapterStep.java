package io.raftlessons.course.steps;

import io.raftlessons.course.Chapter;

/**
 * A step of a chapter. Its text has the heading "Step NUMBER: TITLE".
 *
 * @param number the position in the chapter, from 1
 */
public record ChapterStep(Chapter chapter, int number, String title) {
  /** Returns the numbers by which a command names this step, such as {@code 4.2}. */
  public String label() {
    return chapter.number() + "." + number;
  }

  /** Returns a name such as {@code step-4.2}, which is also the name of the step's hints. */
  public String id() {
    return "step-" + label();
  }

  @Override
  public String toString() {
    return "Chapter " + chapter.number() + ", step " + number + ": " + title;
  }
}
