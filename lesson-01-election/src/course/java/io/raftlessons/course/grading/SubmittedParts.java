package io.raftlessons.course.grading;

import io.raftlessons.course.DoesNotCompileException;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.exercise.StudentCode;
import io.raftlessons.course.testrun.Outcome;
import io.raftlessons.course.testrun.Outcome.Colour;
import java.util.Map;
import java.util.Optional;

/**
 * Checks a submission before its tests run: whether it compiles, and whether it uses forbidden
 * classes.
 */
public final class SubmittedParts {
  /** The name that selects this check instead of a test. */
  public static final String CHECK = "submission";

  private SubmittedParts() {}

  /**
   * Checks the submission that the settings of {@link StudentImplementation} select. No code of the
   * submission is run.
   */
  public static Outcome check() {
    try {
      StudentCode code = StudentCode.compile(Lesson.current());
      if (!code.copied().isEmpty()) {
        return red("your files use " + code.copied() + " other than as the parent of your class");
      }
      Optional<String> refusal = refusal(code.classes());
      if (refusal.isPresent()) {
        return red(refusal.get());
      }
      return new Outcome(CHECK, Colour.GREEN, 0, String.join("\n", code.warnings()));
    } catch (DoesNotCompileException e) {
      return red(String.valueOf(e.getMessage()).replaceAll("\\s+", " "));
    } catch (RuntimeException | Error ours) {
      return new Outcome(CHECK, Colour.BROKEN, 0, ours.toString());
    }
  }

  /** Returns why the grader must not run these classes; empty if the grader may run them. */
  public static Optional<String> refusal(Map<String, byte[]> classes) {
    for (Map.Entry<String, byte[]> type : classes.entrySet()) {
      Optional<String> refused =
          AllowedInSubmissions.PARTS.refused(type.getValue(), classes.keySet());
      if (refused.isPresent()) {
        String name = type.getKey().substring(type.getKey().lastIndexOf('.') + 1);
        return Optional.of(name + " uses " + refused.get() + ", which is not allowed");
      }
    }
    return Optional.empty();
  }

  private static Outcome red(String why) {
    return new Outcome(CHECK, Colour.RED, 0, why);
  }
}
