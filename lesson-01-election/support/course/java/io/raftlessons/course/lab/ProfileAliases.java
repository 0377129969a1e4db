package io.raftlessons.course.lab;

import io.raftlessons.course.ExerciseId;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.UsageException;
import io.raftlessons.course.exercise.Assignment;
import io.raftlessons.course.grading.GradeLesson;
import io.raftlessons.course.testrun.OnlySelected;
import io.raftlessons.course.testrun.TestTimeLimit;
import io.raftlessons.course.trace.Scenarios;
import io.raftlessons.course.trace.TraceCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Translates the alias profiles of the root POM and their {@code -D} options into commands of
 * {@code ./lab}. The entry point is a test method, because Surefire passes every {@code -D} option
 * to its JVM, and the Exec plugin does not. Maven calls the method in each lesson, so a lesson
 * skips the bugs and exercises of the other lessons.
 */
public abstract class ProfileAliases {
  /** System property with the name of the active profile. */
  private static final String ALIAS = "lab.alias";

  private final Lesson lesson = Lesson.current();
  private final BugCommands bugs = new BugCommands(lesson, System.out);
  private final SubmissionCommands submissions = new SubmissionCommands(lesson, System.out);

  @Test
  @Tag(TestTimeLimit.ALIAS_TAG)
  @EnabledIfSystemProperty(named = ALIAS, matches = ".+")
  void lab() throws IOException, InterruptedException {
    String alias = System.getProperty(ALIAS);
    String id = System.getProperty("zoo.bug", "");
    switch (alias) {
      case "zoo" -> {
        if (bugs.owner(id).equals(lesson)) {
          bugs.zoo(id);
        }
      }
      case "matrix" -> {
        if (bugs.owner(id).equals(lesson)) {
          bugs.matrix(id);
        }
      }
      case "mine" -> GradeLesson.run(System.out); // a failed exercise does not fail the build
      case "hint" -> hint(required("ex", "Name an exercise, for example with -Dex=1.2"));
      case "bug" -> bug(required("bug", "Name a bug, for example with -Dbug=E03"));
      case "hunt" -> bugs.hunt();
      case "trace" -> trace();
      case "grade" ->
          submissions.grade(
              existing("submissions", Files::isDirectory, "directory"),
              System.getProperty("roster") == null
                  ? Optional.empty()
                  : Optional.of(existing("roster", Files::isRegularFile, "file")));
      case "gradescope" -> submissions.gradescope();
      default -> throw new UsageException("there is no alias '" + alias + "'. pom.xml lists them");
    }
  }

  private void hint(String exercise) throws IOException, InterruptedException {
    ExerciseId id = Assignment.knownId(exercise);
    if (id.isOf(lesson)) {
      System.out.print(Lab.hint(exercise, List.of()));
    } else {
      OnlySelected.requireSelected("exercise " + id, id.owner().name());
    }
  }

  private void bug(String id) throws IOException, InterruptedException {
    Lesson owner = bugs.owner(id);
    if (owner.equals(lesson)) {
      bugs.bug(id, List.of());
    } else {
      OnlySelected.requireSelected("bug " + id, owner.name());
    }
  }

  private void trace() throws IOException {
    String name = System.getProperty("scenario");
    Long seed = Long.getLong("sim.seed");
    if ((name == null) == (seed == null)) {
      throw new UsageException(
          "-Ptrace needs -Dscenario=NAME or -Dsim.seed=N; the scenarios are "
              + String.join(", ", Scenarios.all().keySet()));
    }
    String owner = name == null ? lesson.name() : Scenarios.find(name).lesson();
    if (owner.equals(lesson.name())) {
      Path page = new TraceCommand(lesson).write(name == null ? String.valueOf(seed) : name);
      System.out.println("trace: " + page);
    } else {
      OnlySelected.requireSelected("scenario " + name, owner);
    }
  }

  private static String required(String option, String message) {
    String value = System.getProperty(option, "");
    if (value.isEmpty()) {
      throw new UsageException(message);
    }
    return value;
  }

  /**
   * Returns the path that an option names. A relative path starts at the module's directory or at
   * the root of the repository.
   */
  private Path existing(String option, Predicate<Path> exists, String kind) {
    String value = required(option, "Name the " + kind + ": add -D" + option + "=/path/to/it");
    return Stream.of(lesson.directory(), lesson.directory().resolveSibling(""))
        .map(base -> base.resolve(value))
        .filter(exists)
        .findFirst()
        .orElseThrow(
            () ->
                new UsageException("-D%s=%s: there is no such %s".formatted(option, value, kind)));
  }
}
