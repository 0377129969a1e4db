package io.raftlessons.runtime;

import io.raftlessons.wire.Envelope;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects servers within one process, like HashiCorp's InmemTransport. Every connection has one
 * direction, so a test can cut one direction and keep the other. Messages are delivered at once, on
 * the sender's thread. Thread-safe.
 */
public final class InmemTransport implements Transport {
  private static final Logger LOG = LoggerFactory.getLogger(InmemTransport.class);

  private final String localId;
  private final Map<String, InmemTransport> peers = new ConcurrentHashMap<>();
  private volatile @Nullable Consumer<Envelope> handler;
  private volatile boolean closed;

  public InmemTransport(String localId) {
    this.localId = localId;
  }

  public String localId() {
    return localId;
  }

  /** Connects this server to a peer. The opposite direction needs its own call. */
  public void connect(InmemTransport peer) {
    if (!closed) {
      peers.put(peer.localId, peer);
    }
  }

  /** Disconnects this server from a peer: messages to it are lost. */
  public void disconnect(String peerId) {
    peers.remove(peerId);
  }

  /**
   * Disconnects this server from all peers: messages to them are lost. Messages from these peers
   * still arrive.
   */
  public void disconnectAll() {
    peers.clear();
  }

  @Override
  public void send(Envelope envelope) {
    if (closed) {
      return;
    }
    InmemTransport peer =
        envelope.getTo().equals(localId) ? this : this.peers.get(envelope.getTo());
    if (peer != null) {
      peer.receive(envelope);
    }
  }

  @Override
  public void handle(Consumer<Envelope> handler) {
    this.handler = handler;
  }

  /** {@inheritDoc} This transport ignores addresses, so any connected server answers. */
  @Override
  public CompletableFuture<Boolean> answersAt(String id, String address, Duration limit) {
    InmemTransport peer = id.equals(localId) ? this : peers.get(id);
    return CompletableFuture.completedFuture(peer != null && !peer.closed);
  }

  @Override
  public void close() {
    closed = true;
    peers.clear();
  }

  private void receive(Envelope envelope) {
    Consumer<Envelope> to = handler;
    if (to == null || closed) {
      return;
    }
    try {
      to.accept(envelope);
    } catch (Throwable e) { // even an OutOfMemoryError only loses this message, which is allowed
      LOG.error("the handler of {} failed", localId, e);
    }
  }
}
