package io.raftlessons.membership;

import io.raftlessons.runtime.Internal;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.HardState;
import io.raftlessons.wire.Server;
import java.util.List;

/**
 * Recognizes a recovery that has stayed in the start-up code. Each repeat makes a new group out of
 * one server, which can then win an election although it lacks acknowledged writes.
 *
 * @hidden
 */
@Internal
public final class RepeatedRecovery {
  private RepeatedRecovery() {}

  /** Returns whether a server has run since a recovery with the same members. */
  public static boolean isRepeat(HardState state, Configuration survivors) {
    if (state.getRecoveredMembers() == 0) {
      // Versions up to 0.19 have stored neither the members nor the start id.
      return state.getRecoveredTerm() != 0
          && (state.getCurrentTerm() != state.getRecoveredTerm() || state.getGroup() != 0);
    }
    return state.getRecoveredMembers() == checksum(survivors)
        && state.getLife() != state.getRecoveredLife();
  }

  /**
   * Returns a checksum of the members' ids that is never 0. The addresses are left out, because a
   * program may compute them at each start.
   */
  static int checksum(Configuration configuration) {
    List<String> ids = configuration.getServersList().stream().map(Server::getId).sorted().toList();
    int checksum = (int) Configurations.checksum(Configurations.ofVoters(ids));
    return checksum == 0 ? 1 : checksum;
  }
}
