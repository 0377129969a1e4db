package io.raftlessons.cluster.services.sim;

import io.raftlessons.cluster.services.machine.Invocation;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.replication.keyvalue.PersistentMap;
import io.raftlessons.sim.ReachCounters;
import java.util.ArrayList;
import java.util.List;

/** Records the programs that a tiny limit or a kill may have ended in the middle of a step. */
final class ProgramFailures {
  private final RunLimits limits;
  private final ReachCounters reach;
  private final List<Program> failed = new ArrayList<>();

  ProgramFailures(RunLimits limits, ReachCounters reach) {
    this.limits = limits;
    this.reach = reach;
  }

  /** Records an invocation if the reply to its last command names a limit. */
  void ended(Invocation call, String reply) {
    if (limits.isNamedBy(reply)) {
      reach.count("full: call fails at the limit of " + limitIn(reply));
      record(call);
    }
  }

  /**
   * Records a killed invocation if only some writes of its last step are stored. The writes of a
   * step can arrive in several log entries, and a kill does not undo the stored ones.
   */
  void killed(Invocation call) {
    if (call.state().getHandler().equals(ScriptedHandler.RUN) && endsWithinStep(call)) {
      reach.count("call killed between two writes");
      record(call);
    }
  }

  /** Returns whether the last command in a journal, apart from reads, leaves a step unfinished. */
  private static boolean endsWithinStep(Invocation call) {
    boolean isUnfinished = false;
    for (PersistentMap.Entry<Integer, Frame> entry : call.journal().entries()) {
      Frame frame = entry.value();
      if (MessageType.isCommand(frame.type()) && frame.type() != MessageType.GET_EAGER_STATE) {
        isUnfinished = ScriptedHandler.precedesAnotherWrite(frame);
      }
    }
    return isUnfinished;
  }

  private void record(Invocation call) {
    failed.add(Program.parse(call.input().orElseThrow().getValue().getContent()));
  }

  private static String limitIn(String error) {
    if (error.contains("the journal is full")) {
      return "its journal";
    }
    return error.contains("journals") ? "the journals" : "its object";
  }

  /** Returns whether a step belongs to a failed program or to one of its callees. */
  boolean mayHaveSkipped(String step) {
    return failed.stream()
        .map(Program::label)
        .anyMatch(label -> step.startsWith(label + "/") || step.startsWith(label + "."));
  }

  /** Returns whether a program may have failed between two writes to an object. */
  boolean mayHaveTorn(String object) {
    return failed.stream()
        .anyMatch(program -> ServiceClients.name(program.target()).equals(object));
  }
}
