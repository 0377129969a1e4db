package io.raftlessons.course;

import java.util.Optional;

/** Creates the command that runs a test again. */
public final class Repeat {
  private Repeat() {}

  /**
   * Returns the command for the implementation that this JVM tests.
   *
   * @param module the name of the lesson's directory
   * @param test the name of the test in the format of {@code -Dtest=}
   */
  public static String command(String module, String test) {
    return command(
        module,
        test,
        StudentImplementation.isChosen(),
        StudentImplementation.isChosen() ? StudentImplementation.alone() : Optional.empty());
  }

  /**
   * Returns a command for the lesson's directory if a student's code is tested, and otherwise a
   * command for the root of the repository.
   *
   * @param mine whether a student's code is tested
   * @param alone the exercise that is graded alone, while the reference's code replaces the
   *     exercises after it
   */
  public static String command(
      String module, String test, boolean mine, Optional<ExerciseId> alone) {
    return mine
        ? "./lab " + alone.map(exercise -> exercise + " ").orElse("") + test
        : "./mvnw -q -pl " + module + " -am test -Dtest='" + test + "'";
  }
}
