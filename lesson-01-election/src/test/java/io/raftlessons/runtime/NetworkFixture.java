package io.raftlessons.runtime;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftlessons.wire.AppendEntries;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.InstallSnapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;

/** Starts transports, closes them after the test, and creates messages for them. */
abstract class NetworkFixture {
  static final Duration SOON = Duration.ofSeconds(20);
  static final long CLUSTER = 0xCAFEL;

  private final List<NetworkTransport> open = new ArrayList<>();

  @AfterEach
  void closeAll() {
    open.forEach(NetworkTransport::close);
  }

  /** Creates the tested transport. The options of gRPC contain those of plain sockets. */
  abstract NetworkTransport create(GrpcOptions options);

  static GrpcOptions.Builder options(String id) {
    return GrpcOptions.builder(id, CLUSTER).backoff(Duration.ofMillis(10), Duration.ofMillis(100));
  }

  NetworkTransport start(String id) {
    return start(options(id));
  }

  NetworkTransport start(GrpcOptions.Builder options) {
    NetworkTransport transport = create(options.build());
    open.add(transport);
    try {
      transport.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return transport;
  }

  static List<Envelope> collect(Transport transport) {
    List<Envelope> received = new CopyOnWriteArrayList<>();
    handle(transport, received::add);
    return received;
  }

  /** Sets a handler that does not get the heartbeats which a busy machine may add to messages. */
  static void handle(Transport transport, Consumer<Envelope> handler) {
    transport.handle(
        message -> {
          if (!message.hasAppendEntries() || message.getAppendEntries().getEntriesCount() > 0) {
            handler.accept(message);
          }
        });
  }

  static void connect(NetworkTransport from, String to, NetworkTransport peer) {
    from.addPeer(to, peer.advertisedAddress());
    await().atMost(SOON).until(() -> stat(from, "peer." + to + ".connected") == 1);
  }

  static StreamHeader hello(String version, String from, String to, String address) {
    return new StreamHeader(
        version,
        CLUSTER,
        from,
        to,
        address,
        StreamHeader.Lane.MESSAGES,
        0,
        StreamHeader.CONTENT_VERSION,
        0);
  }

  static long stat(NetworkTransport transport, String name) {
    return transport.stats().getOrDefault(name, 0L);
  }

  static Envelope message(String from, String to, long term) {
    return Envelope.newBuilder().setFrom(from).setTo(to).setCluster(CLUSTER).setTerm(term).build();
  }

  static Envelope message(String from, String to, long term, int payload) {
    Entry entry =
        Entry.newBuilder().setIndex(term).setData(ByteString.copyFrom(new byte[payload])).build();
    return message(from, to, term).toBuilder()
        .setAppendEntries(AppendEntries.newBuilder().addEntries(entry))
        .build();
  }

  /** Returns a message with a chunk of a snapshot. */
  static Envelope chunk(String from, String to, int payload) {
    return message(from, to, 1).toBuilder()
        .setInstallSnapshot(
            InstallSnapshot.newBuilder().setData(ByteString.copyFrom(new byte[payload])))
        .build();
  }
}
