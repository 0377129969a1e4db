package io.raftlessons.cluster.services.machine;

import com.google.common.collect.TreeMultiset;
import io.raftlessons.cluster.services.wire.Usage;

/**
 * Measures the call stacks in one partition for {@link JournalRoom}. A call stack consists of an
 * invocation that waits for no callee, and of all its waiting callers in any partition. The call
 * stacks of a fan-out share their callers, so the sizes of call stacks may be compared but not
 * added.
 */
final class CallStacks {
  /** The size in bytes up to which a call stack is small and never counts as the largest. */
  private final long smallBytes;

  /** The sizes of the call stacks that end in this partition and are not small. */
  private final TreeMultiset<Long> sizes = TreeMultiset.create();

  /** The size of the invocations that wait for a callee and not for room, in bytes. */
  private long waitingWeight;

  /** The number of awaited invocations that wait neither for a callee nor for room. */
  private int activeCallees;

  CallStacks(long smallBytes) {
    this.smallBytes = smallBytes;
  }

  void add(Invocation invocation) {
    count(invocation, 1);
  }

  void remove(Invocation invocation) {
    count(invocation, -1);
  }

  private void count(Invocation invocation, int change) {
    activeCallees += isActiveCallee(invocation) ? change : 0;
    if (invocation.waitsForCallee()) {
      waitingWeight += invocation.waitsForRoom() ? 0 : change * invocation.weight();
      return;
    }
    long size = invocation.stackWeight();
    if (size > smallBytes) {
      sizes.setCount(size, sizes.count(size) + change);
    }
  }

  private static boolean isActiveCallee(Invocation invocation) {
    return invocation.isAwaited() && !invocation.waitsForCallee() && !invocation.waitsForRoom();
  }

  /** Returns the size of the largest call stack; 0 if all are small. */
  long largest() {
    return sizes.isEmpty() ? 0 : sizes.elementSet().last();
  }

  long waitingWeight() {
    return waitingWeight;
  }

  int activeCallees() {
    return activeCallees;
  }

  /** Returns whether the largest call stack of all partitions ends in this invocation. */
  boolean endsLargest(Invocation invocation, Usage others) {
    // No partition counts a call stack while its latest call or result is in an outbox.
    return others.getOutboxes() == 0
        && !sizes.isEmpty()
        && !invocation.waitsForCallee()
        && invocation.stackWeight() >= Math.max(largest(), others.getLargestChain());
  }

  /** Returns the size of the waiting callers that cannot end unless a refused call gets room. */
  long stuckWeight(Invocation refused, Usage others) {
    long all = waitingWeight + others.getWaitingCallers();
    // An active callee may end and release any caller except those of the refused call.
    return activeCallees + others.getActiveCallees() == 0
        ? all
        : Math.min(all, refused.state().getCallersWeight());
  }
}
