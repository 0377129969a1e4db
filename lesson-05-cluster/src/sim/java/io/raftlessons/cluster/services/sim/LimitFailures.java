package io.raftlessons.cluster.services.sim;

import io.raftlessons.cluster.services.machine.Invocation;
import io.raftlessons.sim.ReachCounters;
import java.util.ArrayList;
import java.util.List;

/** Records the programs that a tiny limit has ended before their last step. */
final class LimitFailures {
  private final RunLimits limits;
  private final ReachCounters reach;
  private final List<Program> failed = new ArrayList<>();

  LimitFailures(RunLimits limits, ReachCounters reach) {
    this.limits = limits;
    this.reach = reach;
  }

  /** Records an invocation if the reply to its last command names a limit. */
  void ended(Invocation call, String reply) {
    if (limits.isNamedBy(reply)) {
      reach.count("full: call fails at the limit of " + limitIn(reply));
      failed.add(Program.parse(call.input().orElseThrow().getValue().getContent()));
    }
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
