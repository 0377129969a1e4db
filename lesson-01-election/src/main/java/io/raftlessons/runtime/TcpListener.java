package io.raftlessons.runtime;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The port of a {@link TcpTransport}, and the connections that it has accepted. After the
 * constructor, only the selector's thread uses an instance.
 */
final class TcpListener {
  private static final Logger LOG = LoggerFactory.getLogger(TcpListener.class);

  /**
   * How many connections may have no stream. A further one displaces the oldest, so that idle
   * clients cannot lock out the peers.
   */
  static final int MAX_WITHOUT_STREAM = 128;

  /** The pause after a failed accept. The client waits in the backlog meanwhile. */
  private static final long ACCEPT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final TcpOptions options;
  private final SelectorThread thread;
  private final PeerService peers;
  private final ServerSocketChannel server;
  private final Set<TcpIncoming> connections = new LinkedHashSet<>();

  /**
   * The connections before their handshake or after their stream, with the timer that closes each.
   */
  private final Map<TcpIncoming, EventLoop.Timer> withoutStream = new LinkedHashMap<>();

  private final RareEvent badClient = new RareEvent();
  private final RareEvent failedAccept = new RareEvent();

  /**
   * Binds the port. May be called from any thread.
   *
   * @throws IOException if the port cannot be bound
   */
  TcpListener(TcpOptions options, SelectorThread thread, PeerService peers) throws IOException {
    this.options = options;
    this.thread = thread;
    this.peers = peers;
    InetSocketAddress address = new InetSocketAddress(options.bindHost(), options.bindPort());
    if (address.isUnresolved()) {
      throw new UnknownHostException("cannot listen on " + options.bindHost() + ": unknown host");
    }
    server = ServerSocketChannel.open();
    try {
      server.bind(address, MAX_WITHOUT_STREAM).configureBlocking(false);
    } catch (IOException e) {
      server.close();
      throw new IOException(
          "cannot listen on "
              + Address.withBrackets(options.bindHost())
              + ":"
              + options.bindPort()
              + ": "
              + Reasons.of(e),
          e);
    }
  }

  int port() {
    return server.socket().getLocalPort();
  }

  /** Accepts connections from now on. */
  void start() {
    watch(SelectionKey.OP_ACCEPT);
  }

  private void watch(int operations) {
    try {
      if (server.isOpen()) {
        thread.register(server, operations, this::accept);
      }
    } catch (IOException e) {
      LOG.error("{} cannot watch its port", options.localId(), e);
    }
  }

  private void accept() {
    SocketChannel channel = null;
    try {
      channel = server.accept();
      if (channel != null) {
        channel.configureBlocking(false);
        TcpIncoming connection = new TcpIncoming(this, options, peers, thread, channel);
        connections.add(connection);
        hasNoStream(connection);
      }
    } catch (IOException e) {
      if (channel != null) {
        SelectorThread.close(channel); // The client has already gone.
        return;
      }
      if (failedAccept.isDue()) {
        LOG.warn("{} cannot accept connections: {}", options.localId(), e.toString());
      }
      // Without free file descriptors, the selector would report the port again at once.
      watch(0);
      thread.schedule(ACCEPT_PAUSE_NANOS, this::start);
    }
  }

  /** Closes a connection after {@code aliveTimeout}, unless it gets a stream by then. */
  void hasNoStream(TcpIncoming connection) {
    withoutStream.computeIfAbsent(
        connection, added -> thread.schedule(options.aliveTimeout().toNanos(), added::disconnect));
    if (withoutStream.size() > MAX_WITHOUT_STREAM) {
      withoutStream.keySet().iterator().next().disconnect();
    }
  }

  void hasStream(TcpIncoming connection) {
    stopTimer(connection);
  }

  void closed(TcpIncoming connection) {
    stopTimer(connection);
    connections.remove(connection);
  }

  private void stopTimer(TcpIncoming connection) {
    EventLoop.Timer timer = withoutStream.remove(connection);
    if (timer != null) {
      timer.cancel();
    }
  }

  /** Logs that a client has sent something that this transport does not accept. */
  void report(String client, StreamEnd end) {
    if (badClient.isDue()) {
      LOG.warn("{} closes the connection of a client at {}: {}", options.localId(), client, end);
    }
  }

  /** Closes all connections, and frees the port. */
  void close() {
    SelectorThread.close(server);
    List.copyOf(connections).forEach(TcpIncoming::disconnect);
    thread.forgetClosedChannels();
  }
}
