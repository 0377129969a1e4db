package io.raftlessons.cluster.services.machine;

import io.raftlessons.cluster.log.Rules.Rule;
import io.raftlessons.cluster.services.CallLimit;
import io.raftlessons.cluster.services.ServiceEvent;
import io.raftlessons.cluster.services.machine.wire.InvocationState;
import io.raftlessons.cluster.services.wire.Invoke;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Checks the limits of one call and of one object, and reports the calls that come near a limit or
 * exceed it. An error of this class becomes the output of a call, so its text must be the same on
 * all replicas, and changes only with a {@link Rule}.
 */
final class LimitChecks {
  private static final int TOO_MANY = 429;

  private final Limits limits;
  private final Invocations invocations;
  private final Consumer<ServiceEvent> events;

  LimitChecks(Limits limits, Invocations invocations, Consumer<ServiceEvent> events) {
    this.limits = limits;
    this.invocations = invocations;
    this.events = events;
  }

  /** Checks that the journal of a call may get a further command, or the result of a closure. */
  void checkEntry(Invocation call, boolean isResult) throws RefusedCommandException {
    int entries = call.journal().size();
    int max = limits.maxJournalEntries();
    // A closure that has run must be able to store its result, so results may fill the journal
    // up to twice the limit for commands.
    if (entries >= (isResult ? 2 : 1) * max) {
      String limit = namesSizeAndLimit() ? ", and the limit is " + max : "";
      throw RefusedCommandException.over(
          CallLimit.JOURNAL_ENTRIES,
          TOO_MANY,
          String.format(
              Locale.ROOT,
              "the journal is full: it has %d entries%s. Divide the work among several calls",
              entries,
              limit));
    }
    if (isNear(entries + 1, max)) {
      String usage = (entries + 1) + " of " + max + " entries";
      events.accept(new ServiceEvent.NearLimit(call.id(), CallLimit.JOURNAL_ENTRIES, usage));
    }
  }

  /** Checks that a call may wait for this number of results. */
  void checkAwaited(int awaited) throws RefusedCommandException {
    if (awaited > limits.maxJournalEntries()) {
      throw RefusedCommandException.over(
          CallLimit.JOURNAL_ENTRIES,
          TOO_MANY,
          String.format(
              Locale.ROOT,
              "the service waits for %d results at once; at most %d are allowed",
              awaited,
              limits.maxJournalEntries()));
    }
  }

  /** Checks that a call may change the size of its object. An object may always shrink. */
  void checkState(Invocation call, long oldBytes, long newBytes) throws RefusedCommandException {
    int max = limits.maxObjectBytes();
    if (newBytes > oldBytes && newBytes > max) {
      String excess =
          namesSizeAndLimit() ? "have " + newBytes + " bytes, but the limit is" : "be larger than";
      throw RefusedCommandException.over(
          CallLimit.OBJECT_BYTES,
          TOO_MANY,
          String.format(
              Locale.ROOT,
              "the state of %s/%s would %s %d bytes; keep less in one object",
              call.object().service(),
              call.object().key(),
              excess,
              max));
    }
    if (isNear(newBytes, max) && !isNear(oldBytes, max)) {
      String usage = newBytes + " of " + max + " bytes";
      events.accept(new ServiceEvent.NearLimit(call.id(), CallLimit.OBJECT_BYTES, usage));
    }
  }

  private static boolean isNear(long used, long max) {
    return 5 * used > 4 * max;
  }

  /** Returns the refusal of an invalid call that a handler has made. */
  RefusedCommandException refusalOf(Invoke invalid, String error) {
    return CallAdmission.keyLength(invalid) > limits.maxKeyLength()
        ? RefusedCommandException.over(CallLimit.KEY_LENGTH, 400, error)
        : RefusedCommandException.terminal(400, error);
  }

  /** Reports that a limit is about to end a call. */
  void reportEnd(Invocation call, CallLimit limit, String error) {
    InvocationState state = call.state();
    events.accept(
        new ServiceEvent.OverLimit(
            call.id(), state.getService(), state.getHandler(), limit, error, invocations.time()));
  }

  private boolean namesSizeAndLimit() {
    return invocations.rules().has(Rule.ERROR_NAMES_SIZE_AND_LIMIT);
  }
}
