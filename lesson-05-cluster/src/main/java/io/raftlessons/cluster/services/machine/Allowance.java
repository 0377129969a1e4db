package io.raftlessons.cluster.services.machine;

import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import io.raftlessons.cluster.log.Rules;
import io.raftlessons.cluster.log.Rules.Rule;
import io.raftlessons.cluster.services.machine.wire.InvocationState;
import io.raftlessons.cluster.services.machine.wire.InvocationState.Status;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.Usage;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Admits the small entries that {@link JournalRoom} has refused, so that waiting calls can continue
 * and end. All partitions share one allowance of an eighth of the journals' limit.
 *
 * <p>An admitted entry opens the allowance until its effects are applied. Each invocation that
 * grows meanwhile is charged for its growth, and holds these bytes until it ends. A message for
 * another partition carries the charge to its receiver.
 *
 * <p>An invocation may sleep for ever, so no handler may get the whole allowance. As with the
 * dynamic thresholds of a switch's shared buffer, an entry must leave free a multiple of the bytes
 * that its handler already holds, and of the bytes that its call or key holds.
 */
final class Allowance {
  /** The size of the longest entry that may use the allowance, in bytes. */
  static final int SMALL_BYTES = 4 << 10;

  /** The bytes that must stay free for each byte that the same call or key already holds. */
  private static final int OWN_FACTOR = 8;

  /** The kinds of entries. Work that has come further may take more of the allowance. */
  enum Use {
    CALL(64),
    STEP(16),
    /** The result of a closure, which would run again after a refusal. */
    RESULT(4),
    /** The result of an awakeable or a promise, or another signal. */
    SIGNAL(1),
    /** The first cancellation of a call by a client. Each call has only one, so none can flood. */
    CANCEL(0);

    /** The bytes that must stay free for each 16 bytes that the handler holds. */
    private final int spared;

    Use(int spared) {
      this.spared = spared;
    }
  }

  /** The size of the allowance for all partitions together, in bytes. */
  private final long maxBytes;

  /** The bytes that the invocations of this partition hold, by {@link #account}; none is 0. */
  private final Map<String, Long> byHandler = new TreeMap<>();

  /** The same bytes by {@link #account} and key, for the invocations that have a key. */
  private final Map<String, Long> byKey = new TreeMap<>();

  /** The object or workflow of each running invocation that has a key. */
  private final Multiset<ObjectId> objects = LinkedHashMultiset.create();

  /** The usage of the other partitions, according to the current command. */
  private Usage others = Usage.getDefaultInstance();

  /** Whether the rules of the current command have an allowance. */
  private boolean exists;

  /** Whether the entry that is being applied uses the allowance. */
  private boolean isOpen;

  Allowance(Limits limits) {
    maxBytes = limits.maxJournalBytes() / 8;
  }

  /** Sets the limits for the current command. */
  void limit(Usage newOthers, Rules rules) {
    others = newOthers;
    exists = rules.has(Rule.ALLOWANCE);
    isOpen = false;
  }

  /**
   * Opens the allowance for an entry of a running invocation, and returns false if it does not fit.
   *
   * @param size the size of the entry's content in bytes
   * @param bytes the size of all copies of the content
   */
  boolean opensFor(Use use, Invocation invocation, long size, long bytes) {
    InvocationState state = invocation.state();
    long own = use == Use.CANCEL ? 0 : state.getAllowanceBytes();
    return opens(use, account(state), own, size, bytes);
  }

  /**
   * Opens the allowance for a new invocation, and returns false if it does not fit.
   *
   * @param size the size of the input with its headers, in bytes
   * @param now the quorum time in milliseconds
   */
  boolean opensFor(Invoke call, long size, long now) {
    String account = account(call.getService(), call.getHandler(), call.getNotBefore() > now);
    long own = byKey.getOrDefault(account + "/" + call.getKey(), 0L);
    long bytes =
        size + Invocation.OVERHEAD + call.getKey().length() + call.getIdempotencyKey().length();
    return opens(Use.CALL, account, own, size, bytes);
  }

  private boolean opens(Use use, String account, long own, long size, long bytes) {
    if (!exists || size > SMALL_BYTES) {
      return false;
    }
    long free =
        maxBytes - sum(byHandler) - sum(others.getAllowanceMap()) - others.getAllowanceInOutboxes();
    long held = byHandler.getOrDefault(account, 0L) + others.getAllowanceOrDefault(account, 0);
    long spared = held * use.spared / 16 + OWN_FACTOR * own;
    boolean fits = Journal.ENTRY_OVERHEAD + bytes + spared <= free;
    isOpen |= fits;
    return fits;
  }

  private static long sum(Map<String, Long> bytes) {
    return bytes.values().stream().mapToLong(Long::longValue).sum();
  }

  boolean isOpen() {
    return isOpen;
  }

  void setOpen(boolean open) {
    isOpen = open;
  }

  /** Returns whether an object or a workflow has an unfinished call in this partition. */
  boolean hasCall(ObjectId object) {
    return objects.contains(object);
  }

  /** Returns the bytes that the invocations of this partition hold, by handler. */
  Map<String, Long> byHandler() {
    return byHandler;
  }

  /**
   * Counts the new state of a running invocation, and returns that state with its charge.
   *
   * @param old the stored state; null if the invocation is new or comes from a snapshot
   */
  Invocation charge(@Nullable Invocation old, Invocation changed) {
    long growth = isOpen ? Math.max(0, changed.weight() - (old == null ? 0 : old.weight())) : 0;
    long held = (old == null ? changed : old).state().getAllowanceBytes() + growth;
    Invocation charged =
        held == changed.state().getAllowanceBytes()
            ? changed
            : changed.with(state -> state.setAllowanceBytes(held));
    if (old != null) {
      count(old.state(), -1);
    } else if (!changed.state().getKey().isEmpty()) {
      objects.add(changed.object());
    }
    count(charged.state(), 1);
    return charged;
  }

  /** Frees the bytes of an invocation that has ended. */
  void release(Invocation stored) {
    count(stored.state(), -1);
    objects.remove(stored.object());
  }

  private void count(InvocationState state, int sign) {
    long bytes = sign * state.getAllowanceBytes();
    if (bytes == 0) {
      return;
    }
    add(byHandler, account(state), bytes);
    if (!state.getKey().isEmpty()) {
      add(byKey, account(state) + "/" + state.getKey(), bytes);
    }
  }

  private static void add(Map<String, Long> accounts, String account, long bytes) {
    if (accounts.merge(account, bytes, Long::sum) == 0) {
      accounts.remove(account);
    }
  }

  private static String account(InvocationState state) {
    return account(state.getService(), state.getHandler(), state.getStatus() == Status.SCHEDULED);
  }

  /** Names a handler. Its delayed calls count apart, or they would keep immediate calls out. */
  private static String account(String service, String handler, boolean isDelayed) {
    return service + "/" + handler + (isDelayed ? " later" : "");
  }
}
