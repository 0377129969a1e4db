package io.raftlessons.course.testrun;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.compiler.MutantLoader;
import io.raftlessons.course.testrun.Outcome.Colour;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class TestTimeLimitTest {
  private static final String SECONDS = "test.seconds";

  /** Loads a separate copy of the class under test, which has static fields. */
  private final ClassLoader loader =
      new MutantLoader(Map.of(), TestTimeLimitTest.class.getClassLoader());

  /** The outer tests run these tests with a class loader of their own. */
  static final class Inner {
    @Test
    void endsWell() {}

    @Test
    void fails() {
      throw new IllegalStateException("as it is");
    }

    @Test
    void neverEnds() throws InterruptedException {
      new CountDownLatch(1).await();
    }
  }

  /**
   * Runs a test with a limit of one second, and then restores the limit of the current test run.
   */
  private Outcome run(String test) {
    String before = System.getProperty(SECONDS, "0");
    System.setProperty(SECONDS, "1");
    try {
      return TestRun.of("course.testrun.TestTimeLimitTest$Inner#" + test, loader);
    } finally {
      System.setProperty(SECONDS, before);
    }
  }

  @Test
  void testThatEndsKeepsItsResult() {
    assertThat(run("endsWell").colour()).isEqualTo(Colour.GREEN);
    assertThat(run("fails").why()).isEqualTo("IllegalStateException: as it is");
  }

  @Test
  void endlessTestIsStoppedAndLaterTestsAreSkipped() {
    assertThat(run("neverEnds").why()).isEqualTo("AssertionError: not finished after 1 s");
    assertThat(run("endsWell").why()).isEqualTo("NotRun: not run: neverEnds did not end");
  }

  @Test
  void messageNamesTheLineOfTheStudentsCode() {
    StackTraceElement[] where = {
      new StackTraceElement("java.util.ArrayList", "add", "ArrayList.java", 7),
      new StackTraceElement("io.raftlessons.election.MyElection", "onTime", "MyElection.java", 42),
      new StackTraceElement("io.raftlessons.election.MyOther", "x", "MyOther.java", 1)
    };
    assertThat(TestTimeLimit.givenUp(60, where))
        .hasMessage("not finished after 60 s: the test is in MyElection.java, line 42");
  }
}
