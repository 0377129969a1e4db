package io.raftlessons.cluster.services.sim;

import io.raftlessons.cluster.forward.SendWindows;
import io.raftlessons.cluster.services.invoker.AttemptOptions;
import io.raftlessons.cluster.services.machine.Limits;
import io.raftlessons.sim.SimRandom;

/**
 * The limits of all nodes in one run. Simulated calls are small and few, so only tiny limits lead
 * them into the code for long messages and for full nodes.
 */
record RunLimits(AttemptOptions attempts, SendWindows.Sizes windows, Limits services) {
  static final RunLimits DEFAULTS =
      new RunLimits(AttemptOptions.DEFAULTS, SendWindows.Sizes.DEFAULT, Limits.defaults());

  /** Lengthens a header or a key, so that a few calls fill the room. Many calls would be slow. */
  static final String PADDING = "x".repeat(3_000);

  /** Draws limits with enough memory, under which calls wait for slots or file descriptors. */
  static RunLimits crowded(SimRandom random, int partitions) {
    AttemptOptions attempts =
        random.chance(0.5)
            ? AttemptOptions.DEFAULTS.withMaxAttempts(2 * partitions)
            : AttemptOptions.DEFAULTS.withMaxStreams(3);
    return new RunLimits(attempts, DEFAULTS.windows(), DEFAULTS.services());
  }

  /** Draws limits under which outputs are evicted at once, and calls expire within seconds. */
  static RunLimits expiring(SimRandom random) {
    Limits usual = DEFAULTS.services();
    Limits services =
        new Limits(
            usual.maxMessageBytes(),
            usual.maxKeyLength(),
            usual.maxObjectBytes(),
            // One document fits beside all unfinished workflows, or these could wait for ever.
            random.chance(0.5) ? random.between(4_400, 5_000) : usual.maxStateBytes(),
            usual.maxJournalEntries(),
            usual.maxJournalBytes(),
            random.chance(0.7) ? random.between(1_000, 5_000) : usual.maxOutputBytes(),
            usual.maxDeployments(),
            random.between(1_000, 2_000),
            usual.keyedRetentionMillis());
    return new RunLimits(DEFAULTS.attempts(), DEFAULTS.windows(), services);
  }

  /** Draws tiny limits. Each run leaves some limits wide, or the tightest would hide the others. */
  static RunLimits tiny(
      SimRandom random,
      int partitions,
      boolean hasOldRules,
      boolean hasSmallJournals,
      Limits.Earlier earlier) {
    AttemptOptions attempts = AttemptOptions.DEFAULTS.withPartBytes((int) random.between(8, 48));
    if (random.chance(0.3)) {
      attempts = attempts.withMaxAttempts(2 * partitions);
    }
    if (random.chance(0.5)) {
      attempts = attempts.withMemoryBytes(random.between(64, 512));
    }
    // A window of 256 bytes holds about two parts of an input.
    SendWindows.Sizes windows =
        random.chance(0.6)
            ? new SendWindows.Sizes(256, 256, random.between(128, 4_096))
            : SendWindows.Sizes.DEFAULT;
    return new RunLimits(
        attempts, windows, tinyServices(random, hasOldRules, hasSmallJournals, earlier));
  }

  private static Limits tinyServices(
      SimRandom random, boolean hasOldRules, boolean hasSmallJournals, Limits.Earlier earlier) {
    Limits usual = DEFAULTS.services();
    // From 5,200 bytes on, the allowance holds a call without an input.
    long journals =
        random.chance(0.6) ? random.between(5_200, 7_000) : random.between(7_000, 18_000);
    return new Limits(
        usual.maxMessageBytes(),
        2 * PADDING.length(),
        random.chance(0.3) ? (int) random.between(80, 120) : usual.maxObjectBytes(),
        // All objects and one workflow fit. A workflow that fails in full journals keeps its state.
        hasSmallJournals ? usual.maxStateBytes() : 2L * PADDING.length(),
        usual.maxJournalEntries(),
        hasSmallJournals ? journals : usual.maxJournalBytes(),
        random.chance(0.4) ? random.between(500, 3_000) : usual.maxOutputBytes(),
        usual.maxDeployments(),
        usual.outputRetentionMillis(),
        usual.keyedRetentionMillis(),
        // The rules of version 0.7 apply this timeout to the whole input, which faults can delay.
        hasOldRules ? usual.inputTimeoutMillis() : random.between(100, 500),
        random.chance(0.3) ? random.between(1, 4) : usual.maxKeys(),
        earlier);
  }

  /** Draws limits for the rules of version 0.16 that many simulated calls and objects exceed. */
  static Limits.Earlier tinyEarlier(SimRandom random) {
    // A workflow needs five entries until it has cleared its state, for which others may wait.
    return new Limits.Earlier((int) random.between(75, 100), (int) random.between(5, 7));
  }

  boolean hasTinyEarlierLimits() {
    return !services.earlier().equals(Limits.Earlier.RELEASED);
  }

  boolean isTiny() {
    return attempts.partBytes() < DEFAULTS.attempts().partBytes();
  }

  /** Returns whether calls compete for slots or file descriptors, but for nothing else. */
  boolean isCrowded() {
    return !isTiny() && !attempts.equals(DEFAULTS.attempts());
  }

  /** Returns whether calls compete for the memory of attempts, but not for slots or journals. */
  boolean lacksOnlyMemory() {
    return attempts.memoryBytes() < DEFAULTS.attempts().memoryBytes()
        && attempts.maxAttempts() == DEFAULTS.attempts().maxAttempts()
        && !hasSmallJournals();
  }

  boolean hasSmallJournals() {
    return services.maxJournalBytes() < DEFAULTS.services().maxJournalBytes();
  }

  boolean evictsOutputs() {
    return services.maxOutputBytes() < DEFAULTS.services().maxOutputBytes();
  }

  boolean expiresSoon() {
    return services.outputRetentionMillis() < DEFAULTS.services().outputRetentionMillis();
  }

  boolean discardsInputsSoon() {
    return services.inputTimeoutMillis() < DEFAULTS.services().inputTimeoutMillis();
  }

  /** Returns whether an error ends a call and names a limit that is tiny in this run. */
  boolean isNamedBy(String error) {
    return (hasSmallJournals() && error.contains("the limit for all journals is"))
        || isEarlierLimitNamedBy(error)
        || (isTiny()
            && error.contains(services.maxObjectBytes() + " bytes; keep less in one object"));
  }

  /** Returns whether an error ends a call at a tiny limit that the latest rules raise. */
  boolean isEarlierLimitNamedBy(String error) {
    int objectBytes = services.earlier().maxObjectBytes();
    boolean namesObject =
        objectBytes < services.maxObjectBytes()
            && error.contains(" " + objectBytes + " bytes; keep less in one object");
    return hasTinyEarlierLimits() && (namesObject || error.contains("the journal is full"));
  }
}
