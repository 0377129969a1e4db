package io.raftlessons.course.submissions;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.bugs.ZooJvm;
import io.raftlessons.course.exercise.Starter;
import io.raftlessons.course.testrun.Outcome;
import io.raftlessons.course.testrun.Outcome.Colour;
import io.raftlessons.runtime.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Repeats the tests that a submission has failed, with our own solution as the submission. If our
 * solution fails too, the cause is in the grader: for example a missing file or a heap that is too
 * small. The exception of a failed test cannot show whose mistake it is.
 */
final class ControlRun {
  private final Lesson lesson;

  /** The tests that our solution has passed. Later submissions do not repeat them. */
  private final Set<String> passed = ConcurrentHashMap.newKeySet();

  ControlRun(Lesson lesson) {
    this.lesson = lesson;
  }

  /**
   * Runs tests on our solution until a value of {@link System#nanoTime}.
   *
   * @param jvmFor creates the JVM for the source root of a submission
   * @param limit the time limit for one test
   * @throws IOException if our solution does not pass one of the tests
   */
  void require(List<String> tests, Function<Path, ZooJvm> jvmFor, Duration limit, long deadline)
      throws IOException, InterruptedException {
    List<String> open = tests.stream().filter(test -> !passed.contains(test)).toList();
    if (open.isEmpty()) {
      return;
    }
    Path root = Files.createTempDirectory("solution");
    try (ZooJvm jvm = jvmFor.apply(root)) {
      Starter.write(lesson, root, exercise -> true);
      for (Outcome outcome : jvm.run(Map.of(), open, limit, deadline)) {
        if (outcome.colour() != Colour.GREEN) {
          throw new IOException(
              "our own solution fails here too, in %s: %s%s"
                  .formatted(outcome.test(), outcome.why(), Grader.ADVICE));
        }
        passed.add(outcome.test());
      }
    } finally {
      FileTrees.delete(root);
    }
  }
}
