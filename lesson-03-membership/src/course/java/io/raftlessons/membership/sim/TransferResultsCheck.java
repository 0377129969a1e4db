package io.raftlessons.membership.sim;

import io.raftlessons.core.Effect;
import io.raftlessons.core.Effect.RoleChanged;
import io.raftlessons.core.Effect.SendNow;
import io.raftlessons.core.Effects;
import io.raftlessons.core.RaftCore;
import io.raftlessons.core.Role;
import io.raftlessons.membership.MembershipEffect.Reason;
import io.raftlessons.membership.MembershipEffect.TransferDone;
import io.raftlessons.membership.MembershipEffect.TransferFailed;
import io.raftlessons.sim.Check;
import io.raftlessons.sim.Violation;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Checks the result of each leadership transfer against the turn that has produced it. A transfer
 * succeeds exactly if its leader steps down for a higher term, or leaves on purpose after it has
 * sent TimeoutNow.
 */
final class TransferResultsCheck implements Check {
  /** The input of the turn in which a leader resigns because its disk hangs. */
  private static final String RESIGNS = "hung sync";

  private final Predicate<String> hasLostVote;

  /** The last term that each server has led. */
  private final Map<String, Long> ledTerm = new TreeMap<>();

  /** The last term in which each server has sent TimeoutNow. */
  private final Map<String, Long> timeoutNowTerm = new TreeMap<>();

  /**
   * @param hasLostVote whether a server has no vote in the newest committed configuration
   */
  TransferResultsCheck(Predicate<String> hasLostVote) {
    this.hasLostVote = hasLostVote;
  }

  @Override
  public void stepped(String server, RaftCore core, Object input, Effects effects) {
    for (Effect effect : effects.list()) {
      if (effect instanceof RoleChanged change && change.role() == Role.LEADER) {
        ledTerm.put(server, change.term());
      } else if (effect instanceof SendNow send && send.envelope().hasTimeoutNow()) {
        timeoutNowTerm.put(server, send.envelope().getTerm());
      } else if (effect instanceof TransferDone && !hasHandedOver(server, core, input)) {
        throw new Violation(
            "TrueAnswers",
            server + " reports a transfer, but has no sign that a server takes over");
      } else if (effect instanceof TransferFailed failed
          && failed.reason() == Reason.LEADERSHIP_LOST
          && (core.role() == Role.LEADER || hasSeenHigherTerm(server, core))) {
        throw new Violation(
            "TrueAnswers", server + " reports that it lost its quorum in a transfer, but has not");
      }
    }
  }

  private boolean hasHandedOver(String server, RaftCore core, Object input) {
    boolean told = timeoutNowTerm.getOrDefault(server, 0L) == core.currentTerm();
    boolean leaves = input.equals(RESIGNS) || hasLostVote.test(server);
    return core.role() != Role.LEADER && (hasSeenHigherTerm(server, core) || (told && leaves));
  }

  private boolean hasSeenHigherTerm(String server, RaftCore core) {
    return core.currentTerm() > ledTerm.getOrDefault(server, 0L);
  }
}
