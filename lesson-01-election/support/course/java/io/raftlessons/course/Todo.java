package io.raftlessons.course;

/**
 * Marks code that is not written in the classes of earlier versions, which contain a whole part
 * with gaps.
 */
public final class Todo {
  private Todo() {}

  /**
   * Ends the test that reaches the gap.
   *
   * @param exercise the exercise's id, such as {@code 1.3}
   * @throws NotStarted always
   */
  public static <T> T here(String exercise) {
    throw new NotStarted(exercise);
  }
}
