package io.raftlessons.cluster.http;

import java.io.IOException;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the sockets whose clients have closed at least their sending half. Jetty does not notice
 * that between a request and its answer. This class reads nothing, so it disturbs neither a
 * pipelined request nor TLS.
 */
final class EndedInputs {
  /**
   * The size of the two TLS records with which the JDK announces a close. Other libraries send
   * less. A pipelined request that is even shorter counts as a close, too.
   */
  private static final int CLOSE_NOTIFY_BYTES = 80;

  private static final Logger LOG = LoggerFactory.getLogger(EndedInputs.class);

  private EndedInputs() {}

  /** Returns the sockets that are closed, or that are readable without a further request. */
  static Set<SocketChannel> among(Collection<SocketChannel> sockets, boolean tls) {
    Set<SocketChannel> ended = new HashSet<>();
    // A selector that stayed open would keep the descriptors of closed sockets.
    try (Selector selector = Selector.open()) {
      for (SocketChannel socket : sockets) {
        try {
          socket.register(selector, SelectionKey.OP_READ);
        } catch (ClosedChannelException | CancelledKeyException closed) {
          ended.add(socket);
        }
      }
      Consumer<SelectionKey> inspect =
          key -> {
            key.cancel();
            SocketChannel socket = (SocketChannel) key.channel();
            if (unreadBytes(socket) <= (tls ? CLOSE_NOTIFY_BYTES : 0)) {
              ended.add(socket);
            }
          };
      int found;
      do {
        found = selector.selectNow(inspect); // One call reports a limited number of sockets.
      } while (found > 0);
    } catch (IOException e) {
      LOG.debug("cannot find out which clients have left; the next check tries again", e);
    }
    return ended;
  }

  private static int unreadBytes(SocketChannel socket) {
    try {
      return socket.socket().getInputStream().available();
    } catch (IOException closed) {
      return 0;
    }
  }
}
