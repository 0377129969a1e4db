package io.raftlessons.benchmark.replica;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;

/**
 * The place of a replica in its cluster.
 *
 * @param id index of this replica in {@code ports}
 * @param ports the port of each replica, in the same order on all replicas
 * @param directory an existing directory that only this replica uses
 */
public record ReplicaConfig(int id, List<Integer> ports, Path directory) {
  /** The only address on which replicas listen. */
  public static final String HOST = "127.0.0.1";

  /** Returns the port of this replica. */
  public int port() {
    return ports.get(id);
  }

  /** Returns the address of a replica as {@code host:port}. */
  public String address(int replica) {
    return HOST + ":" + ports.get(replica);
  }

  /** Returns the address of a replica for a socket. */
  public InetSocketAddress socketAddress(int replica) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(replica));
  }
}
