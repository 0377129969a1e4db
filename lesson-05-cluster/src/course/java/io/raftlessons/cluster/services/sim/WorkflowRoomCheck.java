package io.raftlessons.cluster.services.sim;

import io.raftlessons.cluster.log.Rules.Rule;
import io.raftlessons.cluster.services.machine.ServiceMachine;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.Violation;
import java.util.stream.Stream;

/**
 * Checks that the workflows of one partition grow only within the room of all workflows, and that a
 * handler which waits for that room gets no new call (FC-6).
 */
final class WorkflowRoomCheck {
  private static final String NAME = "WorkflowsFitTheirRoom";

  private final ReachCounters reach;

  /** The heap of this partition's workflows before the current command, in bytes. */
  private long before;

  WorkflowRoomCheck(ReachCounters reach) {
    this.reach = reach;
  }

  void check(ServiceCommand command, ServiceReply reply, ServiceMachine machine) {
    boolean hasRoom = machine.rules().has(Rule.WORKFLOW_ROOM);
    if (hasRoom && command.getInvoke().getHandlerWaits() && reply.getCreated()) {
      throw new Violation(NAME, reply.getId() + " is accepted although its handler waits for room");
    }
    long bytes =
        Stream.of(machine.finishedBytesByService(), machine.unfinishedBytesByService())
            .flatMap(byService -> byService.values().stream())
            .mapToLong(Long::longValue)
            .sum();
    if (hasRoom && command.hasTold() && bytes > before) {
      long total = bytes + command.getOthers().getWorkflows();
      if (total > command.getWorkflowRoom()) {
        throw new Violation(
            NAME,
            "the workflows have grown to %s bytes, but their room has %s"
                .formatted(total, command.getWorkflowRoom()));
      }
      reach.count("workflow adds state");
    }
    before = bytes;
  }
}
