package io.raftlessons.cluster.services.machine;

import io.raftlessons.cluster.services.machine.wire.InvocationState.Status;
import io.raftlessons.cluster.services.wire.Usage;
import io.raftlessons.cluster.services.wire.Waiting;
import java.util.Comparator;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the invocations in full journals wait for each other, for {@link JournalRoom}.
 *
 * <p>An invocation waits for room, waits for the result or the lock of another invocation, or is
 * independent. A wait for a timer, an awakeable or an operator is independent, because it can end
 * without room. The journals are stalled if no independent invocation can free much room. A stall
 * is a deadlock once every refused invocation has had its turn with the reserve.
 */
final class DeadlockDetector {
  /** The size in bytes up to which independent invocations, such as periodic jobs, are ignored. */
  private final long negligibleBytes;

  /** The invocations that have found the reserve too small, by {@link #rank}. */
  private final TreeSet<Invocation> refused =
      new TreeSet<>(Comparator.comparingLong(DeadlockDetector::rank).thenComparing(Invocation::id));

  /** The number of invocations that wait for their turn with the reserve. */
  private int untried;

  /** The number of invocations that wait for a lock. */
  private int inboxed;

  /** The number of invocations that have attached to another invocation and wait for its output. */
  private int attached;

  /** The number of independent invocations. */
  private int independent;

  /** The size of the independent invocations in bytes. */
  private long independentBytes;

  /** The number of independent invocations that hold a lock. */
  private int lockHolders;

  /** The number of independent invocations that have a waiting caller or a ticket. */
  private int awaited;

  DeadlockDetector(long negligibleBytes) {
    this.negligibleBytes = negligibleBytes;
  }

  /**
   * Returns the size of the call stack that ends in an invocation; 0 if the invocation has callees.
   */
  private static long rank(Invocation invocation) {
    // A fan-out would spend the room that its callees need in order to end.
    return invocation.waitsForCallee() ? 0 : invocation.stackWeight();
  }

  void add(Invocation invocation) {
    if (invocation.hasTriedReserve()) {
      refused.add(invocation);
    } else {
      count(invocation, 1);
    }
  }

  void remove(Invocation invocation) {
    if (invocation.hasTriedReserve()) {
      refused.remove(invocation);
    } else {
      count(invocation, -1);
    }
  }

  private void count(Invocation invocation, int change) {
    if (invocation.waitsForRoom()) {
      untried += change;
    } else if (invocation.status() == Status.INBOXED) {
      inboxed += change;
    } else if (invocation.journal().openAttaches() > 0) {
      attached += change;
    } else if (!invocation.waitsForCallee()) {
      independent += change;
      independentBytes += change * invocation.weight();
      lockHolders += invocation.holdsLock() ? change : 0;
      awaited += invocation.isAwaited() || invocation.state().getTicket() > 0 ? change : 0;
    }
  }

  /** Returns whether an invocation is one of those that {@link #waiting} counts as awaited. */
  boolean isAwaitedAndIndependent(Invocation invocation) {
    boolean isIndependent =
        !invocation.waitsForRoom()
            && invocation.status() != Status.INBOXED
            && invocation.journal().openAttaches() == 0
            && !invocation.waitsForCallee();
    return isIndependent
        && (attached > 0
            || invocation.isAwaited()
            || invocation.state().getTicket() > 0
            || (inboxed > 0 && invocation.holdsLock()));
  }

  /** Returns what the invocations of this partition wait for. */
  Waiting waiting() {
    return Waiting.newBuilder()
        .setIndependentBytes(independentBytes)
        // An attach within a partition leaves no mark on its target, so any invocation may be one.
        .setAwaited(attached > 0 ? independent : awaited + (inboxed > 0 ? lockHolders : 0))
        .setUntried(untried)
        .setLargestRefusedChain(refused.isEmpty() ? 0 : rank(refused.last()))
        .build();
  }

  /** Returns what the invocations of two partitions wait for. */
  static Waiting sum(Waiting a, Waiting b) {
    return Waiting.newBuilder()
        .setIndependentBytes(a.getIndependentBytes() + b.getIndependentBytes())
        .setAwaited(a.getAwaited() + b.getAwaited())
        .setUntried(a.getUntried() + b.getUntried())
        .setLargestRefusedChain(Math.max(a.getLargestRefusedChain(), b.getLargestRefusedChain()))
        .build();
  }

  /** Returns the size of the independent invocations of all partitions, in bytes. */
  long independentBytes(Usage others) {
    return independentBytes + others.getWaiting().getIndependentBytes();
  }

  boolean isStalled(Usage others) {
    return others.hasWaiting()
        && others.getOutboxes() == 0
        && independentBytes(others) <= negligibleBytes
        && waiting().getAwaited() + others.getWaiting().getAwaited() == 0;
  }

  /**
   * Returns the invocation that must continue or fail to break a deadlock: the one with the largest
   * call stack. Returns null if there is no deadlock, or if another partition has that invocation.
   */
  @Nullable Invocation chosen(Usage others) {
    boolean isHere =
        !refused.isEmpty() && rank(refused.last()) >= others.getWaiting().getLargestRefusedChain();
    return isHere && untried + others.getWaiting().getUntried() == 0 && isStalled(others)
        ? refused.last()
        : null;
  }
}
