package io.raftlessons.course.lab;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.UsageException;
import io.raftlessons.course.testrun.TestTimeLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
 * skips the bugs of the other lessons.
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
      case "grade" ->
          submissions.grade(
              existing("submissions", Files::isDirectory, "directory"),
              System.getProperty("roster") == null
                  ? Optional.empty()
                  : Optional.of(existing("roster", Files::isRegularFile, "file")));
      default -> throw new UsageException("there is no alias '" + alias + "'. pom.xml lists them");
    }
  }

  /**
   * Returns the path that an option names. A relative path starts at the module's directory or at
   * the root of the repository.
   */
  private Path existing(String option, Predicate<Path> exists, String kind) {
    String value = System.getProperty(option, "");
    if (value.isEmpty()) {
      throw new UsageException("Name the " + kind + ": add -D" + option + "=/path/to/it");
    }
    return Stream.of(lesson.directory(), lesson.directory().resolveSibling(""))
        .map(base -> base.resolve(value))
        .filter(exists)
        .findFirst()
        .orElseThrow(
            () ->
                new UsageException("-D%s=%s: there is no such %s".formatted(option, value, kind)));
  }
}
