package io.raftlessons.cluster.services.sim;

import io.raftlessons.cluster.services.machine.Invocation;
import io.raftlessons.cluster.services.machine.wire.InvocationState.Status;
import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.Violation;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks that the calls of an object run one after the other, in the order of their arrival. */
final class ObjectOrderCheck {
  private final ReachCounters reach;

  /** For each invocation, the log index at which its call has arrived. */
  private final Map<String, Long> arrivals = new TreeMap<>();

  ObjectOrderCheck(ReachCounters reach) {
    this.reach = reach;
  }

  /** Checks the state of all invocations after the command with this index. */
  void check(long index, List<Invocation> running) {
    Map<String, Invocation> holders = new TreeMap<>();
    Set<String> ids = new TreeSet<>();
    for (Invocation call : running) {
      ids.add(call.id());
      boolean exclusive =
          call.target().endsWith("/" + ScriptedHandler.RUN)
              && !call.target().startsWith(Program.Target.SERVICES.get(0));
      if (!exclusive || call.status() == Status.SCHEDULED) {
        continue;
      }
      arrivals.putIfAbsent(call.id(), index);
      if (call.status() != Status.INBOXED) {
        Invocation other = holders.put(call.target(), call);
        if (other != null) {
          throw new Violation("OneCallAtATime", call + " runs together with " + other);
        }
      }
    }
    arrivals.keySet().retainAll(ids);
    for (Invocation call : running) {
      if (call.status() == Status.INBOXED) {
        reach.count("call that waits for its object");
        Invocation holder = holders.get(call.target());
        if (holder == null) {
          throw new Violation("NobodyWaitsForAFreeObject", call + " could run");
        }
        if (arrivals.getOrDefault(call.id(), index) < arrivals.getOrDefault(holder.id(), index)) {
          throw new Violation("CallsAreInOrder", call + " has arrived before " + holder);
        }
      }
    }
  }
}
