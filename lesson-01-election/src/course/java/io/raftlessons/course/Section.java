package io.raftlessons.course;

import java.util.Locale;

/** The sections of a score, which together have 100 points. */
public enum Section {
  /** Tests of single rules: one server processes one input. */
  RULES(40),
  /** Scripts with several servers. */
  SCENARIOS(20),
  /**
   * Simulated runs with random faults. The points depend on the share of seeds without a failure.
   */
  SIMULATION(30),
  /** Tests that try every possible run within given limits. */
  EXPLORATION(10);

  private final int points;

  Section(int points) {
    this.points = points;
  }

  /**
   * Returns the number of points that the tests of this section have together. This number is the
   * same in every lesson.
   */
  public int points() {
    return points;
  }

  /** Returns whether each test of this section takes only milliseconds. */
  public boolean isShort() {
    return this == RULES || this == SCENARIOS;
  }

  /** Returns the name of the section in a report. */
  public String inWords() {
    return name().toLowerCase(Locale.ROOT);
  }
}
