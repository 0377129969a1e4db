package io.raftlessons.runtime;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Chooses ports for servers that a test starts later. The operating system may give an ephemeral
 * port to another socket before the server binds it. So this class uses ports below the ephemeral
 * ranges of Linux, macOS and Windows.
 */
public final class FreePorts {
  /** The lowest port to choose. No default port of the cluster is between 20,000 and 24,000. */
  private static final int FIRST = 20_000;

  private static final int COUNT = 4_000;

  /**
   * The port that was tried last, minus {@link #FIRST}. The start is random, so that test JVMs that
   * run in parallel rarely choose the same ports.
   */
  private static int offset = ThreadLocalRandom.current().nextInt(COUNT);

  private FreePorts() {}

  /** Returns the next free port. Calls cycle through the range, so they return different ports. */
  public static synchronized int next() {
    for (int tried = 0; tried < COUNT; tried++) {
      offset = (offset + 1) % COUNT;
      if (isFree(FIRST + offset)) {
        return FIRST + offset;
      }
    }
    throw new IllegalStateException(
        "no port from " + FIRST + " to " + (FIRST + COUNT) + " is free");
  }

  /** Returns whether a server can listen on this port of the loopback address. */
  public static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException e) {
      return false;
    }
  }
}
