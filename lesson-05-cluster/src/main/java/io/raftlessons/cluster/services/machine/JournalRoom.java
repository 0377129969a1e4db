package io.raftlessons.cluster.services.machine;

import com.google.common.collect.TreeMultiset;
import io.raftlessons.cluster.log.Rules;
import io.raftlessons.cluster.log.Rules.Rule;
import io.raftlessons.cluster.services.CallLimit;
import io.raftlessons.cluster.services.machine.wire.InvocationState.Status;
import io.raftlessons.cluster.services.wire.Usage;
import java.util.Comparator;
import java.util.Locale;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides who may add to the journals of one partition, so that accepted calls can end. Clients are
 * refused first, then the calls that handlers make, then the other steps of handlers. Beyond these
 * limits, the journals have a reserve and an allowance.
 *
 * <p><b>The reserve</b> lets invocations end one after the other. A refused invocation gets a
 * ticket, and the lowest ticket of each partition may use the reserve, together with the calls for
 * which it waits. Long entries count against one reserve for all partitions. Its second half is for
 * the largest invocation, a callee that has inherited the reserve and holds a lock, and the
 * innermost call of the largest of the {@link CallStacks}. If all invocations wait for each other,
 * the {@link DeadlockDetector} chooses one, which gets the rest of the reserve or fails.
 *
 * <p><b>The {@link Allowance}</b> lets waiting invocations continue, even if they hold the whole
 * reserve. It admits a small signal, a small call of a shared handler whose object has an
 * unfinished call, and a small step of any accepted call. Callers of this class ask the allowance
 * after a refusal.
 */
final class JournalRoom {
  /** An entry above this size is long. Invocations that differ by less count as equally large. */
  private static final int SHORT_ENTRY_BYTES = 4 << 10;

  /** The limit for all partitions together, in bytes. */
  private final long maxBytes;

  /** The limits for the current command. */
  private Limits.Share share;

  /** The bytes that the current command may use beyond {@link #share}. */
  private long reserve;

  /** The usage of the other partitions, according to the current command. */
  private Usage others = Usage.getDefaultInstance();

  /** Whether the rules for long entries apply to the current command. */
  private boolean limitsLongEntries;

  /** The invocation whose steps the current command contains; null for other commands. */
  private @Nullable Invocation current;

  /** Whether {@link #current} may use the reserve as the largest invocation of all partitions. */
  private boolean isLargest;

  /** Whether {@link #current} is the innermost call of the largest call stack of all partitions. */
  private boolean endsLargestStack;

  /** Whether {@link #current} must continue or fail, because all other invocations wait. */
  private boolean breaksDeadlock;

  private final CallStacks stacks;
  private final DeadlockDetector deadlocks;

  /** The sizes of the running invocations that exceed {@link #SHORT_ENTRY_BYTES}. */
  private final TreeMultiset<Long> sizes = TreeMultiset.create();

  /** The size of the invocations that wait for room, in bytes. */
  private long blockedWeight;

  /** The size of all running invocations in bytes. */
  private long weight;

  /** The number of invocations that can continue without a result or an operator. */
  private int runnable;

  /** The running invocations that have a ticket. Those that have had their turn come last. */
  private final TreeSet<Invocation> queue =
      new TreeSet<>(
          Comparator.comparing(Invocation::hasTriedReserve)
              .thenComparingLong(waiting -> waiting.state().getTicket())
              .thenComparing(Invocation::id));

  JournalRoom(Limits limits) {
    maxBytes = limits.maxJournalBytes();
    stacks = new CallStacks(Math.min(SHORT_ENTRY_BYTES, maxBytes / 64));
    deadlocks = new DeadlockDetector(maxBytes / 32);
    share = limits.share(1, Usage.getDefaultInstance());
  }

  /** Counts a running invocation, or its new state. */
  void add(Invocation invocation) {
    long size = invocation.weight();
    weight += size;
    stacks.add(invocation);
    deadlocks.add(invocation);
    blockedWeight += invocation.waitsForRoom() ? size : 0;
    if (size > SHORT_ENTRY_BYTES) {
      sizes.add(size);
    }
    if (current != null && current.id().equals(invocation.id())) {
      current = invocation;
    }
    runnable += isRunnable(invocation) ? 1 : 0;
    if (invocation.state().getTicket() > 0) {
      queue.add(invocation);
    }
  }

  void remove(Invocation invocation) {
    long size = invocation.weight();
    weight -= size;
    stacks.remove(invocation);
    deadlocks.remove(invocation);
    blockedWeight -= invocation.waitsForRoom() ? size : 0;
    sizes.remove(size);
    runnable -= isRunnable(invocation) ? 1 : 0;
    queue.remove(invocation);
  }

  private static boolean isRunnable(Invocation invocation) {
    return invocation.status() == Status.READY && !invocation.isPaused();
  }

  CallStacks stacks() {
    return stacks;
  }

  DeadlockDetector deadlocks() {
    return deadlocks;
  }

