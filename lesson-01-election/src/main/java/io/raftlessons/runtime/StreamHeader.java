package io.raftlessons.runtime;

import java.util.Locale;

/**
 * What a server says about itself when it opens a stream.
 *
 * @param version the sender's {@link #VERSION}
 * @param from the server that opens the stream
 * @param to the server that it wants to reach
 * @param address the address at which {@code from} can be reached
 * @param lane the purpose of the stream
 * @param process a random number that the sender's transport drew when it was created; it
 *     distinguishes a server from a copy of it
 * @param content the sender's {@link #CONTENT_VERSION}; 0 if the header names none
 * @param maxMessageBytes the size of the sender's largest envelope
 */
record StreamHeader(
    String version,
    long cluster,
    String from,
    String to,
    String address,
    Lane lane,
    long process,
    long content,
    long maxMessageBytes) {
  /**
   * One of the streams to a peer. Chunks of snapshots have their own stream and connection, because
   * a heartbeat that had to wait behind them would arrive too late.
   */
  enum Lane {
    MESSAGES,
    SNAPSHOTS,
    /** See {@link ControlLane}. */
    CONTROL;

    /**
     * @throws IllegalArgumentException if there is no such lane
     */
    static Lane parse(String name) {
      for (Lane lane : values()) {
        if (lane.text().equals(name)) {
          return lane;
        }
      }
      throw new IllegalArgumentException(
          "unknown lane; this server has the lanes messages, snapshots and control");
    }

    String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The version of the protocol between servers. There is only one. */
  static final String VERSION = "1";

  /**
   * The version of the log's content. It rises when servers of earlier versions would interpret
   * entries in another way. {@link VersionLimit} says which versions a server accepts.
   */
  static final int CONTENT_VERSION = 11;

  private static final int MAX_ID_LENGTH = 128;

  /**
   * Checks the version of a received header. Another version may have other fields.
   *
   * @throws IllegalArgumentException if the version is unknown
   */
  static void checkVersion(String version) {
    if (!version.equals(VERSION)) {
      throw new IllegalArgumentException(
          "unknown protocol version " + version + "; this server supports only version " + VERSION);
    }
  }

  /**
   * Checks the ids and the address of a received header, and returns the header.
   *
   * @throws IllegalArgumentException if one of them is malformed
   */
  StreamHeader checked() {
    checkId(from);
    checkId(to);
    Address.parse(address);
    return this;
  }

  static void checkId(String id) {
    if (id.isEmpty() || id.length() > MAX_ID_LENGTH) {
      throw new IllegalArgumentException(
          "an id must have 1 to " + MAX_ID_LENGTH + " characters, but has " + id.length());
    }
  }
}
