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
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Checks whether a node's ports are free, and whether the node accepts connections. */
final class PortCheck {
  /** Linux keeps the port of a closed connection for 60 seconds. */
  private static final int MAX_WAIT_SECONDS = 65;

  /** Limit for one round trip. The kernel accepts a connection even if the process is slow. */
  private static final int CONNECT_LIMIT_MILLIS = 1_000;

  /** The state of a listening socket in /proc/net/tcp. */
  private static final String LISTENING = "0A";

  /** The lowest port that a refusal suggests. It is far below the ports of outgoing connections. */
  private static final int FIRST_SUGGESTION = 18_080;

  private static final int MAX_PORT = 65_535;

  private PortCheck() {}

  /**
   * A port that a server needs.
   *
   * @param server the name of the server in messages
   * @param purpose which of the server's ports this is, such as "admin"
   */
  private record Need(String server, String purpose, String host, Setting<Integer> setting) {}

  /**
   * Checks the ports of a node. Waits for a port that only a client holds.
   *
   * @param waiting receives a message for the user as soon as a wait begins
   * @throws CommandException if ports of the node are in use; the message names them all, and says
   *     how to change them
   */
  static void requireFree(ClusterConfig config, int node, Consumer<String> waiting) {
    require(config, needsOf(config, node), waiting);
  }

  /** Does the same as {@link #requireFree} for several nodes and the launcher's S3 store. */
  static void requireAllFree(ClusterConfig config, Set<Integer> nodes, Consumer<String> waiting) {
    List<Need> needs = new ArrayList<>();
    nodes.forEach(node -> needs.addAll(needsOf(config, node)));
    if (config.embedsS3()) {
      needs.add(new Need("the store for snapshots", "S3", "127.0.0.1", Settings.S3_PORT));
    }
    require(config, needs, waiting);
  }

  private static List<Need> needsOf(ClusterConfig config, int node) {
    String name = ClusterConfig.nodeName(node);
    return Stream.of(Listener.values())
        .map(each -> new Need(name, each.label(), config.bindAddress(), Settings.port(node, each)))
        .toList();
  }

  private static void require(ClusterConfig config, List<Need> needs, Consumer<String> waiting) {
    config.requireDistinctPorts();
    List<String> lines = new ArrayList<>();
    List<Need> busy = new ArrayList<>();
    for (Need need : needs) {
      Optional<String> problem = problem(need, config.get(need.setting()), waiting);
      if (problem.isPresent()) {
        lines.add(problem.get());
        busy.add(need);
      }
    }
    if (!busy.isEmpty()) {
      lines.add(
          "Stop the other program, or set these free ports before 'cluster up' or 'cluster node'. A flag overrides its variable.");
      lines.add("  " + exportOfFreePorts(config, busy));
      throw new CommandException(String.join("\n", lines));
    }
  }

  /** Returns why a port is not free; empty if it is free. */
  private static Optional<String> problem(Need need, int port, Consumer<String> waiting) {
    String why =
        String.format(
            Locale.ROOT,
            "%s needs port %d, but an outgoing connection of another program holds it. 'ss -tanp sport = :%d' shows that connection. Waiting up to %d s for the port",
            need.server(),
            port,
            port,
            MAX_WAIT_SECONDS);
    try {
      awaitFree(
          new InetSocketAddress(InetAddress.getByName(need.host()), port),
          () -> waiting.accept(why));
      return Optional.empty();
    } catch (IOException e) {
      // If no port at all can be bound, the obstacle is the address.
      if (!canBind(need.host(), 0)) {
        throw new CommandException(
            "cannot listen on %s: %s; see %s"
                .formatted(need.host(), e, Settings.BIND_ADDRESS.flag()),
            e);
      }
      return Optional.of(
          String.format(
              Locale.ROOT,
              "port %d on %s is not free (%s): %s needs it as its %s port. Set another port with %s or %s.",
              port,
              need.host(),
              Reasons.of(e),
              need.server(),
              need.purpose(),
              need.setting().flag(),
              need.setting().variable()));
    }
  }

  /** Returns a shell command that replaces the busy ports by free ones that no setting names. */
  private static String exportOfFreePorts(ClusterConfig config, List<Need> busy) {
    Set<Integer> configured = new TreeSet<>(Set.of(config.get(Settings.S3_PORT)));
    for (int node = 1; node <= Settings.MAX_NODES; node++) {
      configured.addAll(config.ports(node).values());
    }
    StringBuilder command = new StringBuilder("export");
    for (Need need : busy) {
      int free =
          IntStream.rangeClosed(FIRST_SUGGESTION, MAX_PORT)
              .filter(port -> !configured.contains(port) && canBind(need.host(), port))
              .findFirst()
              .orElseThrow(() -> new CommandException("no port is free on " + need.host()));
      configured.add(free);
      command.append(' ').append(need.setting().variable()).append('=').append(free);
    }
    return command.toString();
  }

  private static boolean canBind(String host, int port) {
    try (ServerSocket probe = new ServerSocket()) {
      probe.bind(new InetSocketAddress(host, port));
      return true;
    } catch (IOException e) {
      return false;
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
