package io.raftlessons.cluster.services.machine;

import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeMultimap;
import io.raftlessons.cluster.services.machine.wire.InvocationState;
import io.raftlessons.cluster.services.wire.Invoke;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;

/**
 * The handlers that this node has seen start a workflow beyond the limit for finished workflows,
 * directly or through other handlers. An accepted call must go on, so the leader refuses new calls
 * of these handlers instead, once the room is {@link #OVERFULL} (FC-6).
 *
 * <p>Snapshots lack this knowledge, so nodes can differ in it. Only a leader acts on it, and writes
 * the result into its record. A node that has forgotten a handler learns it from its next call.
 *
 * <p>The loop of the state machines changes this object. Any thread may read the handlers.
 */
final class WorkflowStarters {
  /** How full the room for finished workflows must be before these handlers get no new calls. */
  static final double OVERFULL = 1.1;

  /** Returns whether any partition has the invocation that the key of a call names. */
  private final Predicate<Invoke> isKnown;

  /** The handlers that have called each handler. All of them are registered. */
  private final SetMultimap<String, String> callers = TreeMultimap.create();

  /** Contains all {@link #callers} of each of its elements. */
  private final Set<String> starters = new ConcurrentSkipListSet<>();

  WorkflowStarters(Predicate<Invoke> isKnown) {
    this.isKnown = isKnown;
  }

  private static String name(String service, String handler) {
    return service + "/" + handler;
  }

  /**
   * Notes that a handler makes a call. A call that joins an invocation starts nothing.
   *
   * @param exceedsLimit whether the callee is a workflow that a client could not start
   */
  void called(InvocationState from, Invoke call, boolean exceedsLimit) {
    String caller = name(from.getService(), from.getHandler());
    String callee = name(call.getService(), call.getHandler());
    boolean addsStarter = (exceedsLimit || starters.contains(callee)) && !starters.contains(caller);
    if ((addsStarter || !callers.containsEntry(callee, caller)) && !isKnown.test(call)) {
      callers.put(callee, caller);
      if (addsStarter) {
        addWithCallers(caller);
      }
    }
  }

  private void addWithCallers(String handler) {
    Deque<String> found = new ArrayDeque<>(List.of(handler));
    while (!found.isEmpty()) {
      String next = found.remove();
      if (starters.add(next)) {
        found.addAll(callers.get(next));
      }
    }
  }

  boolean contains(String service, String handler) {
    return !starters.isEmpty() && starters.contains(name(service, handler));
  }

  /** Returns the handlers as {@code SERVICE/HANDLER}, in alphabetical order. */
  List<String> names() {
    return List.copyOf(starters);
  }

  /** Forgets all handlers, because their code may have changed. */
  void clear() {
    callers.clear();
    starters.clear();
  }
}
