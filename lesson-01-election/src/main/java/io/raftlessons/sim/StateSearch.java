package io.raftlessons.sim;

import io.raftlessons.runtime.Internal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tries every sequence of choices, breadth first, so the first violation that it finds has a
 * shortest sequence.
 *
 * <p>The servers of a system cannot be copied, so a state is stored as the choices that lead to it
 * and rebuilt by repeating them. Each state has a text. If several states have the same text, only
 * the first is explored further. The texts are stored as 64-bit hashes; the probability that any
 * two of a million states have the same hash by accident is about 1 in 30 million.
 *
 * @param <C> a choice
 */
@Internal
public final class StateSearch<C> {
  /** A system after a sequence of choices. */
  public interface State<C> {
    /** Returns the possible next events in a fixed order. */
    List<C> choices();

    /**
     * Makes the choice happen.
     *
     * @throws Violation if the event breaks a rule
     */
    void make(C choice);

    /** Returns everything that can influence the future, as text. */
    String describe();

    /** Returns which events have happened. */
    ReachCounters reach();
  }

  /** Creates the error for a sequence of choices that breaks a rule. */
  public interface Report<C> {
    AssertionError of(List<C> choices, Violation broken, int states);
  }

  /**
   * The result of a search that found no violation.
   *
   * @param states how many different states exist
   * @param choices how many choices were tried, not counting repetitions
   * @param depth how many choices lead to the most distant state
   * @param reach for each event, in how many states it had already happened
   */
  public record Found(long states, long choices, int depth, ReachCounters reach) {}

  private record Path<C>(@Nullable Path<C> before, @Nullable C last, int length) {
    List<C> choices() {
      List<C> choices = new ArrayList<>(length);
      for (Path<C> p = this; p.last != null && p.before != null; p = p.before) {
        choices.add(p.last);
      }
      Collections.reverse(choices);
      return choices;
    }
  }

  /** How many waiting states stay in memory. Beyond this number, states are rebuilt. */
  private static final int KEPT = 2_000;

  /**
   * A state that waits for its exploration.
   *
   * @param state null if it must be rebuilt from its path
   */
  private record Waiting<C>(Path<C> path, @Nullable State<C> state) {}

  private final Supplier<? extends State<C>> initial;

  /**
   * @param initial creates the system before the first choice, in the same state each time
   */
  public StateSearch(Supplier<? extends State<C>> initial) {
    this.initial = initial;
  }

  /**
   * Explores all states.
   *
   * @throws AssertionError the one that {@code report} creates, if a rule is broken
   */
  public Found run(Report<C> report) {
    ReachCounters reach = new ReachCounters();
    Set<Long> seen = new LinkedHashSet<>();
    ArrayDeque<Waiting<C>> queue = new ArrayDeque<>();
    queue.add(new Waiting<>(new Path<>(null, null, 0), null));
    seen.add(hash(initial.get().describe()));
    long choices = 0;
    int depth = 0;
    for (Waiting<C> first = queue.poll(); first != null; first = queue.poll()) {
      Path<C> path = first.path();
      depth = path.length();
      State<C> state = first.state() == null ? after(path) : first.state();
      List<C> next = state.choices();
      for (int i = 0; i < next.size(); i++) {
        choices++;
        Path<C> longer = new Path<>(path, next.get(i), depth + 1);
        State<C> after = i < next.size() - 1 ? after(path) : state;
        try {
          after.make(next.get(i));
        } catch (Violation broken) {
          throw report.of(longer.choices(), broken, seen.size());
        }
        if (seen.add(hash(after.describe()))) {
          reach.countAll(after.reach());
          queue.add(new Waiting<>(longer, queue.size() < KEPT ? after : null));
        }
      }
    }
    return new Found(seen.size(), choices, depth, reach);
  }

  private State<C> after(Path<C> path) {
    State<C> state = initial.get();
    path.choices().forEach(state::make);
    return state;
  }

  /** Returns the FNV-1a hash of the text, passed through one more mixing step. */
  private static long hash(String text) {
    long hash = 0xcbf29ce484222325L;
    for (int i = 0; i < text.length(); i++) {
      hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
    }
    return new SimRandom(hash).nextLong();
  }
}
