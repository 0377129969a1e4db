package io.raftlessons.course.testrun;

import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.SharedCredit;
import io.raftlessons.course.TestNote;
import io.raftlessons.course.testrun.Grade.State;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestExecutionResult.Status;
import org.junit.platform.engine.reporting.ReportEntry;
import org.junit.platform.launcher.TestIdentifier;

/** Collects the results of a test method, which may run several times with different arguments. */
public final class TestTally {
  private final String id;
  private final Map<String, String> said = new TreeMap<>();
  private long startedAt;
  private long nanos;
  private int passed;
  private @Nullable Throwable failure;

  /**
   * Describes the arguments of the first failure, followed by a colon; "" if the test has no
   * arguments.
   */
  private String failedCase = "";

  public TestTally(String id) {
    this.id = id;
  }

  public void started(TestIdentifier identifier) {
    if (identifier.isTest()) {
      started();
    }
  }

  /** Notes that the test method starts to run. */
  public void started() {
    startedAt = System.nanoTime();
  }

  public void noteEntries(ReportEntry entry) {
    noteEntries(entry.getKeyValuePairs());
  }

  /** Notes the entries that the test has published. */
  public void noteEntries(Map<String, String> entries) {
    said.putAll(entries);
  }

  public void finished(TestIdentifier identifier, TestExecutionResult result) {
    Throwable why =
        result.getStatus() == Status.SUCCESSFUL
            ? null
            : result.getThrowable().orElseGet(() -> new AssertionError("did not succeed"));
    if (identifier.isTest()) {
      finished(identifier.getDisplayName(), why);
    } else if (why != null) {
      failed("", why);
    }
  }

  /**
   * Notes that the test method has ended.
   *
   * @param displayName JUnit's name for the method with its arguments
   * @param why the failure, or null if the test passed
   */
  public void finished(String displayName, @Nullable Throwable why) {
    nanos += System.nanoTime() - startedAt;
    if (why == null) {
      passed++;
    } else {
      failed(caseOf(displayName), why);
    }
  }

  private void failed(String inCase, Throwable why) {
    // A harmless failure must not hide a later case in which the server endangers data.
    if (failure == null || (isHarmless(failure) && !isHarmless(why))) {
      failedCase = inCase;
      failure = why;
    }
  }

  private static boolean isHarmless(Throwable why) {
    return HarmlessFailure.isIn(String.valueOf(why.getMessage()));
  }

  /**
   * Returns the name that JUnit gives to the arguments of a parameterized test, without their
   * number. Returns "" for a test without arguments, because JUnit then uses the name of the
   * method.
   */
  private String caseOf(String displayName) {
    String method = id.substring(id.indexOf('#') + 1);
    return displayName.startsWith(method + "(")
        ? ""
        : displayName.replaceFirst("^\\[\\d+] ", "").replace("\"", "") + ":\n";
  }

  public void failed(Throwable why) {
    if (failure == null) {
      failure = why;
    }
  }

  public Grade grade() {
    long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
    if (failure == null && passed == 0) {
      return Grade.notRun(id, "not run");
    }
    if (failure == null) {
      int parts = Integer.parseInt(said.getOrDefault(SharedCredit.TOTAL, "1"));
      return new Grade(
          id, State.PASSED, parts, parts, millis, said.getOrDefault(TestNote.KEY, ""), "");
    }
    Failure read = new Failure(failure);
    if (read.isNotRun()) {
      return Grade.notRun(id, read.text(said));
    }
    int clean = Integer.parseInt(said.getOrDefault(SharedCredit.CLEAN, "0"));
    int total = Integer.parseInt(said.getOrDefault(SharedCredit.TOTAL, "1"));
    String exercise = read.notStarted();
    return exercise.isEmpty()
        ? new Grade(
            id, State.FAILED, clean, total, millis, failedCase + read.text(said), read.trace())
        : new Grade(id, State.NOT_STARTED, clean, total, millis, exercise, "");
  }
}
