package io.raftlessons.cluster.services.sim;

import io.raftlessons.cluster.services.machine.Invocation;
import io.raftlessons.cluster.services.machine.ObjectId;
import io.raftlessons.cluster.services.machine.ServiceMachine;
import io.raftlessons.cluster.services.machine.VirtualObject;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.sim.Program.Kind;
import io.raftlessons.replication.keyvalue.PersistentMap;
import io.raftlessons.sim.ReachCounters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Records the programs that a tiny limit or a kill may have ended in the middle of a step. */
final class ProgramFailures {
  private final RunLimits limits;
  private final ReachCounters reach;
  private final List<Program> failed = new ArrayList<>();

  /** The latest list of steps that each object has had, by its name. No list is empty. */
  private final Map<String, List<String>> lastAdded = new TreeMap<>();

  /** The steps that a failed program has deleted with all state, and has not written again. */
  private final Set<String> erased = new TreeSet<>();

  /** The number of steps that failed programs have left uncounted, by the name of the object. */
  private final Map<String, Integer> uncounted = new TreeMap<>();

  ProgramFailures(RunLimits limits, ReachCounters reach) {
    this.limits = limits;
    this.reach = reach;
  }

  /** Notes the objects of a partition after a command. */
  void observe(ServiceMachine machine) {
    for (PersistentMap.Entry<ObjectId, VirtualObject> object : machine.objects()) {
      List<String> added = ScriptedHandler.tallyOf(object.value()).added();
      if (!added.isEmpty()) {
        lastAdded.put(object.key().service() + "/" + object.key().key(), added);
      }
    }
  }

  /** Records an invocation if the reply to its last command names a limit. */
  void ended(Invocation call, String reply, ServiceMachine machine) {
    if (limits.isNamedBy(reply)) {
      reach.count("full: call fails at the limit of " + limitIn(reply));
      record(call, machine);
    }
  }

  /**
   * Records a killed invocation if only some writes of its last step are stored. The writes of a
   * step can arrive in several log entries, and a kill does not undo the stored ones.
   */
  void killed(Invocation call, ServiceMachine machine) {
    if (call.state().getHandler().equals(ScriptedHandler.RUN) && endsWithinStep(call)) {
      reach.count("call killed between two writes");
      record(call, machine);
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

  /** Records a program that has just ended, and the damage that its last step can explain. */
  private void record(Invocation call, ServiceMachine machine) {
    Program program = Program.parse(call.input().orElseThrow().getValue().getContent());
    failed.add(program);
    String name = ServiceClients.name(program.target());
    VirtualObject object =
        machine.objects().get(new ObjectId(call.state().getService(), call.state().getKey()));
    Tally left = object == null ? new Tally(0, List.of()) : ScriptedHandler.tallyOf(object);
    List<String> added = left.added();
    boolean hasCleared =
        left.count() == 0 && program.steps().stream().anyMatch(step -> step.kind() == Kind.REPLACE);
    boolean hasOnlyAdded =
        !added.isEmpty()
            && added.get(added.size() - 1).startsWith(program.label() + "/")
            && left.uncounted() == uncounted(name) + 1;
    if (hasCleared || hasOnlyAdded) {
      uncounted.put(name, left.uncounted());
    }
    if (hasCleared && added.isEmpty()) {
      erased.addAll(lastAdded.getOrDefault(name, List.of()));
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

  /** Returns whether a program has deleted a step with all state, and has failed afterwards. */
  boolean isErased(String step) {
    return erased.contains(step);
  }

  /** Returns how many steps the counter of an object lacks because of failed programs. */
  int uncounted(String object) {
    return uncounted.getOrDefault(object, 0);
  }
}
