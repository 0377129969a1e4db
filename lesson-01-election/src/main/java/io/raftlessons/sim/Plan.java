package io.raftlessons.sim;

import io.raftlessons.runtime.Internal;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/**
 * The events to leave out of a run. A run decides about faults, client operations and messages.
 * Each kind is counted from 1, and a plan lists the numbers that do not happen. Seed and plan
 * together determine a run; with the empty plan the run depends only on its seed.
 *
 * <p>The text form is, for example, {@code faults:1-4,6/messages:2-90}. Kinds without numbers are
 * omitted. Immutable.
 */
@Internal
public final class Plan {
  /** The kinds of decisions that a plan can change. */
  public enum Kind {
    FAULTS,
    OPERATIONS,
    MESSAGES,
    /**
     * Messages that arrive with the shortest delay. These messages have the same numbers as in
     * MESSAGES.
     */
    DELAYS;

    private String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The plan that leaves out nothing. */
  public static final Plan NOTHING = new Plan(new EnumMap<>(Kind.class));

  /**
   * The largest number in a plan. No run makes so many decisions; the limit protects against
   * mistyped numbers.
   */
  private static final int MAX_NUMBER = 10_000_000;

  private final Map<Kind, BitSet> numbers;

  private Plan(Map<Kind, BitSet> numbers) {
    this.numbers = numbers;
  }

  /**
   * Parses the text form; {@code ""} is the empty plan.
   *
   * @throws IllegalArgumentException if the text is not a plan; the message says where and why
   */
  public static Plan parse(String text) {
    Plan plan = NOTHING;
    if (text.isEmpty()) {
      return plan;
    }
    for (String part : text.split("/", -1)) {
      int colon = part.indexOf(':');
      if (colon < 0) {
        throw new IllegalArgumentException(
            "plan: '" + part + "' is not of the form kind:numbers, such as faults:1-4,6");
      }
      Kind kind = kind(part.substring(0, colon));
      if (plan.numbers.containsKey(kind)) {
        throw new IllegalArgumentException("plan: " + kind.text() + " appears twice");
      }
      for (String range : part.substring(colon + 1).split(",", -1)) {
        int dash = range.indexOf('-');
        int from = number(dash < 0 ? range : range.substring(0, dash), part);
        int to = dash < 0 ? from : number(range.substring(dash + 1), part);
        if (to < from) {
          throw new IllegalArgumentException(
              "plan: '" + range + "' ends before it begins, in '" + part + "'");
        }
        plan = plan.with(kind, from, to);
      }
    }
    return plan;
  }

  private static Kind kind(String text) {
    for (Kind kind : Kind.values()) {
      if (kind.text().equals(text)) {
        return kind;
      }
    }
    throw new IllegalArgumentException(
        "plan: '" + text + "' is not one of faults, operations, messages, delays");
  }

  private static int number(String text, String part) {
    int number = text.matches("[0-9]{1,8}") ? Integer.parseInt(text) : 0;
    if (number < 1 || number > MAX_NUMBER) {
      throw new IllegalArgumentException(
          "plan: '" + text + "' is not a number from 1 to " + MAX_NUMBER + ", in '" + part + "'");
    }
    return number;
  }

  public boolean has(Kind kind, int number) {
    BitSet set = numbers.get(kind);
    return set != null && set.get(number);
  }

  /** Returns how many numbers of this kind the plan has. */
  public int count(Kind kind) {
    BitSet set = numbers.get(kind);
    return set == null ? 0 : set.cardinality();
  }

  /**
   * Returns this plan with the additional numbers from {@code from} to {@code to}, both included.
   */
  public Plan with(Kind kind, int from, int to) {
    Map<Kind, BitSet> more = new EnumMap<>(Kind.class);
    numbers.forEach((k, set) -> more.put(k, (BitSet) set.clone()));
    more.computeIfAbsent(kind, k -> new BitSet()).set(from, to + 1);
    return new Plan(more);
  }

  /** Returns this plan without the numbers of this kind above {@code number}. */
  public Plan upTo(Kind kind, int number) {
    Map<Kind, BitSet> less = new EnumMap<>(Kind.class);
    numbers.forEach((k, set) -> less.put(k, k == kind ? set.get(0, number + 1) : set));
    less.values().removeIf(BitSet::isEmpty);
    return new Plan(less);
  }

  public boolean isEmpty() {
    return numbers.isEmpty();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Plan plan && numbers.equals(plan.numbers);
  }

  @Override
  public int hashCode() {
    return toString().hashCode();
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    numbers.forEach(
        (kind, set) -> {
          text.append(text.isEmpty() ? "" : "/").append(kind.text());
          char before = ':';
          for (int from = set.nextSetBit(0); from >= 0; ) {
            int to = set.nextClearBit(from) - 1;
            text.append(before).append(from).append(to > from ? "-" + to : "");
            before = ',';
            from = set.nextSetBit(to + 1);
          }
        });
    return text.toString();
  }
}
