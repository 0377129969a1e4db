package io.raftlessons.course.steps;

import io.raftlessons.course.Chapter;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes and finds the comment that names the step after which a student took our code. */
public final class SkipComment {
  private static final String WORDS = "continues our solution of step ";

  /** Matches the comment even if a formatter has spread it over several lines. */
  private static final Pattern COMMENT =
      Pattern.compile(WORDS.replace(" ", "[\\s*]+") + "(\\d+\\.\\d+)");

  private SkipComment() {}

  /** Returns the comment for our class as it is after a step. */
  static String after(ChapterStep step) {
    return "/** Your own class. It " + WORDS + step.label() + ". */\n";
  }

  /** Returns the label of the step that a source names, such as {@code 4.2}. */
  public static Optional<String> labelIn(String source) {
    Matcher comment = COMMENT.matcher(source);
    return comment.find() ? Optional.of(comment.group(1)) : Optional.empty();
  }

  /**
   * Returns the label only if the step counts for a lesson's score. A student carries the comment
   * into later lessons, where everybody may start from our code.
   */
  public static Optional<String> gradedLabelIn(String source, String lesson) {
    return labelIn(source).filter(label -> isGradedIn(label, Integer.parseInt(lesson)));
  }

  private static boolean isGradedIn(String label, int lesson) {
    for (Chapter chapter : Chapter.values()) {
      if (label.startsWith(chapter.number() + ".")) {
        return lesson == Math.max(2, chapter.lesson()); // Lesson 2 also grades lesson 1's Raft.
      }
    }
    return false;
  }
}
