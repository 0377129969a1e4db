package io.raftlessons.emptypage.check;

import java.util.List;
import java.util.stream.Stream;

/** A stage of the exercise. Each stage includes the rules of the stages before it. */
public enum Goal {
  ELECTION("a leader is elected", 30, 500),
  REPLICATION("commands are replicated", 40, 2_400),
  CRASHES("crashes lose nothing", 30, 1_200);

  private final String title;
  private final int points;
  private final int walks;

  Goal(String title, int points, int walks) {
    this.title = title;
    this.points = points;
    this.walks = walks;
  }

  /** Returns the stage with a number, such as "2", or all stages for "". */
  public static List<Goal> named(String number) {
    return Stream.of(values())
        .filter(goal -> number.isEmpty() || number.equals(Integer.toString(goal.number())))
        .toList();
  }

  /** Returns the number of the stage, from 1. */
  public int number() {
    return List.of(values()).indexOf(this) + 1;
  }

  public String title() {
    return title;
  }

  public int points() {
    return points;
  }

  /** Returns the number of random walks that a server must pass. */
  public int walks() {
    return walks;
  }

  boolean hasCommands() {
    return this != ELECTION;
  }

  boolean hasCrashes() {
    return this == CRASHES;
  }
}
