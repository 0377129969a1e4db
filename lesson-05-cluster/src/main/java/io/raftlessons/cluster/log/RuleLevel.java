package io.raftlessons.cluster.log;

import io.raftlessons.cluster.log.wire.Room;

/**
 * The release whose rules apply to a record. A leader uses a level only when all members know it,
 * and writes the level into the record. So all replicas apply the record in the same way, also in
 * later releases. Each level includes the rules of the levels before it.
 */
public enum RuleLevel {
  /** Registered services run in the partitions. Records have no {@link Room}. */
  V0_4(4, 3, 1),

  /** Records have a room, and a table keeps each idempotency key for its whole retention. */
  V0_5(5, 4, 2),

  /** A key gets the retention that its client wants, and stored outputs give way to data. */
  V0_6(6, 5, 3),

  /** The wanted retention is no part of a call's identity, and also applies to the output. */
  V0_7(7, 6, 4),

  /**
   * Records name their level by its number. A long input takes its key with its last part, and a
   * retried signal counts once. Timers and the retention of new keys start from quorum time. A call
   * without steps moves from a removed deployment to a remaining one. Full journals accept a small
   * signal of a handler. Long journal entries of all partitions share one reserve.
   */
  V0_8(8, 7, 5),

  /** See {@link Rules.Rule} for the rules of this level. */
  V0_9(9, 8, 6);

  /** The level of this program. */
  public static final RuleLevel LATEST = V0_9;

  private static final RuleLevel[] ALL = values();

  private final int number;
  private final int contentVersion;
  private final int directoryFormat;

  RuleLevel(int number, int contentVersion, int directoryFormat) {
    this.number = number;
    this.contentVersion = contentVersion;
    this.directoryFormat = directoryFormat;
  }

  /** Returns the level of a record. The room of a record without one is the default instance. */
  public static RuleLevel of(Room room) {
    if (room.getLevel() > 0) {
      return ALL[room.getLevel() - V0_4.number];
    } else if (room.getVersion07()) {
      return V0_7;
    } else if (room.getVersion06()) {
      return V0_6;
    }
    return room.getRetention() > 0 ? V0_5 : V0_4;
  }

  /** Writes this level into a room, in the form that the release of this level reads. */
  public Room.Builder writeTo(Room.Builder room) {
    return isAtLeast(V0_8)
        ? room.setLevel(number)
        : room.clearLevel().setVersion06(isAtLeast(V0_6)).setVersion07(isAtLeast(V0_7));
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
