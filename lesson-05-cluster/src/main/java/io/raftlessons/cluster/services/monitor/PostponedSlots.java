package io.raftlessons.cluster.services.monitor;

import io.raftlessons.runtime.Internal;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reports the handlers that keep other calls waiting, because unfinished closures postpone their
 * suspension in all slots of a deployment. Only the leader of a partition knows these handlers.
 *
 * <p>The loop of the invokers owns this object's state. Any thread may call {@link #problem}.
 */
@Internal
public final class PostponedSlots {
  /** How long a call must have waited for such slots before the node reports them. */
  public static final Duration LONG_WAIT = Duration.ofSeconds(30);

  /** The last error of a call that waits for such slots. */
  public static final String WAITS =
      "waits for a slot, because calls with unfinished closures hold all slots of its deployment";

  /** The handlers that hold the slots, by the invoker that has reported them. No set is empty. */
  private final Map<Object, Set<HandlerName>> holders = new LinkedHashMap<>();

  private volatile Optional<String> problem = Optional.empty();

  /** Replaces the report of one invoker. The set is empty if no call has waited for long. */
  public void report(Object invoker, Set<HandlerName> handlers) {
    if (handlers.isEmpty()) {
      holders.remove(invoker);
    } else {
      holders.put(invoker, handlers);
    }
    Set<HandlerName> all = new TreeSet<>();
    holders.values().forEach(all::addAll);
    problem = all.isEmpty() ? Optional.empty() : Optional.of(describe(all));
  }

  /** Returns the sentence for {@code GET /health}; empty if no invoker reports a handler. */
  public Optional<String> problem() {
    return problem;
  }

  private static String describe(Set<HandlerName> handlers) {
    return "calls have waited half a minute for a slot, because calls of %s hold all slots with unfinished closures. Each of those is asked to suspend when it has been silent for its inactivity timeout, but finishes a closure that it awaits. Raise 'worker.invoker.concurrent-invocations-limit'. If these handlers abandon closures or await them late, lower their inactivity timeout"
        .formatted(StuckCalls.names(handlers));
  }
}
