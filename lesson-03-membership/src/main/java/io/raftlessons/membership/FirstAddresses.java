package io.raftlessons.membership;

import io.raftlessons.runtime.Internal;
import io.raftlessons.runtime.Transport;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Server;
import java.util.Optional;

/** Checks the addresses in the first configuration of a group. */
@Internal
public final class FirstAddresses {
  private FirstAddresses() {}

  /**
   * Returns why a transport could never reach one of the servers. An address without a colon counts
   * as a label, because a program may give its transport the real address after the bootstrap.
   */
  public static Optional<String> problem(Configuration first, Transport transport) {
    for (Server server : first.getServersList()) {
      Optional<String> problem = transport.addressProblem(server.getId(), server.getAddress());
      if (problem.isPresent() && server.getAddress().contains(":")) {
        return problem;
      }
    }
    return Optional.empty();
  }
}