  long blockedWeight() {
    return blockedWeight;
  }

  /** Returns the size of the largest running invocation; 0 if all are small. */
  long largest() {
    return sizes.isEmpty() ? 0 : sizes.elementSet().last();
  }

  boolean isLargestHere(Invocation invocation) {
    return !sizes.isEmpty() && invocation.weight() + SHORT_ENTRY_BYTES >= largest();
  }

  long weight() {
    return weight;
  }

  /**
   * Returns whether few invocations can run, and the journals use at most half of the room that the
   * clients of each partition always have.
   */
  boolean isLightlyLoaded(int maxRunnable, int partitions) {
    return runnable < maxRunnable && weight <= maxBytes / 3 / partitions / 2;
  }

  /** Returns the invocation whose turn it is; null if none has a ticket. */
  @Nullable Invocation firstInQueue() {
    return queue.isEmpty() ? null : queue.first();
  }

  /** Returns the invocation whose next attempt can end a stall; null if there is none here. */
  @Nullable Invocation nextInStall() {
    Invocation first = firstInQueue();
    if (first == null || !deadlocks.isStalled(others)) {
      return null;
    }
    return first.waitsForRoom() && !first.hasTriedReserve() ? first : deadlocks.chosen(others);
  }

  /** Sets the limits for the current command. */
  void limit(Limits.Share newShare, Usage newOthers, Rules rules) {
    others = newOthers;
    limitsLongEntries = rules.has(Rule.SHARED_RESERVE);
    current = null;
    isLargest = false;
    endsLargestStack = false;
    breaksDeadlock = false;
    share = newShare;
    reserve = 0;
  }

  /** Says that the current command contains the steps of this invocation. */
  void stepsOf(Invocation invocation) {
    current = invocation;
    // Decided before the steps, because the parts of a message leave the state with its last one.
    isLargest =
        limitsLongEntries
            && invocation.weight() + SHORT_ENTRY_BYTES
                >= Math.max(largest(), others.getLargestJournal());
    endsLargestStack = limitsLongEntries && stacks.endsLargest(invocation, others);
    Invocation chosen = deadlocks.chosen(others);
    breaksDeadlock = chosen != null && chosen.id().equals(invocation.id());
    boolean isFirst = !queue.isEmpty() && queue.first().id().equals(invocation.id());
    reserve = isFirst || breaksDeadlock || invocation.state().getUsesReserve() ? maxBytes / 2 : 0;
  }

  /** Returns whether the current command may use the reserve. */
  boolean isReserveOpen() {
    return reserve > 0;
  }

  /** Returns whether the calls that the current invocation awaits may use the reserve. */
  boolean lendsReserve() {
    return isReserveOpen() || (total() > maxBytes && admitsAsLargest(0));
  }

  /** Returns whether a client may begin an invocation with an input of this size. */
  boolean admitsClient(int bytes) {
    return weight + bytes <= share.clients();
  }

  /** Returns whether a client may send a signal of this size. */
  boolean admitsClientSignal(int bytes) {
    // If all calls wait, none of them needs the reserve.
    return weight + bytes <= share.messages() + maxBytes / 8
        || (runnable == 0 && total() + bytes <= ceiling());
  }

  /**
   * Returns whether a handler may send a call or a signal of this size.
   *
   * @param isHere whether the receiver is in this partition
   * @param isAwaited whether the handler waits for a result. Other messages get half of the
   *     reserve, because their room stays in use when the handler has ended
   */
  boolean admitsMessage(int bytes, boolean isHere, boolean isAwaited) {
    // Call stacks that grew within each partition's own part would leave no room for the largest
    // one.
    boolean extendsStack =
        isAwaited && isReserveOpen() && current != null && current.state().getCallersWeight() > 0;
    long limit = isHere && !extendsStack ? share.journals() : share.messages();
    // A fan-out must leave room for the steps of the callees that it has already started.
    long spare = isAwaited && current != null && current.waitsForCallee() ? maxBytes / 8 : 0;
    return weight + bytes <= limit + (isAwaited ? reserve : reserve / 2)
        || ((isAwaited || bytes <= SHORT_ENTRY_BYTES) && admitsAsLargest(bytes + spare))
        || (isAwaited && admitsAsLargestStack(bytes))
        || admitsInDeadlock(bytes);
  }

  /** Returns whether running invocations may add entries of this size to their journals. */
  boolean mayGrowBy(long bytes) {
    if (admitsAsLargestStack(bytes) || admitsInDeadlock(bytes)) {
      return true;
    }
    if (limitsLongEntries && bytes > SHORT_ENTRY_BYTES) {
      // The largest call stack may be waiting for the lock, so the lock's holder must be able to
      // end.
      boolean hasWholeReserve =
          isLargest || (current != null && current.state().getUsesReserve() && current.holdsLock());
      return total() + bytes
          <= (hasWholeReserve ? ceiling() : maxBytes + maxBytes / 4 + reserve / 2);
    }
    return weight + bytes <= share.journals() + share.journals() / 4 + reserve
        || admitsAsLargest(bytes);
  }

