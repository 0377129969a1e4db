package io.raftlessons.cluster.services.sim;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.services.machine.Invocation;
import io.raftlessons.cluster.services.machine.InvocationIds;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.sim.Violation;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares the answers to clients with the invocations in the partitions (JN-20). An accepted call
 * has exactly one invocation, with the whole input of one request. A refused request has none.
 */
final class AcceptanceCheck {
  /** The input of each request of a client, by {@link #requestOf}. */
  private final Map<String, ByteString> inputs = new TreeMap<>();

  /** The request whose input was stored whole, by the label of its program. */
  private final Map<String, String> stored = new TreeMap<>();

  private final Set<String> refused = new TreeSet<>();

  /** The ids of the invocations whose input was checked. */
  private final Set<String> checked = new TreeSet<>();

  /** Returns an id without the prefix that a node changes when it chooses the partition. */
  private static String requestOf(String id) {
    return InvocationIds.withPrefix(0, id);
  }

  void sent(Invoke call) {
    inputs.put(requestOf(call.getId()), call.getInput());
  }

  /** Checks an answer that names the invocation of a program. */
  void accepted(Program program, String id) {
    if (!requestOf(id).equals(stored.get(program.label()))) {
      throw new Violation(
          "AcceptedCallIsStored",
          "%s is accepted as %s, whose input is not stored whole".formatted(program.label(), id));
    }
  }

  /** Checks an answer that says that a request was not carried out. */
  void refused(String id) {
    refused.add(requestOf(id));
    requireNoEffectIfRefused(requestOf(id));
  }

  /** Checks the invocations of a partition after a command. */
  void check(List<Invocation> running) {
    for (Invocation call : running) {
      if (call.state().getMissing() == 0 && checked.add(call.id())) {
        checkInput(call);
      }
    }
  }

  private void checkInput(Invocation call) {
    String request = requestOf(call.id());
    ByteString sent = inputs.get(request);
    if (sent == null) {
      return; // A handler has made the call, or the call only reads.
    }
    ByteString input = call.input().orElseThrow().getValue().getContent();
    if (!input.equals(sent)) {
      throw new Violation(
          "HandlerGetsItsInput",
          "%s has the input \"%s\" instead of \"%s\""
              .formatted(call.id(), input.toStringUtf8(), sent.toStringUtf8()));
    }
    String label = Program.parse(input).label();
    if (stored.put(label, request) != null) {
      throw new Violation("CallRunsOnce", label + " has the second invocation " + call.id());
    }
    requireNoEffectIfRefused(request);
  }

  private void requireNoEffectIfRefused(String request) {
    if (refused.contains(request) && stored.containsValue(request)) {
      throw new Violation("RefusedCallHasNoEffect", request + " was refused, but is stored");
    }
  }
}
