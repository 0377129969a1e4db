package io.raftlessons.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Metadata;
import io.raftlessons.runtime.StreamHeader.Lane;

/**
 * Writes and reads a {@link StreamHeader} as the metadata of a gRPC call. Ids and the address may
 * contain any character, so they are binary headers.
 */
final class GrpcHeaders {
  private static final Metadata.Key<String> VERSION_KEY = ascii("raft-version");
  private static final Metadata.Key<String> CLUSTER_KEY = ascii("raft-cluster");
  private static final Metadata.Key<String> LANE_KEY = ascii("raft-lane");
  private static final Metadata.Key<String> PROCESS_KEY = ascii("raft-process");
  private static final Metadata.Key<String> CONTENT_KEY = ascii("raft-content");
  private static final Metadata.Key<String> LIMIT_KEY = ascii("raft-max-message");
  private static final Metadata.Key<byte[]> FROM_KEY = binary("raft-from-bin");
  private static final Metadata.Key<byte[]> TO_KEY = binary("raft-to-bin");
  private static final Metadata.Key<byte[]> ADDRESS_KEY = binary("raft-address-bin");

  private GrpcHeaders() {}

  static Metadata of(StreamHeader hello) {
    Metadata metadata = identity(hello.process(), hello.content());
    metadata.put(VERSION_KEY, hello.version());
    metadata.put(CLUSTER_KEY, Long.toHexString(hello.cluster()));
    metadata.put(LANE_KEY, hello.lane().text());
    metadata.put(FROM_KEY, hello.from().getBytes(UTF_8));
    metadata.put(TO_KEY, hello.to().getBytes(UTF_8));
    metadata.put(ADDRESS_KEY, hello.address().getBytes(UTF_8));
    metadata.put(LIMIT_KEY, Long.toHexString(hello.maxMessageBytes()));
    return metadata;
  }

  /** Returns the headers with which a receiver names its process and its content version. */
  static Metadata answer(long process) {
    return identity(process, StreamHeader.CONTENT_VERSION);
  }

  private static Metadata identity(long process, long content) {
    Metadata metadata = new Metadata();
    metadata.put(PROCESS_KEY, Long.toHexString(process));
    metadata.put(CONTENT_KEY, Long.toHexString(content));
    return metadata;
  }

  /**
   * Returns the version of the log's content that the sender of these headers knows; 0 if they name
   * none.
   *
   * @throws IllegalArgumentException if the number is malformed
   */
  static long contentVersion(Metadata metadata) {
    return numberOrZero(metadata, CONTENT_KEY);
  }

  /**
   * Returns the process that these headers name; 0 if they name none.
   *
   * @throws IllegalArgumentException if the number is malformed
   */
  static long process(Metadata metadata) {
    return numberOrZero(metadata, PROCESS_KEY);
  }

  /**
   * Reads the headers of a stream.
   *
   * @throws IllegalArgumentException if a header is missing or malformed; the message names it
   */
  static StreamHeader read(Metadata metadata) {
    String version = required(metadata, VERSION_KEY);
    StreamHeader.checkVersion(version);
    return new StreamHeader(
            version,
            number(required(metadata, CLUSTER_KEY), CLUSTER_KEY),
            text(metadata, FROM_KEY),
            text(metadata, TO_KEY),
            text(metadata, ADDRESS_KEY),
            Lane.parse(required(metadata, LANE_KEY)),
            process(metadata),
            contentVersion(metadata),
            numberOrZero(metadata, LIMIT_KEY))
        .checked();
  }

  private static long numberOrZero(Metadata metadata, Metadata.Key<String> key) {
    String hex = metadata.get(key);
    return hex == null ? 0 : number(hex, key);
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
