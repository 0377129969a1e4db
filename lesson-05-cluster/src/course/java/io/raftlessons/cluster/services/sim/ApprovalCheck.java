package io.raftlessons.cluster.services.sim;

import io.raftlessons.cluster.log.Rules;
import io.raftlessons.cluster.log.Rules.Rule;
import io.raftlessons.cluster.services.machine.Invocation;
import io.raftlessons.cluster.services.machine.wire.InvocationState;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.Violation;
import java.util.List;

/**
 * Checks that an unfinished call can be approved, however full the journals are (FC-5). An approval
 * is a signal or a call of the shared handler of the call's object. A simulated allowance holds
 * about one approval, so a partition may refuse an approval while the allowance is in use.
 */
final class ApprovalCheck {
  private final ReachCounters reach;

  ApprovalCheck(ReachCounters reach) {
    this.reach = reach;
  }

  /** Checks the reply to a command, given the invocations of its partition after that command. */
  void check(ServiceCommand command, ServiceReply reply, Rules rules, List<Invocation> running) {
    List<InvocationState> states = running.stream().map(Invocation::state).toList();
    if (!rules.has(Rule.ALLOWANCE) || states.stream().noneMatch(call -> approves(command, call))) {
      return;
    }
    if (states.stream()
        .anyMatch(call -> call.getId().equals(reply.getId()) && call.getAllowanceBytes() > 0)) {
      reach.count("full: approval gets in");
    }
    boolean isInUse =
        command.getOthers().getAllowanceCount() > 0
            || command.getOthers().getAllowanceInOutboxes() > 0
            || states.stream().anyMatch(call -> call.getAllowanceBytes() > 0);
    // The allowance has bytes for a signal, but does not lift the limit of entries.
    boolean lacksEntry = reply.getText().contains("entries, and the limit is");
    if (reply.getStatus() == ServiceReply.Status.BUSY && !isInUse && !lacksEntry) {
      throw new Violation(
          "WaitingCallCanBeApproved",
          "an approval is refused although the allowance is free: " + reply.getText());
    }
  }

  private static boolean approves(ServiceCommand command, InvocationState call) {
    Invoke invoke = command.getInvoke();
    return command.getSignal().getId().equals(call.getId())
        || (invoke.getHandler().equals(ScriptedHandler.READ)
            && invoke.getService().equals(call.getService())
            && invoke.getKey().equals(call.getKey()));
  }
}
