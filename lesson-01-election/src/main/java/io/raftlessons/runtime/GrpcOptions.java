package io.raftlessons.runtime;

import io.grpc.BindableService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a {@link GrpcTransport}: those that {@link TcpOptions} describes, and two more.
 * Immutable.
 *
 * @param services further services on the same port; they run on their own threads. The port pings
 *     each connection after {@code aliveInterval} without a message, and closes it if the answer
 *     takes longer than {@code aliveTimeout}. A ping waits behind a download, so on a thin link
 *     raise that timeout, or give such a service its own port
 * @param tls encrypts all connections and checks the identity of both ends; empty for plain
 *     connections, which need a private network
 */
public record GrpcOptions(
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
    int learnedPeers,
    List<BindableService> services,
    Optional<PeerTls> tls) {

  public GrpcOptions {
    // The constructor checks the values.
    var unused =
        new TcpOptions(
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
    services = List.copyOf(services);
  }

  /** Creates the settings of a transport without TLS. */
  public GrpcOptions(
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
      int learnedPeers,
      List<BindableService> services) {
    this(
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
        learnedPeers,
        services,
        Optional.empty());
  }

  public static Builder builder(String localId, long clusterFingerprint) {
    return new Builder(localId, clusterFingerprint);
  }

  /** Returns the settings that both transports have. */
  TcpOptions tcp() {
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

  /** Collects settings, beginning with the defaults. Not thread-safe. */
  public static final class Builder {
    private final TcpOptions.Builder tcp;
    private final List<BindableService> services = new ArrayList<>();
    private Optional<PeerTls> tls = Optional.empty();

    private Builder(String localId, long clusterFingerprint) {
      tcp = TcpOptions.builder(localId, clusterFingerprint);
    }

    public Builder bind(String host, int port) {
      tcp.bind(host, port);
      return this;
    }

    public Builder advertisedAddress(String address) {
      tcp.advertisedAddress(address);
      return this;
    }

    public Builder maxMessageBytes(int bytes) {
      tcp.maxMessageBytes(bytes);
      return this;
    }

    public Builder queue(int messages, long bytes) {
      tcp.queue(messages, bytes);
      return this;
    }

    public Builder backoff(Duration min, Duration max) {
      tcp.backoff(min, max);
      return this;
    }

    public Builder alive(Duration interval, Duration timeout) {
      tcp.alive(interval, timeout);
      return this;
    }

    /** See {@link TcpOptions.Builder#allowFor}. */
    public Builder allowFor(Duration electionTimeout) {
      tcp.allowFor(electionTimeout);
      return this;
    }

    public Builder learnedPeers(int bound) {
      tcp.learnedPeers(bound);
      return this;
    }

    public Builder service(BindableService service) {
      services.add(service);
      return this;
    }

    public Builder tls(PeerTls settings) {
      tls = Optional.of(settings);
      return this;
    }

    public GrpcOptions build() {
      TcpOptions both = tcp.build();
      return new GrpcOptions(
          both.localId(),
          both.clusterFingerprint(),
          both.bindHost(),
          both.bindPort(),
          both.advertisedAddress(),
          both.maxMessageBytes(),
          both.queueMessages(),
          both.queueBytes(),
          both.minBackoff(),
          both.maxBackoff(),
          both.aliveInterval(),
          both.aliveTimeout(),
          both.learnedPeers(),
          services,
          tls);
    }
  }
}
