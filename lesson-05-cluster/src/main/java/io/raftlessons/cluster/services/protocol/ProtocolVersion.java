package io.raftlessons.cluster.services.protocol;

/** The versions of the service protocol that this server speaks, from the oldest to the newest. */
public enum ProtocolVersion {
  V6(6, 0),
  V7(7, 7);

  private final int number;
  private final int stored;

  ProtocolVersion(int number, int stored) {
    this.number = number;
    this.stored = stored;
  }

  /** Returns the version that the field {@code protocol_version} of a stored message names. */
  public static ProtocolVersion ofStored(int field) {
    return field == V7.stored ? V7 : V6;
  }

  public int number() {
    return number;
  }

  /** Returns the value for the field {@code protocol_version}. Version 6 leaves the field out. */
  public int stored() {
    return stored;
  }

  /** Returns the content type of a stream in this version. */
  public String contentType() {
    return "application/vnd.restate.invocation.v" + number;
  }
}
