package io.raftlessons.cluster.node;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.Settings.Listener;
import io.raftlessons.membership.Configurations;
import io.raftlessons.runtime.GrpcTransport;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Server;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Knows the addresses of the members, and connects the transport to all of them, even if there is
 * nothing to send. Disconnects the transport from removed members. If a removed member sends a
 * message, the transport answers at the address that the member names.
 */
final class MemberAddresses implements Consumer<Configuration> {
  private final ClusterConfig config;
  private final boolean together;
  private final GrpcTransport transport;
  private final Set<String> connected = new TreeSet<>();

  /** The newest configuration of the Raft group. */
  private volatile Configuration members = Configuration.getDefaultInstance();

  /**
   * @param together whether all nodes were started with these settings. If true, the addresses in
   *     the settings are used, because the cluster may have moved. Otherwise, the addresses in the
   *     configuration of the Raft group are used
   */
  MemberAddresses(ClusterConfig config, boolean together, GrpcTransport transport) {
    this.config = config;
    this.together = together;
    this.transport = transport;
  }

  /** Called on the raft loop with each new configuration. */
  @Override
  public void accept(Configuration latest) {
    members = latest;
    Set<String> gone = new TreeSet<>(connected);
    connected.clear();
    for (Server server : latest.getServersList()) {
      transport.addPeer(server.getId(), of(server));
      connected.add(server.getId());
    }
    gone.removeAll(connected);
    gone.forEach(transport::removePeer);
  }

  private String of(Server member) {
    return together
        ? config.advertised(ClusterConfig.nodeNumber(member.getId()), Listener.NODE)
        : member.getAddress();
  }

  /**
   * Returns the address of a member.
   *
   * @throws IOException if the cluster does not have this member
   */
  String of(String member) throws IOException {
    Server server = Configurations.find(members, member);
    if (server == null) {
      throw new IOException(member + " does not belong to the cluster");
    }
    return of(server);
  }
}
