package io.raftlessons.runtime;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Chooses ports for servers that a test starts later. The operating system may give an ephemeral
 * port to another socket before the server binds it. So this class uses ports below the ephemeral
 * ranges of Linux, macOS and Windows.
 *
 * <p>The range has 20 shares. A share consists of the same 50 ports in each thousand. A JVM claims
 * a share by listening on its first port until the JVM ends, so two JVMs never get the same port.
 */
public final class FreePorts {
  /** The lowest port to choose. No default port of the cluster is between 20,000 and 25,000. */
  private static final int FIRST = 20_000;

  private static final int COUNT = 5_000;
  private static final int SHARES = 20;
  private static final int ADJACENT_PORTS = 50;

  /** The socket with which this JVM has claimed its share; null until the first port is chosen. */
  private static @Nullable ServerSocket claim;

  /** The port that was tried last, minus {@link #FIRST}. */
  private static int offset;

  private FreePorts() {}

  /** Returns the next free port. Calls cycle through the share, so they return different ports. */
  public static synchronized int next() {
    for (int tried = 0; tried < COUNT; tried++) {
      offset = (offset + 1) % COUNT;
      if (isAvailable(FIRST + offset)) {
        return FIRST + offset;
      }
    }
    throw new IllegalStateException(
        "no port from " + FIRST + " to " + (FIRST + COUNT) + " is free for this process");
  }

  /** Returns whether the port is free, and no other JVM can get it from this class. */
  public static synchronized boolean isAvailable(int port) {
    if (claim == null) {
      claim = claimShare();
    }
    boolean inRange = FIRST <= port && port < FIRST + COUNT;
    return inRange && shareOf(port) == shareOf(claim.getLocalPort()) && isFree(port);
  }

  /** Returns whether a server can listen on this port of the loopback address. */
  public static boolean isFree(int port) {
    try (ServerSocket socket = listen(port)) {
      return socket.isBound();
    } catch (IOException e) {
      return false;
    }
  }

  private static int shareOf(int port) {
    return (port - FIRST) / ADJACENT_PORTS % SHARES;
  }

  private static ServerSocket claimShare() {
    // A random start rarely takes the ports that a student's stopped cluster will use again.
    int start = ThreadLocalRandom.current().nextInt(SHARES);
    IOException taken = null;
    for (int tried = 0; tried < SHARES; tried++) {
      try {
        return listen(FIRST + (start + tried) % SHARES * ADJACENT_PORTS);
      } catch (IOException e) {
        taken = e;
      }
    }
    throw new IllegalStateException(
        SHARES + " other processes have claimed the ports from " + FIRST + ". End one of them",
        taken);
  }

  private static ServerSocket listen(int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
  }
}
