package io.raftlessons.cluster.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Keeps our own connections from blocking the port of a node that is down. Immutable.
 *
 * <p>The default ports of node 3 lie in the ephemeral range, from which Linux takes the local ports
 * of outgoing connections. A node can bind a port that a connection holds only if that connection
 * has {@code SO_REUSEADDR}, so each of our clients sets this option if it can. The HTTP clients of
 * the JDK and of the AWS SDK cannot. They {@link #reserve} the ports while they may connect.
 *
 * <p>Nothing is reserved on macOS and Windows, whose ephemeral ranges begin at 49152.
 */
public final class NodePorts {
  /** Reserves nothing. */
  public static final NodePorts NONE = new NodePorts(List.of());

  private static final Path EPHEMERAL_RANGE = Path.of("/proc/sys/net/ipv4/ip_local_port_range");

  /** The ports of all possible nodes that lie in the ephemeral range. */
  private final List<Integer> ports;

  private NodePorts(List<Integer> ports) {
    this.ports = ports;
  }

  public static NodePorts of(ClusterConfig config) {
    String[] range;
    try {
      // Files.readString would get only the first byte of this file.
      range = Files.readAllLines(EPHEMERAL_RANGE).get(0).split("\\s+", 2);
    } catch (IOException notLinux) {
      return NONE;
    }
    int first = Integer.parseInt(range[0]);
    int last = Integer.parseInt(range[1]);
    return new NodePorts(
        IntStream.rangeClosed(1, Settings.MAX_NODES)
            .boxed()
            .flatMap(node -> config.ports(node).values().stream())
            .filter(port -> first <= port && port <= last)
            .toList());
  }

  /**
   * Keeps Linux from giving the ports to new connections until the result is closed. Each port is
   * bound without listening, so it still refuses connections, and its node can still bind it.
   */
  public Reservation reserve() {
    Reservation reservation = new Reservation();
    ports.forEach(reservation::bind);
    return reservation;
  }

  /** The sockets that hold the ports. Used by one thread at a time. */
  public static final class Reservation implements AutoCloseable {
    private final List<Socket> sockets = new ArrayList<>();

    private Reservation() {}

    private void bind(int port) {
      Socket socket = new Socket();
      sockets.add(socket);
      try {
        socket.setReuseAddress(true);
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      } catch (IOException inUse) {
        // The node usually listens at the port, which keeps new connections away as well.
      }
    }

    /** Releases the ports. Idempotent. */
    @Override
    public void close() {
      try {
        for (Socket socket : sockets) {
          socket.close();
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
