package io.raftlessons.runtime;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Chooses ports on which a test starts servers later. The ports are below the ephemeral range of
 * Linux, macOS and Windows. A port in that range does not stay free, because the system gives it to
 * any client, or to any server that binds port 0.
 */
public final class FreePorts {
  /** The range contains no default port of the cluster. */
  private static final int FIRST = 20_000;

  private static final int COUNT = 4_000;

  /** The offset of the latest port. It starts at random, because test JVMs run side by side. */
  private static int offset = ThreadLocalRandom.current().nextInt(COUNT);

  private FreePorts() {}

  /** Returns a free port. A port is returned again only after all the others. */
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
