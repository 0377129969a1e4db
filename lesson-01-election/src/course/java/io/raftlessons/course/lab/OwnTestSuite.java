package io.raftlessons.course.lab;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.exercise.CompilerErrors;
import io.raftlessons.course.exercise.OwnTest;
import io.raftlessons.course.lab.launcher.LessonSuite;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs a student's own tests for Maven, which does not compile them. The option {@code -Dtest}
 * selects among all of them. Without that option, the tests in {@code src/test/java} run, and a
 * warning names the others, because no file in {@code src/exercise} may stop a build.
 */
@Tag(LessonSuite.OWN_TESTS_TAG)
public abstract class OwnTestSuite {
  @TestFactory
  protected List<DynamicTest> yourTests() throws IOException {
    String option = System.getProperty("test", "");
    if (TestNames.of(option).names().stream().allMatch(TestNames.Name::excludes)) {
      // A build hides System.err unless a test fails.
      PrintStream console = new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8);
      return ofPlainBuild(Lesson.current(), TestNames.of("*," + option), console::println);
    }
    boolean namesSuite = option.equals(getClass().getSimpleName());
    return named(Lesson.current(), namesSuite ? TestNames.ALL : TestNames.of(option));
  }

  static List<DynamicTest> named(Lesson lesson, TestNames names) throws IOException {
    return OwnTest.in(lesson).stream()
        .filter(names::maySelectIn)
        .map(test -> dynamicTest(test, names))
        .toList();
  }

  static List<DynamicTest> ofPlainBuild(Lesson lesson, TestNames names, Consumer<String> warnings)
      throws IOException {
    List<DynamicTest> tests = new ArrayList<>();
    List<Path> leftOut = new ArrayList<>();
    for (OwnTest test : OwnTest.in(lesson)) {
      boolean isAmongOurs = test.file().startsWith(lesson.directory().resolve("src/test"));
      if (isAmongOurs
          && test.mayHaveTests()
          && names.maySelectIn(test)
          && !needsBrokenExerciseFile(test)) {
        tests.add(dynamicTest(test, names));
      } else {
        leftOut.add(test.file());
      }
    }
    if (!leftOut.isEmpty()) {
      warnings.accept("\n[WARNING] " + lesson.name() + ": " + LessonSuite.notRun(leftOut));
    }
    return tests;
  }

  private static boolean needsBrokenExerciseFile(OwnTest test) throws IOException {
    try {
      CompiledOwnTest.of(test);
      return false;
    } catch (CompilerErrors errors) {
      return String.valueOf(errors.getMessage()).contains(Path.of("src/exercise").toString());
    }
  }

  private static DynamicTest dynamicTest(OwnTest test, TestNames names) {
    return DynamicTest.dynamicTest(test.name(), () -> assertPasses(test, names));
  }

  private static void assertPasses(OwnTest test, TestNames names) throws IOException {
    List<String> report = new ArrayList<>(List.of("Your test: " + test.file()));
    ListedRun run = new ListedRun(report::add);
    CompiledOwnTest.compileAndRun(test, names, run);
    OwnTestReport.earlierSubject(test).ifPresent(note -> report.add("Warning: " + note));
    report.add(run.count());
    if (run.hasFailure()) {
      report.add("To run it without Maven: ./lab test " + test.name());
      throw new AssertionError(String.join("\n", report));
    }
    report.forEach(System.out::println);
  }
}
