package io.raftlessons.cluster.services.machine;

import io.raftlessons.cluster.log.Rules.Rule;
import java.util.Locale;

/**
 * Checks the limits of one call and of one object. An error of this class becomes the output of a
 * call, so its text must be the same on all replicas, and changes only with a {@link Rule}.
 */
final class CallLimits {
  private static final int TOO_MANY = 429;

  private final Limits limits;
  private final Invocations invocations;

  CallLimits(Limits limits, Invocations invocations) {
    this.limits = limits;
    this.invocations = invocations;
  }

  /** Checks that the journal of a call may get a further command, or the result of a closure. */
  void checkEntry(Invocation call, boolean isResult) throws RefusedCommandException {
    int entries = call.journal().size();
    int max = limits.maxJournalEntries();
    // A closure that has run must be able to store its result, so results may fill the journal
    // up to twice the limit for commands.
    if (entries >= (isResult ? 2 : 1) * max) {
      String limit = namesSizeAndLimit() ? ", and the limit is " + max : "";
      throw RefusedCommandException.terminal(
          TOO_MANY,
          String.format(
              Locale.ROOT,
              "the journal is full: it has %d entries%s. Divide the work among several calls",
              entries,
              limit));
    }
  }

  /** Checks that a call may wait for this number of results. */
  void checkAwaited(int awaited) throws RefusedCommandException {
    if (awaited > limits.maxJournalEntries()) {
      throw RefusedCommandException.terminal(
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
      throw RefusedCommandException.terminal(
          TOO_MANY,
          String.format(
              Locale.ROOT,
              "the state of %s/%s would %s %d bytes; keep less in one object",
              call.object().service(),
              call.object().key(),
              excess,
              max));
    }
  }

  private boolean namesSizeAndLimit() {
    return invocations.rules().has(Rule.ERROR_NAMES_SIZE_AND_LIMIT);
  }
}
