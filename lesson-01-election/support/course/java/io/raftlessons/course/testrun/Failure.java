package io.raftlessons.course.testrun;

import io.raftlessons.course.NotStarted;
import io.raftlessons.course.SharedCredit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the exception of a failed test. The types of exceptions are compared by name, because the
 * classes of a mutant come from another class loader.
 */
public final class Failure {
  private static final Pattern NOT_STARTED =
      Pattern.compile("exercise (\\d+\\.\\d+) is not started");
  private static final Pattern TRACE = Pattern.compile("\\S*target/traces/\\S+\\.html");

  /** A line of a stack trace, which AssertJ adds to some messages. */
  private static final Pattern FRAME = Pattern.compile("at \\S+\\(.*\\)");

  /** The start of AssertJ's message about an assertion without a description. */
  private static final Pattern BARE = Pattern.compile("\\s*[Ee]xpect");

  private static final int MAX_LINES = 20;
  private static final int MAX_LINE_LENGTH = 400;

  private final Throwable thrown;

  public Failure(Throwable thrown) {
    this.thrown = thrown;
  }

  /**
   * Returns the exercise that the test reached although the student has not started it, or "" if
   * the test failed for another reason.
   */
  public String notStarted() {
    Throwable found = cause(NotStarted.class.getName());
    Matcher exercise = NOT_STARTED.matcher(found == null ? "" : message(found));
    return exercise.find() ? exercise.group(1) : "";
  }

  /** Returns whether the test was skipped. */
  boolean isNotRun() {
    return cause(TestTimeLimit.NotRun.class.getName()) != null;
  }

  /**
   * Returns where the test failed, what it expected, and what it saw.
   *
   * @param said the entries that the test published about its failure
   */
  public String text(Map<String, String> said) {
    Throwable violation = cause("io.raftlessons.sim.Violation");
    String where = "";
    if (said.containsKey(SharedCredit.SEED)) {
      where = "seed " + said.get(SharedCredit.SEED) + " step " + said.get(SharedCredit.STEP) + ": ";
    }
    return where + String.join("\n", lines(violation == null ? named(thrown) : message(violation)));
  }

  /**
   * Returns the message of an exception. The type of the exception comes first if the message alone
   * may be unclear.
   */
  private static String named(Throwable thrown) {
    String message = message(thrown);
    boolean complete =
        thrown instanceof AssertionError
            || thrown.getClass().getName().equals(TestTimeLimit.NotRun.class.getName())
            || thrown.getMessage() == null
            || message.startsWith("your files ");
    return checked(thrown)
        + (complete ? message : thrown.getClass().getSimpleName() + ": " + message)
        + studentsLine(thrown);
  }

  /**
   * Returns the expression that a failed assertion checked, in the format of AssertJ's
   * descriptions; "" if the assertion has a description.
   */
  private static String checked(Throwable thrown) {
    return thrown instanceof AssertionError assertion && BARE.matcher(message(thrown)).lookingAt()
        ? CheckedExpression.of(assertion).map(text -> "[" + text + "]\n").orElse("")
        : "";
  }

  /**
   * Returns the line of the student's code that threw an exception, or "" for a failed assertion.
   */
  private static String studentsLine(Throwable thrown) {
    return thrown instanceof AssertionError
        ? ""
        : Arrays.stream(thrown.getStackTrace())
            .filter(frame -> String.valueOf(frame.getFileName()).startsWith("My"))
            .findFirst()
            .map(frame -> "\nin " + frame.getFileName() + ", line " + frame.getLineNumber())
            .orElse("");
  }

  /**
   * Returns the lines of a text without indentation. A line that ends with a colon is joined with
   * the next one. Stack traces are omitted, and so is the line with the trace page, because {@link
   * #trace} returns it.
   */
  private static List<String> lines(String text) {
    List<String> lines = new ArrayList<>();
    for (String line : text.lines().map(String::strip).toList()) {
      if (line.isEmpty() || TRACE.matcher(line).find() || FRAME.matcher(line).matches()) {
        continue;
      }
      int last = lines.size() - 1;
      String cut =
          line.length() <= MAX_LINE_LENGTH ? line : line.substring(0, MAX_LINE_LENGTH) + "...";
      if (last >= 0 && lines.get(last).endsWith(":")) {
        lines.set(last, lines.get(last) + " " + cut);
      } else if (lines.size() < MAX_LINES) {
        lines.add(cut);
      }
    }
    return lines;
  }

  /** Returns the path of the trace page, or "" if there is none. */
  public String trace() {
    for (Throwable t = thrown; t != null; t = t.getCause()) {
      Matcher page = TRACE.matcher(message(t));
      if (page.find()) {
        return page.group();
      }
    }
    return "";
  }

  private @Nullable Throwable cause(String type) {
    for (Throwable t = thrown; t != null; t = t.getCause()) {
      if (t.getClass().getName().equals(type)) {
        return t;
      }
      for (Throwable other : t.getSuppressed()) {
        Throwable found = new Failure(other).cause(type);
        if (found != null) {
          return found;
        }
      }
    }
    return null;
  }

  private static String message(Throwable t) {
    return t.getMessage() == null ? t.getClass().getSimpleName() : t.getMessage();
  }
}
