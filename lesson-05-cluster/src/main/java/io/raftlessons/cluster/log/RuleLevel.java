package io.raftlessons.cluster.log;

import io.raftlessons.cluster.log.wire.Room;

/**
 * The release whose rules apply to a record. A leader uses a level only when all members know it,
 * and writes the level into the record. So all replicas apply the record in the same way, also in
 * later releases. Each level includes the rules of the levels before it; {@link Rules} lists them.
 */
public enum RuleLevel {
  /** Records of this level have no {@link Room}. */
  V0_4(4, 3, 1),
  V0_5(5, 4, 2),
  V0_6(6, 5, 3),
  V0_7(7, 6, 4),

  /** From this level on, a record names its level by its number. */
  V0_8(8, 7, 5),
  V0_9(9, 8, 6),
  V0_17(17, 9, 7),
  V0_20(20, 10, 8),
  V0_21(21, 11, 9);

  /** The level that every member knows, because the transport refuses the nodes that lack it. */
  public static final RuleLevel INITIAL = V0_17;

  /** The level of this program. */
  public static final RuleLevel LATEST = V0_21;

  private static final RuleLevel[] ALL = values();

  private final int number;
  private final int contentVersion;
  private final int directoryFormat;

  RuleLevel(int number, int contentVersion, int directoryFormat) {
    this.number = number;
    this.contentVersion = contentVersion;
    this.directoryFormat = directoryFormat;
  }

  /** Returns whether this program has the rules of a record. */
  public static boolean isKnown(Room room) {
    return room.getLevel() <= LATEST.number;
  }

  /** Returns the level of a record. The room of a record without one is the default instance. */
  public static RuleLevel of(Room room) {
    if (room.getLevel() > 0) {
      return ofNumber(room.getLevel());
    } else if (room.getVersion07()) {
      return V0_7;
    } else if (room.getVersion06()) {
      return V0_6;
    }
    return room.getRetention() > 0 ? V0_5 : V0_4;
  }

  /** Returns the level of a release. A release without new rules has that of its predecessor. */
  private static RuleLevel ofNumber(int number) {
    int index = ALL.length - 1;
    while (ALL[index].number > number) {
      index--;
    }
    return ALL[index];
  }

  /**
   * Writes this level into a room, in the form that the release of this level reads. Only tests
   * write a level below {@link #INITIAL}, to produce the records of old logs.
   */
  public Room.Builder writeTo(Room.Builder room) {
    if (isAtLeast(V0_8)) {
      return room.setLevel(number);
    } else if (this == V0_4) {
      return room.clear();
    }
    return room.clearLevel()
        .clearQuorumTime()
        .setVersion06(isAtLeast(V0_6))
        .setVersion07(isAtLeast(V0_7));
  }

  public boolean isAtLeast(RuleLevel other) {
    return number >= other.number;
  }

  /** Returns the version of the release, such as "0.7". */
  public String version() {
    return "0." + number;
  }

  /** Returns the content version that a node of this release sends when it connects. */
  public int contentVersion() {
    return contentVersion;
  }

  /** Returns the lowest format of a data directory that earlier releases refuse. */
  public int directoryFormat() {
    return directoryFormat;
  }
}
