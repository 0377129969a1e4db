package io.raftlessons.cluster.log;

import io.raftlessons.cluster.log.wire.Room;

/**
 * The rules that apply to one record. Every replica must apply a record as the release that wrote
 * it did, so each change of a state machine's behavior is a {@link Rule}. A cluster whose members
 * all run this release has every rule; the code for a missing rule serves only older records.
 */
public final class Rules {
  /** A behavior of the state machines, with the level or the mark that turns it on. */
  public enum Rule {
    /** A call stores its caller and the times of its entries, and its journal outlasts it. */
    KEEPS_HISTORY(Mark.SECOND_LIMITS),

    /** An operator can pause, resume and purge a call. */
    OPERATOR_CONTROLS_CALLS(Mark.SECOND_LIMITS),

    /** A call pauses after the last attempt of its retry policy. */
    PAUSES_AFTER_LAST_ATTEMPT(Mark.SECOND_LIMITS),

    /** An attempt fails if it suspends while it waits for a step of its own. */
    REFUSES_EARLY_SUSPENSION(Mark.SECOND_LIMITS),

    /** A handler that calls a workflow which was already started gets error 409. */
    REFUSES_SECOND_WORKFLOW_RUN(Mark.SECOND_LIMITS),

    /** Promises of a workflow that never runs expire with the call that completed them. */
    EARLY_PROMISES_EXPIRE(Mark.SECOND_LIMITS),

    /** A table keeps each idempotency key for its whole retention, also without its output. */
    KEY_TABLE(Mark.FIRST_ROOM),

    /** The replicas admit a client's command by the room that its record states. */
    ADMITS_BY_ROOM(Mark.FIRST_ROOM),

    /** A call stores how it was made: with /send, with a timeout, or from the reserve. */
    STORES_CALL_OPTIONS(Mark.FIRST_ROOM),

    /** A call that lacks room waits for it, whatever its retry policy says. */
    WAITS_FOR_ROOM(Mark.FIRST_ROOM),

    /** Full journals accept a small result of a step, until {@link #ALLOWANCE} applies. */
    SMALL_RESULT_PASSES(Mark.FIRST_ROOM),

    /** A key gets the retention that its client wants. */
    WANTED_RETENTION(RuleLevel.V0_6),

    /** A repeated reply of a built-in service says when its key expires. */
    REPLY_HAS_KEY_EXPIRY(RuleLevel.V0_6),

    /** Stored outputs give way to data. */
    OUTPUTS_GIVE_WAY(RuleLevel.V0_6),

    /** A paused call records whether it has run out of attempts. */
    MARKS_OUT_OF_ATTEMPTS(RuleLevel.V0_6),

    /** The output of a call stays for the retention that its client wants. */
    OUTPUT_HAS_WANTED_RETENTION(RuleLevel.V0_7),

    /** The retention that a client wants is no part of the identity of its call. */
    IDENTITY_IGNORES_RETENTION(RuleLevel.V0_7),

    /** A known key is answered although the limit for inputs has shrunk below the call's input. */
    KNOWN_KEY_IGNORES_INPUT_LIMIT(RuleLevel.V0_7),

    /** Timers and the retention of new keys start from quorum time. */
    QUORUM_TIME(Mark.TIME_STAMP),

    /** A long input takes its key with its last part. */
    KEY_NEEDS_WHOLE_INPUT(RuleLevel.V0_8),

    /** A retried signal counts once. */
    RETRIED_SIGNAL_COUNTS_ONCE(RuleLevel.V0_8),

    /** A call without steps moves from a removed deployment to a remaining one. */
    MOVES_CALLS_WITHOUT_STEPS(RuleLevel.V0_8),

    /** Full journals accept a small signal of a handler, until {@link #ALLOWANCE} applies. */
    SMALL_SIGNAL_OF_HANDLER_PASSES(RuleLevel.V0_8),

    /** Long journal entries of all partitions share one reserve. */
    SHARED_RESERVE(RuleLevel.V0_8),

    /** A call knows the weight of the journals of the callers that wait for it. */
    WEIGHS_CALL_STACKS(RuleLevel.V0_8),

    /** The machine resolves a deadlock of calls that wait for room in the journals. */
    DETECTS_DEADLOCKS(RuleLevel.V0_8),

    /** A call that waits without steps follows the latest deployment that has its handler. */
    WAITING_CALLS_FOLLOW_DEPLOYMENTS(RuleLevel.V0_9),

    /** A handler's retry policy counts neither the retries of a step's policy nor lack of room. */
    EXEMPTS_FAILURES_FROM_POLICY(RuleLevel.V0_9),

