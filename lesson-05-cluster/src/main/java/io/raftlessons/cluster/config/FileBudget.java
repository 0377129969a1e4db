package io.raftlessons.cluster.config;

import com.google.common.primitives.Ints;
import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * Divides the file descriptors of a node. Each connection takes one, and a node stops if it cannot
 * open the next file of its log.
 *
 * @param limit the number of descriptors that the process may have open
 */
public record FileBudget(int limit) {
  /** The descriptors for the jars, the other nodes and the logs of a small state. */
  private static final int OWN_FILES = 256;

  private static final int ADMIN_CONNECTIONS = 256;

  /** The descriptors that clients leave by default, if the limit is high enough. */
  private static final int BESIDE_CLIENTS = 4096;

  /** Returns the budget for the limit that the operating system has set, if it has set one. */
  public static FileBudget ofThisProcess() {
    long limit =
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            ? unix.getMaxFileDescriptorCount()
            : 0;
    return new FileBudget(limit > 0 ? Ints.saturatedCast(limit) : Integer.MAX_VALUE);
  }

  /** Returns the most connections of clients with {@code max-connections = auto}. */
  public int automaticClients() {
    return Math.min(mostClients(), Math.max(limit / 4, limit - BESIDE_CLIENTS));
  }

  /** Returns the most connections of clients that the user can ask for. */
  public int mostClients() {
    return connections() - fewestServices();
  }

  /** Returns the number of connections to all services beside this many clients. */
  public int services(int clients) {
    return Math.max(fewestServices(), mostServices(clients) - ADMIN_CONNECTIONS);
  }

  /** Returns {@link #services} plus the descriptors of the admin port, which rarely needs them. */
  public int mostServices(int clients) {
    return connections() - clients;
  }

  private int fewestServices() {
    return limit / 8;
  }

  /** Returns the descriptors for clients, operators and services together. */
  private int connections() {
    return limit - Math.min(limit / 4, OWN_FILES + limit / 32);
  }
}
