package io.raftlessons.course.lab.launcher;

import java.util.Locale;

/** An option of an {@link InstructorCommand}. Each option sets a system property. */
enum InstructorOption {
  ROSTER("roster", Value.FILE, "a CSV table that names the student of each submission"),
  TRACK(
      "grade.track",
      Value.NAME,
      "the score that is the grade: exercises, own_raft or ingress_archive"),
  FIRST_SEED("sim.from", Value.SEED, "the seed with which the simulations start"),
  SEEDS("grade.seeds", Value.N, "the number of simulated runs"),
  SECONDS("grade.seconds", Value.N, "the time limit for each part of a submission"),
  TEST_SECONDS("grade.test.seconds", Value.N, "the time limit for one test"),
  HEAP("grade.heap", Value.SIZE, "the memory for a submission, such as 512m"),
  QUICK("zoo.quick", Value.NONE, "runs only the first test of each bug, and none on the reference");

  /** The kinds of values, under their names in the help text. */
  enum Value {
    NONE("true|false", "no value"),
    FILE(".+", "a file"),
    NAME("\\w+", "a name"),
    SEED("-?\\d{1,18}", "a number"),
    N("[1-9]\\d{0,8}", "a number of at least 1"),
    SIZE("[1-9]\\d*[kKmMgG]", "a size such as 512m");

    private final String pattern;
    private final String inWords;

    Value(String pattern, String inWords) {
      this.pattern = pattern;
      this.inWords = inWords;
    }
  }

  /** The option of Java that sets the system property, such as {@code -Dgrade.seeds}. */
  final String javaOption;

  final Value value;
  private final String description;

  InstructorOption(String property, Value value, String description) {
    this.javaOption = "-D" + property;
    this.value = value;
    this.description = description;
  }

  /** Returns the name on the command line, such as {@code --first-seed}. */
  String flag() {
    return "--" + name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the line of this option in the help text. */
  String help() {
    return "  %-18s %s\n"
        .formatted(value == Value.NONE ? flag() : flag() + " " + value, description);
  }

  /** Throws a {@link LaunchException} unless a text is a value of this option. */
  void check(String text) {
    if (!text.matches(value.pattern)) {
      throw new LaunchException(
          flag() + " needs " + value.inWords + (text.isEmpty() ? "" : ", but got '" + text + "'"));
    }
  }
}
