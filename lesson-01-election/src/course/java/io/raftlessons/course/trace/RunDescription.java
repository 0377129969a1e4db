package io.raftlessons.course.trace;

import org.jspecify.annotations.Nullable;

/**
 * Describes a run in the header of its page.
 *
 * @param name the file's name without ".html"
 * @param lesson the name of the lesson's module
 * @param impl the implementation that was tested: "reference", "mine", or a bug such as "bug:E01"
 * @param test the name of the test or of the scenario
 * @param seed the seed of the simulation, or null for a scenario
 * @param ok whether the run succeeded
 * @param rule the rule that the run broke, or "" if it succeeded
 * @param text what went wrong, or what the run shows
 * @param step the number of the event at which the run failed, or of the last event if it succeeded
 * @param repeat the command that repeats the run
 * @param shrunkFrom the number of simulator events before the run was shrunk, or 0 if it was not
 *     shrunk
 * @param shrunkTo the number of simulator events after the run was shrunk, or 0 if it was not
 *     shrunk
 */
public record RunDescription(
    String name,
    String lesson,
    String impl,
    String test,
    @Nullable Long seed,
    boolean ok,
    String rule,
    String text,
    int step,
    String repeat,
    long shrunkFrom,
    long shrunkTo) {
  /**
   * Removes the name of the rule from the start of the text, because the page shows it separately.
   */
  public RunDescription {
    text = text.startsWith(rule + ": ") ? text.substring(rule.length() + 2) : text;
  }

  /** Returns the description of a scenario that succeeded. */
  public static RunDescription ofScenario(String name, String lesson, LessonTraces.Shown shown) {
    return new RunDescription(
        name,
        lesson,
        currentImpl(),
        "scenario " + name,
        null,
        true,
        "",
        shown.title(),
        shown.recording().size() - 1,
        TraceCommand.repeating(lesson, name),
        0,
        0);
  }

  /** Returns the implementation that is tested, as {@code -Draft.impl} names it. */
  public static String currentImpl() {
    return System.getProperty("raft.impl", "reference");
  }
}
