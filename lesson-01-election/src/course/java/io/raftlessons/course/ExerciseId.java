package io.raftlessons.course;

import java.io.IOException;

/** The id of an exercise. For example, {@code 1.3} is the third exercise of lesson 1. */
public record ExerciseId(int lesson, int number) implements Comparable<ExerciseId> {
  /**
   * Parses an id.
   *
   * @throws IllegalArgumentException if the text is not the id of an exercise
   */
  public static ExerciseId of(String text) {
    if (!text.matches("[1-9]\\.[1-9][0-9]?")) {
      throw new IllegalArgumentException(
          "'" + text + "' is not the id of an exercise. An id looks like 1.3");
    }
    int dot = text.indexOf('.');
    return new ExerciseId(
        Integer.parseInt(text.substring(0, dot)), Integer.parseInt(text.substring(dot + 1)));
  }

  /** Returns whether this exercise comes after another exercise of the same lesson. */
  public boolean isAfter(ExerciseId other) {
    return lesson == other.lesson && number > other.number;
  }

  public boolean isOf(Lesson other) {
    return other.number().equals(Integer.toString(lesson));
  }

  /** Returns the lesson that contains this exercise. */
  public Lesson owner() throws IOException {
    return Lesson.all().stream().filter(this::isOf).findFirst().orElseThrow();
  }

  /** Compares the ids by number, so that 1.10 comes after 1.9. */
  @Override
  public int compareTo(ExerciseId other) {
    return lesson != other.lesson
        ? Integer.compare(lesson, other.lesson)
        : Integer.compare(number, other.number);
  }

  @Override
  public String toString() {
    return lesson + "." + number;
  }
}
