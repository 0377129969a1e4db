package io.raftlessons.course.testrun;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.TextFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Finds the expression that a failed assertion checked, such as {@code server.core.currentTerm()}.
 * A report shows it if the assertion has no description, because "expected: 5 but was: 4" alone
 * does not tell a student what is wrong.
 */
public final class CheckedExpression {
  private static final String ASSERTION = "assertThat(";

  /** The maximum number of lines between the start of an assertion and the call that failed. */
  private static final int MAX_LINES = 6;

  private CheckedExpression() {}

  /** Returns the expression in the test's source file; empty if the file does not show it. */
  static Optional<String> of(AssertionError failure) {
    StackTraceElement[] stack = failure.getStackTrace();
    return stack.length == 0 ? Optional.empty() : of(Lesson.current(), stack[0]);
  }

  /** Returns the expression of the assertion at a line; empty if the lesson has no such line. */
  public static Optional<String> of(Lesson lesson, StackTraceElement place) {
    if (place.getFileName() == null) {
      return Optional.empty();
    }
    String type = place.getClassName();
    String file =
        type.substring(0, type.lastIndexOf('.') + 1).replace('.', '/') + place.getFileName();
    try {
      for (Path root : lesson.sourceRoots()) {
        if (Files.isRegularFile(root.resolve(file))) {
          return at(place.getLineNumber(), TextFile.readLines(root.resolve(file)));
        }
      }
      return Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Optional<String> at(int number, List<String> lines) {
    for (int i = number - 1; i >= Math.max(0, number - MAX_LINES); i--) {
      int start = lines.get(i).indexOf(ASSERTION);
      if (start >= 0) {
        String rest = String.join(" ", lines.subList(i, Math.min(i + MAX_LINES, lines.size())));
        return argument(rest.substring(start + ASSERTION.length()));
      }
    }
    return Optional.empty();
  }

  /** Returns the text before the closing parenthesis that has no opening one. */
  private static Optional<String> argument(String text) {
    int open = 0;
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) == '(') {
        open++;
      } else if (text.charAt(i) == ')' && open-- == 0) {
        return Optional.of(text.substring(0, i).replaceAll("\\s+", " ").strip());
      }
    }
    return Optional.empty();
  }
}
