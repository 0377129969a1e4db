package io.raftlessons.course.play;

import io.raftlessons.script.Situation;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A guided play. The page asks the user for one action after the other, and explains what they see.
 *
 * @param title the heading on the page
 * @param setup the commands before the first step
 * @param steps what the user does
 * @param end the text after the last step
 */
public record Scene(String title, List<String> setup, List<Step> steps, String end) {
  /**
   * A step of a scene. In the texts, a blank line separates paragraphs, and {@code **} encloses
   * bold words.
   *
   * @param task says what to do and on which button to click
   * @param next returns the next command to give in a situation, so that the page can mark its
   *     button, or "" if no single command does
   * @param done returns whether the user has completed the step
   * @param seen explains what has happened. The page shows it together with the next task
   */
  public record Step(
      String task, Function<Situation, String> next, Predicate<Situation> done, String seen) {}
}
