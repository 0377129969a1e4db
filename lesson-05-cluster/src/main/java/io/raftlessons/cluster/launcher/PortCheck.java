package io.raftlessons.cluster.launcher;

import com.google.common.util.concurrent.Uninterruptibles;
import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.Setting;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.config.Settings.Listener;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks whether a node's ports are free, and whether the node accepts connections. */
final class PortCheck {
  /** Linux keeps the port of a closed connection for 60 seconds. */
  private static final int MAX_WAIT_SECONDS = 65;

  /** Limit for one round trip. The kernel accepts a connection even if the process is slow. */
  private static final int CONNECT_LIMIT_MILLIS = 1_000;

  private static final Logger LOG = LoggerFactory.getLogger(PortCheck.class);

  private PortCheck() {}

  /**
   * Waits if only a client holds a port that has connected to itself.
   *
   * @throws CommandException if a port of the node is in use; the message says how to change the
   *     port
   */
  static void requireFree(ClusterConfig config, int node) {
    config.requireDistinctPorts();
    for (Listener listener : Listener.values()) {
      int port = config.port(node, listener);
      awaitClient(port);
      try (ServerSocket probe = new ServerSocket()) {
        // Old connections of a node that has just ended must not prevent this bind.
        probe.setReuseAddress(true);
        probe.bind(new InetSocketAddress(InetAddress.getByName(config.bindAddress()), port));
      } catch (BindException e) {
        Setting<?> setting = Settings.port(node, listener);
        throw new CommandException(
            "port %d on %s is not free (%s): %s needs it as its %s port. Set another port with %s or %s."
                .formatted(
                    port,
                    config.bindAddress(),
                    e.getMessage(),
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
      socket.connect(address, CONNECT_LIMIT_MILLIS);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Waits until no client holds the port with a connection to itself. The default ports of node 3
   * are in the range from which Linux takes the ports of outgoing connections. So a client that
   * retries while the node is down may get the port to which it connects.
   */
  private static void awaitClient(int port) {
    Pattern connection = Pattern.compile(" (\\w+:%04X) \\1 ".formatted(port));
    for (int second = 0; second < MAX_WAIT_SECONDS; second++) {
      try {
        String connections =
            Files.readString(Path.of("/proc/net/tcp"))
                + Files.readString(Path.of("/proc/net/tcp6"));
        if (!connection.matcher(connections).find()) {
          return;
        }
      } catch (IOException e) {
        return; // This is not Linux.
      }
      if (second == 0) {
        LOG.warn(
            "a client holds port {}, because it has connected to itself. Waiting up to {} s for the port",
            port,
            MAX_WAIT_SECONDS);
      }
      Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(1));
    }
  }
}
