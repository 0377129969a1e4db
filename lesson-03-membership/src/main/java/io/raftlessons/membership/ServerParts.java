package io.raftlessons.membership;

import io.raftlessons.core.Gate;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.election.Election;
import io.raftlessons.replication.Replication;
import io.raftlessons.replication.Stored;
import io.raftlessons.runtime.Host;
import io.raftlessons.runtime.Internal;

/**
 * The parts of lessons 1 to 3 in one server. They share the history of the configurations and the
 * state of a leadership transfer.
 *
 * @hidden
 */
@Internal
public record ServerParts(
    ConfigurationHistory history,
    Election election,
    Replication replication,
    ReadLevels reads,
    Membership membership) {

  /**
   * Creates the parts of a server.
   *
   * @param transfer a new object, which the parts share
   * @param proposals decides whether the leader accepts proposals: {@code transfer}, or a gate that
   *     also asks {@code transfer}
   */
  public static ServerParts create(
      MembershipNode.Setup setup,
      Stored stored,
      ConfigurationHistory history,
      Transfer transfer,
      Gate proposals,
      Host host) {
    RaftConfig config = setup.config();
    Election election =
        setup.election().create(config, stored.log(), history, transfer, host.random());
    Replication replication =
        setup
            .replication()
            .create(
                config, setup.bounds(), stored.log(), history, proposals, host::wallClockMillis);
    Membership membership =
        setup
            .membership()
            .create(
                config, stored.hardState(), stored.log(), history, transfer, election, replication);
    ReadLevels reads =
        setup
            .reads()
            .create(
                config, setup.readOptions(), stored.hardState(), replication, history, transfer);
    return new ServerParts(history, election, replication, reads, membership);
  }
}
