package io.raftlessons.cluster.services.machine;

import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeMultimap;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * The handlers that this node has seen start a workflow, directly or through other handlers. An
 * accepted call must go on, so the limit for finished workflows refuses new calls of these handlers
 * instead (FC-6).
 *
 * <p>Snapshots lack this knowledge, so nodes can differ in it. Only a leader reads it, and writes
 * the result into its record. A node that has forgotten a handler learns it from its next call.
 *
 * <p>The loop of the state machines changes this object. Any thread may call {@link #contains}.
 */
final class WorkflowStarters {
  /** The handlers that have called each handler. All of them are registered. */
  private final SetMultimap<String, String> callers = TreeMultimap.create();

  /** Contains all {@link #callers} of each of its elements. */
  private final Set<String> starters = new ConcurrentSkipListSet<>();

  static String name(String service, String handler) {
    return service + "/" + handler;
  }

  /** Notes that a handler has called another handler. Both have their {@link #name}. */
  void called(String caller, String callee, boolean isWorkflow) {
    callers.put(callee, caller);
    if ((isWorkflow || starters.contains(callee)) && !starters.contains(caller)) {
      addWithCallers(caller);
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

  /** Forgets all handlers, because their code may have changed. */
  void clear() {
    callers.clear();
    starters.clear();
  }
}
