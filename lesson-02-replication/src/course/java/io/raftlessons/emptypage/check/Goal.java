package io.raftlessons.emptypage.check;

import java.util.List;
import java.util.stream.Stream;

/**
 * A stage of the exercise. Each stage up to the store includes the rules of the stages before it.
 * The ingress and the archive stand alone.
 */
public enum Goal {
  ELECTION("a leader is elected", 30, 500, 100),
  REPLICATION("commands are replicated", 40, 2_400, 200),
  CRASHES("crashes lose nothing", 30, 1_200, 600),
  MEMBERS("the voters change", 70, 1_000, 1_000),
  SNAPSHOTS("the log stays short", 60, 1_000, 1_100),
  STORE("clients see one store", 50, 800, 600),
  INGRESS("a call counts once", 50, 800, 0),
  ARCHIVE("a backup restores", 50, 2_000, 0);

  private final String title;
  private final int points;
  private final int walksOfNewGroups;
  private final int walksOfUsedGroups;

  Goal(String title, int points, int walksOfNewGroups, int walksOfUsedGroups) {
    this.title = title;
    this.points = points;
    this.walksOfNewGroups = walksOfNewGroups;
    this.walksOfUsedGroups = walksOfUsedGroups;
  }

  /** Returns the stage with a number, such as "2", or the three stages of lesson 2 for "". */
  public static List<Goal> named(String number) {
    return Stream.of(values())
        .filter(goal -> number.isEmpty() ? goal.lesson() == 2 : number.equals("" + goal.number()))
        .toList();
  }

  /** Returns the number of the stage, from 1. */
  public int number() {
    return List.of(values()).indexOf(this) + 1;
  }

  /** Returns the number of the lesson that introduces this stage. */
  public int lesson() {
    return Math.min(5, Math.max(2, number() - 1));
  }

  public String title() {
    return title;
  }

  /** Returns the points of this stage in its own lesson. */
  public int points() {
    return points;
  }

  /** Returns the number of random walks that a server must pass. */
  public int walks() {
    return walksOfNewGroups + walksOfUsedGroups;
  }

  /** Returns how many of the walks begin with a new group. They are the first ones. */
  int walksOfNewGroups() {
    return walksOfNewGroups;
  }

  /** Returns whether the stage runs the student's Raft. The methods below describe such stages. */
  public boolean hasRaft() {
    return compareTo(STORE) <= 0;
  }

  boolean hasCommands() {
    return this != ELECTION;
  }

  boolean hasCrashes() {
    return compareTo(CRASHES) >= 0;
  }

  public boolean hasChanges() {
    return compareTo(MEMBERS) >= 0;
  }

  public boolean hasSnapshots() {
    return compareTo(SNAPSHOTS) >= 0;
  }

  public boolean hasStore() {
    return this == STORE;
  }

  /** Returns how many servers of a group start without being voters. They are the last ones. */
  public int spareServers() {
    return hasChanges() ? 2 : 0;
  }
}
