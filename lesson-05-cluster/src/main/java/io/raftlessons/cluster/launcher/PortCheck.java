package io.raftlessons.cluster.launcher;

import com.google.common.util.concurrent.Uninterruptibles;
import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.Setting;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.config.Settings.Listener;
import io.raftlessons.runtime.Reasons;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Checks whether a node's ports are free, and whether the node accepts connections. */
final class PortCheck {
  /** Linux keeps the port of a closed connection for 60 seconds. */
  private static final int MAX_WAIT_SECONDS = 65;

  /** Limit for one round trip. The kernel accepts a connection even if the process is slow. */
  private static final int CONNECT_LIMIT_MILLIS = 1_000;

  /** The state of a listening socket in /proc/net/tcp. */
  private static final String LISTENING = "0A";

  private PortCheck() {}

  /**
   * Checks the ports of a node. Waits for a port that only a client holds.
   *
   * @param waiting receives a message for the user as soon as a wait begins
   * @throws CommandException if a port of the node is in use; the message says how to change the
   *     port
   */
  static void requireFree(ClusterConfig config, int node, Consumer<String> waiting) {
    config.requireDistinctPorts();
    for (Listener listener : Listener.values()) {
      int port = config.port(node, listener);
      Setting<?> setting = Settings.port(node, listener);
      String why =
          String.format(
              Locale.ROOT,
              "%s needs port %d, but an outgoing connection of another program holds it. 'ss -tanp sport = :%d' shows that connection. Waiting up to %d s for the port",
              ClusterConfig.nodeName(node),
              port,
              port,
              MAX_WAIT_SECONDS);
      try {
        awaitFree(
            new InetSocketAddress(InetAddress.getByName(config.bindAddress()), port),
            () -> waiting.accept(why));
      } catch (BindException e) {
        throw new CommandException(
            String.format(
                Locale.ROOT,
                "port %d on %s is not free (%s): %s needs it as its %s port. Set another port with %s or %s.",
                port,
                config.bindAddress(),
                Reasons.of(e),
                ClusterConfig.nodeName(node),
                listener.label(),
                setting.flag(),
                setting.variable()),
            e);
      } catch (IOException e) {
        throw new CommandException(
            "cannot listen on %s: %s; see %s"
                .formatted(config.bindAddress(), e, Settings.BIND_ADDRESS.flag()),
            e);
      }
    }
  }

  /**
   * Returns whether a server accepts connections at an address.
   *
   * @param socket connects to the address, and is closed
   */
  static boolean accepts(Socket socket, InetSocketAddress address) {
    try (socket) {
      // Linux keeps the client's port for a minute if the client closes the connection normally. It
      // may be a port that a node needs: those of node 3 are in the range for clients.
      socket.setSoLinger(true, 0);
      socket.setReuseAddress(true);
      socket.connect(address, CONNECT_LIMIT_MILLIS);
      // A socket connects to itself if no server listens, and the socket gets the server's port.
      return !socket.getLocalSocketAddress().equals(socket.getRemoteSocketAddress());
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Returns when a server can bind the address. The default ports of node 3 are in the range from
   * which Linux takes the ports of outgoing connections, so any client may hold one for a while.
   *
   * @throws BindException if a server has the port, or if a client keeps it too long
   */
  private static void awaitFree(InetSocketAddress address, Runnable beforeWait) throws IOException {
    for (int second = 0; ; second++) {
      // This comes before the bind, because the client may free the port right after the bind
      // fails.
      boolean heldByClient = hasOnlyConnections(address.getPort());
      try (ServerSocket probe = new ServerSocket()) {
        // Old connections of a node that has just ended must not prevent this bind.
        probe.setReuseAddress(true);
        probe.bind(address);
        return;
      } catch (BindException e) {
        if (!heldByClient || second == MAX_WAIT_SECONDS) {
          throw e;
        }
      }
      if (second == 0) {
        beforeWait.run();
      }
      Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(1));
    }
  }

  /** Returns whether open or recently closed connections use a local port, but no server does. */
  private static boolean hasOnlyConnections(int port) {
    String sockets;
    try {
      Path ipv6 = Path.of("/proc/net/tcp6");
      sockets =
          Files.readString(Path.of("/proc/net/tcp"))
              + (Files.exists(ipv6) ? Files.readString(ipv6) : "");
    } catch (IOException e) {
      return false; // This is not Linux.
    }
    // A line begins with a number, the local address, the remote address and the state.
    Pattern line = Pattern.compile(": \\w+:%04X \\w+:\\w+ (\\w+) ".formatted(port));
    List<String> states = line.matcher(sockets).results().map(found -> found.group(1)).toList();
    return !states.isEmpty() && !states.contains(LISTENING);
  }
}