    /** A cancellation does not wait for the end of a retry delay. */
    CANCEL_ENDS_RETRY_DELAY(RuleLevel.V0_9),

    /** One allowance, in place of the rules for small signals and results, admits small entries. */
    ALLOWANCE(RuleLevel.V0_9),

    /** A journal may have 50,000 entries and an object 4 MiB, in this record and all later ones. */
    RAISES_LIMITS(RuleLevel.V0_17),

    /** The error of a call with a full journal or object names both the size and the limit. */
    ERROR_NAMES_SIZE_AND_LIMIT(RuleLevel.V0_17),

    /** The end of a handler's sleep or delay is unsigned, so a huge time is not in the past. */
    UNSIGNED_TIMES(RuleLevel.V0_17),

    /** The timeout of a long input frees the key that the input took below rule level 0.8. */
    INPUT_TIMEOUT_FREES_KEY(RuleLevel.V0_17),

    /** A call that waits for memory in full journals leaves the queue when it suspends. */
    SUSPENSION_ENDS_WAIT_FOR_ROOM(RuleLevel.V0_17),

    /** The state and the promises of a workflow stay for their retention, even without outputs. */
    RETAINS_WORKFLOW_STATE(Mark.FOURTH_LIMITS),

    /** The id of a call whose output was evicted stays known until that output would expire. */
    REMEMBERS_EVICTED_IDS(Mark.FOURTH_LIMITS),

    /** A call stores the kind of its last error beside the text. */
    STORES_ERROR_KIND(RuleLevel.V0_20),

    /** The state of all workflows has one room, and does not count towards that of the objects. */
    WORKFLOW_ROOM(RuleLevel.V0_21),

    /** An operator can delete the state of a service's finished workflows with one command. */
    CLEARS_FINISHED_WORKFLOWS(RuleLevel.V0_21),

    /** A full cluster runs shared handlers, as far as the journals have room for them. */
    FULL_CLUSTER_RUNS_SHARED_HANDLERS(RuleLevel.V0_21),
    ;

    private final RuleLevel first;
    private final Mark mark;

    Rule(RuleLevel first) {
      this.first = first;
      mark = Mark.NONE;
    }

    Rule(Mark mark) {
      first = RuleLevel.V0_4;
      this.mark = mark;
    }
  }

  /** What turns on a rule that does not follow from the record's level alone. */
  private enum Mark {
    NONE,

    /** The log has reached version 2 of the limits. */
    SECOND_LIMITS,

    /** This record or an earlier one has level 0.20, which brings version 4 of the limits. */
    FOURTH_LIMITS,

    /** The log has had a record with a room, even if the current record has none. */
    FIRST_ROOM,

    /** The record contains quorum time. */
    TIME_STAMP
  }

  private final RuleLevel level;
  private final int limitsVersion;
  private final boolean hasHadRoom;
  private final boolean hasTimeStamp;

  private Rules(RuleLevel level, int limitsVersion, boolean hasHadRoom, boolean hasTimeStamp) {
    this.level = level;
    this.limitsVersion = limitsVersion;
    this.hasHadRoom = hasHadRoom;
    this.hasTimeStamp = hasTimeStamp;
  }

  /** Returns the rules of the records that a leader writes when all members know this level. */
  public static Rules of(RuleLevel level) {
    return new Rules(level, 2, level.isAtLeast(RuleLevel.V0_5), level.isAtLeast(RuleLevel.V0_8));
  }

  /** Returns the rules of a record. The room of a record without one is the default instance. */
  public static Rules of(Room room) {
    return of(room, 2, room.getRetention() > 0);
  }

  /**
   * Returns the rules of a record in a log that an early release may have begun.
   *
   * @param limitsVersion the version of the limits that the log has reached
   * @param hasHadRoom whether this record or an earlier one had a room
   */
  public static Rules of(Room room, int limitsVersion, boolean hasHadRoom) {
    return new Rules(RuleLevel.of(room), limitsVersion, hasHadRoom, room.getQuorumTime() > 0);
  }

  public boolean has(Rule rule) {
    return switch (rule.mark) {
      case NONE -> level.isAtLeast(rule.first);
      case SECOND_LIMITS -> limitsVersion >= 2;
      case FOURTH_LIMITS -> limitsVersion >= 4 || level.isAtLeast(RuleLevel.V0_20);
      case FIRST_ROOM -> hasHadRoom;
      case TIME_STAMP -> hasTimeStamp;
    };
  }
}
