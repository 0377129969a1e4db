package io.raftlessons.cluster.log;

import io.raftlessons.cluster.log.wire.Room;

/**
 * The rules that apply to one record. Every replica must apply a record as the release that wrote
 * it did, so each change of a state machine's behavior is a {@link Rule}. A cluster whose members
 * all run this release has every rule; the code for a missing rule serves only older records.
 */
public final class Rules {
  /** A behavior of the state machines, with the first level that has it. */
  public enum Rule {
    /** A key gets the retention that its client wants. */
    WANTED_RETENTION(RuleLevel.V0_6),

    /** Stored outputs give way to data. */
    OUTPUTS_GIVE_WAY(RuleLevel.V0_6),

    /** A paused call records whether it has run out of attempts. */
    MARKS_OUT_OF_ATTEMPTS(RuleLevel.V0_6),

    /** The output of a call stays for the retention that its client wants. */
    OUTPUT_HAS_WANTED_RETENTION(RuleLevel.V0_7),

    /** A known key is answered although the limit for inputs has shrunk below the call's input. */
    KNOWN_KEY_IGNORES_INPUT_LIMIT(RuleLevel.V0_7),

    /** A long input takes its key with its last part. */
    KEY_NEEDS_WHOLE_INPUT(RuleLevel.V0_8),

    /** A retried signal counts once. */
    RETRIED_SIGNAL_COUNTS_ONCE(RuleLevel.V0_8),

    /** A call without steps moves from a removed deployment to a remaining one. */
    MOVES_CALLS_WITHOUT_STEPS(RuleLevel.V0_8),

    /** Full journals accept a small signal of a handler. */
    SMALL_SIGNAL_OF_HANDLER_PASSES(RuleLevel.V0_8),

    /** Long journal entries of all partitions share one reserve. */
    SHARED_RESERVE(RuleLevel.V0_8),

    /** A call knows the weight of the journals of the callers that wait for it. */
    WEIGHS_CALL_CHAINS(RuleLevel.V0_8),

    /** The machine resolves a deadlock of calls that wait for room in the journals. */
    DETECTS_DEADLOCKS(RuleLevel.V0_8),
    ;

    private final RuleLevel first;

    Rule(RuleLevel first) {
      this.first = first;
    }
  }

  private final RuleLevel level;

  private Rules(RuleLevel level) {
    this.level = level;
  }

  /** Returns the rules of a record. The room of a record without one is the default instance. */
  public static Rules of(Room room) {
    return new Rules(RuleLevel.of(room));
  }

  public boolean has(Rule rule) {
    return level.isAtLeast(rule.first);
  }
}
