package io.raftlessons.runtime;

import java.time.Duration;

/**
 * The connection settings of both transports: {@link TcpTransport}, and {@link GrpcTransport},
 * which derives them from its {@link GrpcOptions}. Immutable.
 *
 * @param localId this server's id: 1 to 128 characters
 * @param clusterFingerprint a number that is the same on all servers of the cluster
 * @param bindHost the address on which to listen; by default the loopback address
 * @param bindPort the port on which to listen; 0 means any free port
 * @param advertisedAddress the "host:port" at which others reach this server; "" means bindHost and
 *     the port that was bound
 * @param maxMessageBytes the largest envelope that is sent or accepted, from 1 KiB to 64 MiB; the
 *     same on all servers
 * @param queueMessages how many messages may wait for one peer; further ones are dropped
 * @param queueBytes how many bytes may wait for one peer; more than {@code maxMessageBytes}
 * @param minBackoff the wait after the first failed connection; it doubles with each further
 *     failure
 * @param maxBackoff the longest wait between two connection attempts
 * @param aliveInterval how often the receiver of a stream reports that it is alive
 * @param aliveTimeout how long the sender waits for such a report before it closes the connection;
 *     more than {@code aliveInterval}. It also limits the time to connect to one address
 * @param learnedPeers how many peers are remembered only by the address that they advertised
 */
public record TcpOptions(
    String localId,
    long clusterFingerprint,
    String bindHost,
    int bindPort,
    String advertisedAddress,
    int maxMessageBytes,
    int queueMessages,
    long queueBytes,
    Duration minBackoff,
    Duration maxBackoff,
    Duration aliveInterval,
    Duration aliveTimeout,
    int learnedPeers) {

  public TcpOptions {
    StreamHeader.checkId(localId);
    if (advertisedAddress.isEmpty()) {
      // Other spellings of these addresses, such as "::0", get only a warning from the transport.
      check(
          !bindHost.equals("0.0.0.0") && !bindHost.equals("::"),
          "advertisedAddress must be set if bindHost means all addresses (0.0.0.0 or ::)");
    } else if (Address.of(advertisedAddress).isEmpty()) {
      throw new IllegalArgumentException(
          "advertisedAddress is " + Address.refusal(advertisedAddress));
    }
    check(bindPort >= 0 && bindPort <= 65535, "bindPort must be between 0 and 65535");
    check(
        maxMessageBytes >= 1 << 10 && maxMessageBytes <= 64 << 20,
        "maxMessageBytes must be between 1 KiB and 64 MiB");
    check(queueMessages >= 1, "queueMessages must be positive");
    check(
        queueBytes >= maxMessageBytes + EnvelopeQueue.ENVELOPE_OVERHEAD,
        "queueBytes must be more than maxMessageBytes");
    check(minBackoff.toMillis() >= 1, "minBackoff must be at least 1 ms");
    check(maxBackoff.compareTo(minBackoff) >= 0, "maxBackoff must be at least minBackoff");
    check(aliveInterval.toMillis() >= 1, "aliveInterval must be at least 1 ms");
    check(aliveTimeout.compareTo(aliveInterval) > 0, "aliveTimeout must exceed aliveInterval");
    check(learnedPeers >= 0, "learnedPeers must not be negative");
  }

  public static Builder builder(String localId, long clusterFingerprint) {
    return new Builder(localId, clusterFingerprint);
  }

  /** Returns the size of the largest frame that a peer with these settings sends. */
  int maxFrameBytes() {
    return Math.max(maxMessageBytes, EnvelopeQueue.FRAME_BYTES) + EnvelopeQueue.ENVELOPE_OVERHEAD;
  }

  private static void check(boolean holds, String what) {
    if (!holds) {
      throw new IllegalArgumentException(what);
    }
  }

  /** Collects settings, beginning with the defaults. Not thread-safe. */
  public static final class Builder {
    /** A handshake with TLS takes about this many round trips. */
    private static final int HANDSHAKE_ROUND_TRIPS = 4;

    private final String localId;
    private final long clusterFingerprint;
    private String bindHost = "127.0.0.1";
    private int bindPort;
    private String advertisedAddress = "";
    private int maxMessageBytes = 4 << 20;
    private int queueMessages = 4096;
    private long queueBytes = 16 << 20;

    // A backoff is a pause, not a limit: a slow peer loses nothing if the backoff is short.
    private Duration minBackoff = Duration.ofMillis(50);
    private Duration maxBackoff = Duration.ofSeconds(1);
    private Duration aliveInterval = Duration.ofSeconds(1);
    private Duration aliveTimeout = Duration.ofSeconds(3);
    private int learnedPeers = 64;

    private Builder(String localId, long clusterFingerprint) {
      this.localId = localId;
      this.clusterFingerprint = clusterFingerprint;
    }

    public Builder bind(String host, int port) {
      bindHost = host;
      bindPort = port;
      return this;
    }

    public Builder advertisedAddress(String address) {
      advertisedAddress = address;
      return this;
    }

    public Builder maxMessageBytes(int bytes) {
      maxMessageBytes = bytes;
      return this;
    }

    public Builder queue(int messages, long bytes) {
      queueMessages = messages;
      queueBytes = bytes;
      return this;
    }

    public Builder backoff(Duration min, Duration max) {
      minBackoff = min;
      maxBackoff = max;
      return this;
    }

    public Builder alive(Duration interval, Duration timeout) {
      aliveInterval = interval;
      aliveTimeout = timeout;
      return this;
    }

    /**
     * Raises {@code aliveTimeout} if it is too short for a group with this election timeout. Such a
     * group expects that a round trip may take nearly that long.
     */
    public Builder allowFor(Duration electionTimeout) {
      Duration handshake = electionTimeout.multipliedBy(HANDSHAKE_ROUND_TRIPS);
      if (handshake.compareTo(aliveTimeout) > 0) {
        aliveTimeout = handshake;
      }
      return this;
    }

    public Builder learnedPeers(int bound) {
      learnedPeers = bound;
      return this;
    }

    public TcpOptions build() {
      return new TcpOptions(
          localId,
          clusterFingerprint,
          bindHost,
          bindPort,
          advertisedAddress,
          maxMessageBytes,
          queueMessages,
          queueBytes,
          minBackoff,
          maxBackoff,
          aliveInterval,
          aliveTimeout,
          learnedPeers);
    }
  }
}
