package io.raftlessons.course.bugs;

import io.raftlessons.course.BrokenBugException;
import io.raftlessons.course.Bug;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.compiler.MutantLoader;
import io.raftlessons.course.testrun.TestOutput;
import java.io.IOException;
import java.util.Optional;

/**
 * Runs one test on one bug in this JVM, for a page that shows the complete message of the test. The
 * test must end whatever the bug does, because there is no time limit.
 */
public final class BugRun {
  private BugRun() {}

  /**
   * Returns the exception with which the test failed or was aborted; empty if the test passed.
   *
   * @param test {@code package.Class#method} below {@code io.raftlessons.}
   * @throws BrokenBugException if the bug does not match its source or does not compile
   * @throws IllegalArgumentException if there is no such test, if there are several, or if nothing
   *     was run
   */
  public static Optional<Throwable> failure(
      MutantCompiler compiler, Lesson lesson, Bug bug, String test) throws IOException {
    ClassLoader loader =
        new MutantLoader(compiler.compile(lesson, bug), BugRun.class.getClassLoader());
    return TestOutput.of(test, loader).failure();
  }
}
