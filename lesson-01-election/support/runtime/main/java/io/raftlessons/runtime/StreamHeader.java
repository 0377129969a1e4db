package io.raftlessons.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Metadata;

/**
 * The metadata that a server sends when it opens a stream. Ids and the address may contain any
 * character, so they are binary headers.
 *
 * @param from the server that opens the stream
 * @param to the server that it wants to reach
 * @param address the address at which {@code from} can be reached
 * @param lane the purpose of the stream
 * @param process a random number that the sender's transport drew when it was created; it
 *     distinguishes a server from a copy of it; 0 if the sender has an earlier version
 */
record StreamHeader(
    String version, long cluster, String from, String to, String address, Lane lane, long process) {
  /**
   * One of the streams to a peer. Chunks of snapshots have their own stream and connection, because
   * a heartbeat that had to wait behind them would arrive too late.
   */
  enum Lane {
    MESSAGES,
    SNAPSHOTS;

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
          "unknown lane; this server has the lanes messages and snapshots");
    }

    String text() {
      return this == SNAPSHOTS ? "snapshots" : "messages";
    }
  }

  /** The version of the protocol between servers. There is only one. */
  static final String VERSION = "1";

  /**
   * The version of the log's content. It rises when servers of earlier versions would interpret
   * entries in another way. Such servers send no such header, or a lower number.
   */
  static final int CONTENT = 4;

  private static final int MAX_ID_LENGTH = 128;

  private static final Metadata.Key<String> VERSION_KEY = ascii("raft-version");
  private static final Metadata.Key<String> CLUSTER_KEY = ascii("raft-cluster");
  private static final Metadata.Key<String> LANE_KEY = ascii("raft-lane");
  private static final Metadata.Key<String> PROCESS_KEY = ascii("raft-process");
  private static final Metadata.Key<String> CONTENT_KEY = ascii("raft-content");
  private static final Metadata.Key<String> LIMIT_KEY = ascii("raft-max-message");
  private static final Metadata.Key<byte[]> FROM_KEY = binary("raft-from-bin");
  private static final Metadata.Key<byte[]> TO_KEY = binary("raft-to-bin");
  private static final Metadata.Key<byte[]> ADDRESS_KEY = binary("raft-address-bin");

  Metadata toMetadata() {
    Metadata metadata = answer(process);
    metadata.put(VERSION_KEY, version);
    metadata.put(CLUSTER_KEY, Long.toHexString(cluster));
    metadata.put(LANE_KEY, lane.text());
    metadata.put(FROM_KEY, from.getBytes(UTF_8));
    metadata.put(TO_KEY, to.getBytes(UTF_8));
    metadata.put(ADDRESS_KEY, address.getBytes(UTF_8));
    return metadata;
  }

  /** Returns the headers, including the size of the largest envelope that this server sends. */
  Metadata toMetadata(int maxMessageBytes) {
    Metadata metadata = toMetadata();
    metadata.put(LIMIT_KEY, Integer.toHexString(maxMessageBytes));
    return metadata;
  }

  /**
   * Returns the size of the sender's largest envelope; 0 if the sender has an earlier version.
   *
   * @throws IllegalArgumentException if the number is malformed
   */
  static long maxMessageBytes(Metadata metadata) {
    String limit = metadata.get(LIMIT_KEY);
    return limit == null ? 0 : number(limit, LIMIT_KEY);
  }

  /** Returns the headers with which the receiver of a stream identifies its process. */
  static Metadata answer(long process) {
    Metadata metadata = new Metadata();
    metadata.put(PROCESS_KEY, Long.toHexString(process));
    metadata.put(CONTENT_KEY, Integer.toHexString(CONTENT));
    return metadata;
  }

  /**
   * Returns the version of the log's content that the sender of these headers knows; 0 if they name
   * none.
   *
   * @throws IllegalArgumentException if the number is malformed
   */
  static long contentVersion(Metadata metadata) {
    String content = metadata.get(CONTENT_KEY);
    return content == null ? 0 : number(content, CONTENT_KEY);
  }

  /**
   * Returns the process that these headers name; 0 if they name none.
   *
   * @throws IllegalArgumentException if the number is malformed
   */
  static long process(Metadata metadata) {
    String process = metadata.get(PROCESS_KEY);
    return process == null ? 0 : number(process, PROCESS_KEY);
  }

  /**
   * Reads the headers of a stream.
   *
   * @throws IllegalArgumentException if a header is missing or malformed; the message names it
   */
  static StreamHeader from(Metadata metadata) {
    String version = required(metadata, VERSION_KEY);
    if (!version.equals(VERSION)) {
      throw new IllegalArgumentException(
          "unknown protocol version " + version + "; this server supports only version " + VERSION);
    }
    String cluster = required(metadata, CLUSTER_KEY);
    StreamHeader hello =
        new StreamHeader(
            version,
            number(cluster, CLUSTER_KEY),
            text(metadata, FROM_KEY),
            text(metadata, TO_KEY),
            text(metadata, ADDRESS_KEY),
            Lane.parse(required(metadata, LANE_KEY)),
            process(metadata));
    checkId(hello.from);
    checkId(hello.to);
    Address.parse(hello.address);
    return hello;
  }

  static void checkId(String id) {
    if (id.isEmpty() || id.length() > MAX_ID_LENGTH) {
      throw new IllegalArgumentException(
          "an id must have 1 to " + MAX_ID_LENGTH + " characters, but has " + id.length());
    }
  }

  private static long number(String hex, Metadata.Key<String> key) {
    try {
      return Long.parseUnsignedLong(hex, 16);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("malformed header " + key.name(), e);
    }
  }

  private static String text(Metadata metadata, Metadata.Key<byte[]> key) {
    return new String(required(metadata, key), UTF_8);
  }

  private static <T> T required(Metadata metadata, Metadata.Key<T> key) {
    T value = metadata.get(key);
    if (value == null) {
      throw new IllegalArgumentException("no header " + key.name());
    }
    return value;
  }

  private static Metadata.Key<String> ascii(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  private static Metadata.Key<byte[]> binary(String name) {
    return Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER);
  }
}
