package io.raftlessons.cluster.services.sim;

import io.raftlessons.cluster.log.Rules.Rule;
import io.raftlessons.cluster.services.machine.Invocation;
import io.raftlessons.cluster.services.machine.Journal;
import io.raftlessons.cluster.services.machine.Limits;
import io.raftlessons.cluster.services.machine.ObjectId;
import io.raftlessons.cluster.services.machine.ServiceMachine;
import io.raftlessons.cluster.services.machine.VirtualObject;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.replication.keyvalue.PersistentMap;
import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.Violation;
import java.util.List;
import java.util.Objects;

/**
 * Checks that one partition has the limits of version 0.16 until its first record with {@link
 * Rule#RAISES_LIMITS}, and never afterwards (JN-27).
 */
final class RaisedLimitsCheck {
  private static final String NAME = "LimitsFollowTheLog";

  private final RunLimits limits;
  private final ReachCounters reach;

  /** Whether the partition has applied a record that raises the limits. */
  private boolean isRaised;

  RaisedLimitsCheck(RunLimits limits, ReachCounters reach) {
    this.limits = limits;
    this.reach = reach;
  }

  /** Checks the reply to a command, and the partition after that command. */
  void check(ServiceReply reply, ServiceMachine machine, List<Invocation> running) {
    if (!limits.hasTinyEarlierLimits()) {
      return;
    }
    isRaised |= machine.rules().has(Rule.RAISES_LIMITS);
    if (isRaised && limits.isEarlierLimitNamedBy(reply.getText())) {
      throw new Violation(NAME, "an earlier limit applies after the upgrade: " + reply.getText());
    }
    Limits.Earlier earlier = limits.services().earlier();
    for (Invocation call : running) {
      if (call.journal().size() > earlier.maxJournalEntries() && endsWithStep(call.journal())) {
        exceeded("journal");
      }
    }
    for (PersistentMap.Entry<ObjectId, VirtualObject> object : machine.objects()) {
      if (object.value().weight() > earlier.maxObjectBytes()) {
        exceeded("object");
      }
    }
  }

  /** Returns whether the last entry is of a kind that a full journal refuses. */
  private static boolean endsWithStep(Journal journal) {
    int type = Objects.requireNonNull(journal.entries().get(journal.size() - 1)).type();
    return MessageType.isCommand(type) && type != MessageType.OUTPUT;
  }

  private void exceeded(String what) {
    if (!isRaised) {
      throw new Violation(
          NAME, "one " + what + " exceeds the limit for records below rule level 0.17");
    }
    reach.count("raised limits: " + what + " outgrows the earlier limit");
  }
}
