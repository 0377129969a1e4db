package io.raftlessons.course.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.RuleBook;
import io.raftlessons.course.Section;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.compiler.MutantLoader;
import io.raftlessons.course.grading.GradedTest;
import io.raftlessons.course.grading.GradedTests;
import io.raftlessons.course.testrun.TestOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Shows whether a changed solution would be limited to 60 points by its rule tests. */
public final class DataRuleFailures {
  private DataRuleFailures() {}

  /**
   * Edits the reference's code, and runs those graded tests of an exercise that protect data.
   *
   * @param file the source file, below {@code src/main/java/io/raftlessons/}
   * @return the name and the message of each failed test
   */
  public static List<String> of(String exercise, String file, String find, String replace)
      throws IOException {
    Lesson lesson = Lesson.current();
    String path = "io/raftlessons/" + file;
    String source = TextFile.readString(lesson.directory().resolve("src/main/java").resolve(path));
    assertThat(source).containsOnlyOnce(find);
    RuleBook book = RuleBook.read();
    List<String> failures = new ArrayList<>();
    try (MutantCompiler compiler = new MutantCompiler()) {
      ClassLoader loader =
          new MutantLoader(
              compiler.compile(
                  Map.of(path, source.replace(find, replace)), IllegalStateException::new),
              DataRuleFailures.class.getClassLoader());
      for (GradedTest test : GradedTests.of(lesson)) {
        boolean protectsData =
            test.rules().stream()
                .flatMap(rule -> book.find(rule).stream())
                .anyMatch(RuleBook.Entry::protectsData);
        if (protectsData
            && test.section() == Section.RULES
            && test.exercises().contains(exercise)) {
          TestOutput.of(test.id(), loader)
              .failure()
              .ifPresent(failure -> failures.add(test.id() + ": " + failure));
        }
      }
    }
    return failures;
  }
}