  /**
   * Returns the refusal of entries that do not fit. The refusal ends a large invocation, or the
   * innermost call of the largest call stack, if the room that it needs can never become free. That
   * is the case if the holders of the room, or their callees, wait for room themselves.
   */
  RefusedCommandException refusal(long bytes) {
    if (current == null) {
      return RefusedCommandException.lacksRoomIn(this);
    }
    if (isStillInDeadlock()) {
      return neverFits(current.weight() + bytes, deadlockedBytes() - current.weight());
    }
    boolean isLargeCall = isLargest && current.weight() > maxBytes / 4;
    boolean isLarge = current.stackWeight() > maxBytes / 4;
    boolean isNested = current.state().getCallersWeight() > 0;
    // Short entries may still fit into the reserve of their own partition, when their turn comes.
    boolean mayFailStack =
        endsLargestStack()
            && (bytes > SHORT_ENTRY_BYTES ? isLarge || isNested : isLarge && isReserveOpen());
    long needed = current.weight() + bytes;
    long held =
        others.getBlockedJournals()
            + blockedWeight
            - (current.waitsForRoom() ? current.weight() : 0)
            + (mayFailStack ? stacks.stuckWeight(current, others) : 0);
    if ((isLargeCall || mayFailStack) && needed + held > ceiling()) {
      return neverFits(needed, held);
    }
    return RefusedCommandException.lacksRoomIn(this);
  }

  private RefusedCommandException neverFits(long needed, long held) {
    return RefusedCommandException.over(
        CallLimit.JOURNAL_BYTES,
        413,
        String.format(
            Locale.ROOT,
            "the journal of this call needs %d bytes, but the limit for all journals is %d bytes, of which calls that wait for room and their callers hold %d. Store less in one call, nest fewer calls, or raise 'heap' on all nodes",
            needed,
            ceiling(),
            held));
  }

  private boolean admitsInDeadlock(long bytes) {
    return isStillInDeadlock() && deadlockedBytes() + bytes <= ceiling();
  }

  private boolean isStillInDeadlock() {
    // An earlier step of the same command may have let other invocations continue.
    return breaksDeadlock && current != null && current.waitsForRoom();
  }

  private long deadlockedBytes() {
    return total() - deadlocks.independentBytes(others);
  }

  /** Returns whether a step fits that needs no ticket because it extends the largest call stack. */
  private boolean admitsAsLargestStack(long bytes) {
    return endsLargestStack() && total() + bytes <= ceiling();
  }

  private boolean endsLargestStack() {
    // After a call in the same command, the call stack ends in the callee.
    return endsLargestStack && current != null && !current.waitsForCallee();
  }

  /** Returns whether a step fits that needs no ticket because its invocation is the largest. */
  private boolean admitsAsLargest(long bytes) {
    // Thousands of small invocations can be equally large, and would use up the reserve together.
    return isLargest && largest() > maxBytes / 64 && total() + bytes <= ceiling();
  }

  /** Returns the size of the journals and outboxes of all partitions. */
  private long total() {
    return weight + others.getJournals() + others.getOutboxes();
  }

  /** Returns the size of the journals of all partitions at which the reserve is used up. */
  private long ceiling() {
    return maxBytes + maxBytes / 4 + maxBytes / 2;
  }

  /** Returns the message for a caller or a service that must wait until there is room. */
  String full() {
    return String.format(
        Locale.ROOT,
        "the journals of all running calls have reached the limit of %d bytes; wait until calls end, or kill some",
        maxBytes);
  }

  WithoutAllowance withoutAllowance() {
    return new WithoutAllowance();
  }

  /** Admits the signals of records that lack {@link Rule#ALLOWANCE}. */
  final class WithoutAllowance {
    /** The size in bytes up to which a signal or the result of a closure counts as small. */
    static final int SMALL_RESULT_BYTES = 512;

    /** Returns whether a client may send a signal of this size. */
    boolean admitsSignal(int bytes, Rules rules) {
      if (!rules.has(Rule.ADMITS_BY_ROOM)) {
        return mayGrowBy(bytes);
      }
      // If all calls wait, only a signal can let one of them end.
      boolean isUrgent = bytes <= SMALL_RESULT_BYTES || runnable == 0;
      return weight + bytes <= (isUrgent ? 2 * maxBytes : share.messages() + maxBytes / 8);
    }

    /** Returns whether a handler may send a signal of this size to another partition. */
    boolean admitsSignalOfHandler(int bytes, Rules rules) {
      // The calls that fill the journals may all wait for such signals, and then none would end.
      boolean isUrgent =
          rules.has(Rule.SMALL_SIGNAL_OF_HANDLER_PASSES) && bytes <= SMALL_RESULT_BYTES;
      return isUrgent
          ? weight + bytes <= share.messages() + maxBytes
          : admitsMessage(bytes, false, false);
    }
  }
}
