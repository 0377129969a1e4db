package io.raftlessons.cluster.services.machine;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.raftlessons.cluster.services.machine.wire.EndedInvocation;
import io.raftlessons.cluster.services.machine.wire.InvocationState;
import io.raftlessons.cluster.services.machine.wire.InvocationState.Status;
import io.raftlessons.cluster.services.protocol.wire.AttachInvocationCommand;
import io.raftlessons.cluster.services.wire.Usage;
import io.raftlessons.replication.keyvalue.PersistentMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Stores all invocations, finds them by id or key, and counts their sizes. */
final class InvocationTable {
  /** About what an ended invocation needs in memory in addition to its output and its keys. */
  private static final long ENDED_OVERHEAD = 512;

  private static final Comparator<EndedInvocation> FIRST_TO_EXPIRE =
      Comparator.comparingLong(EndedInvocation::getExpires)
          .thenComparingLong(EndedInvocation::getOrder)
          .thenComparing(EndedInvocation::getId);

  private static final Comparator<Invocation> FIRST_TO_END =
      Comparator.comparingLong((Invocation past) -> past.state().getEnded())
          .thenComparing(Invocation::id);

  private static final Comparator<EndedInvocation> FIRST_TO_UNPIN =
      Comparator.comparingLong(EndedInvocation::getPinnedUntil).thenComparing(FIRST_TO_EXPIRE);

  private final JournalRoom journals;
  private final Allowance allowance;
  private final CallKeys callKeys;

  /** The most ids that {@link #evicted} may have. */
  private final long maxEvicted;

  private EvictedIds evicted;

  /** The limits for the current command. */
  private Limits.Share room;

  /** The number of accepted or ended invocations of each object and workflow. No value is 0. */
  private final Map<ObjectId, Integer> callsByObject = new LinkedHashMap<>();

  /** The latest invocation of each idempotency key and workflow, as long as its output exists. */
  private final Map<CallKey, String> keys = new LinkedHashMap<>();

  private PersistentMap<String, Invocation> running = PersistentMap.empty();

  /** The ids of the running invocations that wait for parts of their inputs. */
  private final Set<String> incomplete = new TreeSet<>();

  /** {@code SERVICE/HANDLER} for each call that waits at {@link SharedLimit#WORKFLOWS}. */
  private final Multiset<String> waitingHandlers = TreeMultiset.create();

  private PersistentMap<String, EndedInvocation> ended = PersistentMap.empty();

  /** The ended invocations whose outputs may be deleted to make room. */
  private final TreeSet<EndedInvocation> byExpiry = new TreeSet<>(FIRST_TO_EXPIRE);

  /** The other ended invocations: their clients have not had the time to fetch the outputs. */
  private final TreeSet<EndedInvocation> pinned = new TreeSet<>(FIRST_TO_UNPIN);

  /** The size of the pinned invocations in bytes. */
  private long pinnedWeight;

  /** The size of all ended invocations in bytes. */
  private long endedWeight;

  /** The last states of ended invocations. The oldest ones are deleted to make room. */
  private PersistentMap<String, Invocation> histories = PersistentMap.empty();

  private final TreeSet<Invocation> byEnd = new TreeSet<>(FIRST_TO_END);

  /** The size of all histories in bytes. */
  private long historyWeight;

  /** Log time in milliseconds. */
  private long time;

  InvocationTable(Limits limits, MachineState state, CallKeys callKeys) {
    time = state.time();
    evicted = state.evicted();
    maxEvicted = limits.maxEvictedIds(state.placement().partitions());
    this.callKeys = callKeys;
    journals = new JournalRoom(limits);
    allowance = new Allowance(limits);
    room = limits.share(1, Usage.getDefaultInstance());
  }

  @Nullable Invocation running(String id) {
    return running.get(id);
  }

  PersistentMap<String, Invocation> running() {
    return running;
  }

  /** Returns a running invocation; null if there is none, or if it is provisional. */
  @Nullable Invocation accepted(String id) {
    Invocation invocation = running.get(id);
    return invocation == null || invocation.state().getProvisional() ? null : invocation;
  }

  /** See {@link ServiceMachine#hasEnded}. */
  boolean hasEnded(String id) {
    return ended(id) != null
        || (accepted(id) == null && (evicted.contains(id) || callKeys.knows(id)));
  }

  EvictedIds evicted() {
    return evicted;
  }

  void rememberEvicted(EndedInvocation invocation) {
    evicted = evicted.with(invocation.getId(), invocation.getExpires(), maxEvicted);
  }

  void forgetEvicted(String id) {
    evicted = evicted.without(id);
  }

  /** Returns whether an object or a workflow has a call that runs, or whose output is stored. */
  boolean hasCall(ObjectId object) {
    return callsByObject.containsKey(object);
  }

  private void countCall(ObjectId object, int change) {
    if (!object.key().isEmpty() && callsByObject.merge(object, change, Integer::sum) == 0) {
      callsByObject.remove(object);
    }
  }

  private void countWaiting(Invocation call, int change) {
    if (!call.isPaused() && SharedLimit.WORKFLOWS.blocks(call)) {
      String handler = call.state().getService() + "/" + call.state().getHandler();
      waitingHandlers.setCount(handler, waitingHandlers.count(handler) + change);
    }
  }

  Set<String> waitingHandlers() {
    return waitingHandlers.elementSet();
  }

  Set<String> incomplete() {
    return incomplete;
  }

  @Nullable EndedInvocation ended(String id) {
    return ended.get(id);
  }

  /** Returns about how much heap all invocations need, in bytes. */
  long heapBytes() {
    return journals.weight() + endedWeight + historyWeight;
  }

  PersistentMap<String, EndedInvocation> ended() {
    return ended;
  }

  /** Returns the id of the invocation that has a key. Its output may have been deleted. */
  @Nullable String find(CallKey key) {
    return callKeys.isInUse() ? callKeys.find(key) : findStored(key);
  }

  /** Returns the id of the latest invocation with a key, if it runs or its output exists. */
  @Nullable String findStored(CallKey key) {
    String id = keys.get(key);
    EndedInvocation found = id == null ? null : ended.get(id);
    boolean expired = found != null && found.getKeyExpires() > 0 && found.getKeyExpires() <= time;
    return expired ? null : id;
  }

  @Nullable String find(AttachInvocationCommand attach) {
    CallKey key = CallKey.of(attach);
    return key == null ? attach.getInvocationId() : find(key);
  }

  JournalRoom journals() {
    return journals;
  }

  Allowance allowance() {
    return allowance;
  }

  CallKeys callKeys() {
    return callKeys;
  }

  long pinnedWeight() {
    return pinnedWeight;
  }

  long endedWeight() {
    return endedWeight;
  }

  long historyWeight() {
    return historyWeight;
  }

  /** Sets the limits for the current command. */
  void limit(Limits.Share share) {
    room = share;
  }

  /** Returns whether a client may begin a call whose output will be pinned. */
  boolean admitsSend() {
    return pinnedWeight < room.pinned() - room.pinned() / 4;
  }

  /**
   * Returns whether an output may be pinned. Its size does not count, or it could wait for ever.
   */
  boolean mayPin() {
    return pinnedWeight < room.pinned();
  }

  void put(Invocation changed) {
    Invocation old = running.get(changed.id());
    Invocation invocation = allowance.charge(old, changed);
    if (old != null) {
      journals.remove(old);
      countWaiting(old, -1);
    } else if (!invocation.state().getProvisional()) {
      countCall(invocation.object(), 1);
    }
    journals.add(invocation);
    countWaiting(invocation, 1);
    running = running.with(invocation.id(), invocation);
    if (invocation.state().getMissing() > 0) {
      incomplete.add(invocation.id());
    } else {
      incomplete.remove(invocation.id());
    }
    CallKey key = old == null ? CallKey.of(invocation.state()) : null;
    if (key != null) {
      keys.put(key, invocation.id());
    }
  }

  void remove(Invocation invocation) {
    Invocation stored = requireNonNull(running.get(invocation.id()));
    allowance.release(stored);
    countWaiting(stored, -1);
    running = running.without(invocation.id());
    incomplete.remove(invocation.id());
    journals.remove(invocation);
    if (!invocation.state().getProvisional()) {
      countCall(invocation.object(), -1);
    }
  }

  void put(EndedInvocation invocation) {
    ended = ended.with(invocation.getId(), invocation);
    countCall(ObjectId.of(invocation), 1);
    if (invocation.getPinnedUntil() > time) {
      pinned.add(invocation);
      pinnedWeight += weight(invocation);
    } else {
      byExpiry.add(invocation);
    }
    endedWeight += weight(invocation);
    CallKey key = CallKey.of(invocation);
    if (key != null) {
      // A snapshot may contain several calls whose key has expired. The latest one has the key.
      EndedInvocation other = ended.get(keys.getOrDefault(key, ""));
      if (other == null || other.getOrder() <= invocation.getOrder()) {
        keys.put(key, invocation.getId());
      }
    }
  }

  PersistentMap<String, Invocation> histories() {
    return histories;
  }

  /**
   * Returns the last state of an invocation, with the error of its output. The journal is empty if
   * it was deleted.
   */
  Invocation history(EndedInvocation invocation) {
    Invocation past = histories.get(invocation.getId());
    InvocationState state =
        past != null
            ? past.state()
            : InvocationState.newBuilder()
                .setId(invocation.getId())
                .setService(invocation.getService())
                .setHandler(invocation.getHandler())
                .setKey(invocation.getKey())
                .setStatus(Status.ENDED)
                .build();
    String error = Notifications.result(invocation.getOutput()).getFailure().getMessage();
    return new Invocation(
        state.toBuilder().setLastError(error).clearErrorKind().build(),
        past == null ? Journal.EMPTY : past.journal());
  }

  /**
   * Stores the last state of an invocation. All of them may need a quarter of the outputs' room.
   */
  void putHistory(Invocation past) {
    if (past.weight() > room.outputs() / 4) {
      return; // It would replace all others.
    }
    histories = histories.with(past.id(), past);
    byEnd.add(past);
    historyWeight += past.weight();
    shrinkHistories(room.outputs() / 4);
  }

  private void shrinkHistories(long maxWeight) {
    while (historyWeight > maxWeight) {
      removeHistory(byEnd.first().id());
    }
  }

  private void removeHistory(String id) {
    Invocation past = histories.get(id);
    if (past != null) {
      histories = histories.without(id);
      byEnd.remove(past);
      historyWeight -= past.weight();
    }
  }

  /** Removes and returns the ended invocations that have expired or for which there is no room. */
  List<EndedInvocation> expire(long newTime) {
    time = newTime;
    evicted = evicted.advance(time);
    while (!pinned.isEmpty() && pinned.first().getPinnedUntil() <= time) {
      byExpiry.add(pinned.first());
      unpin(pinned.first());
    }
    List<EndedInvocation> expired = new ArrayList<>();
    while (!byExpiry.isEmpty()
        && (byExpiry.first().getExpires() <= time || hasTooManyOutputs(room))) {
      EndedInvocation first = byExpiry.first();
      remove(first);
      expired.add(first);
    }
    shrinkHistories(room.histories());
    return expired;
  }

  /** Returns whether {@link #expire} at this log time may delete something to make room. */
  boolean hasOutputsToDelete(Limits.Share share, long now) {
    boolean unpins = !pinned.isEmpty() && pinned.first().getPinnedUntil() <= now;
    return hasTooManyOutputs(share)
        || historyWeight > share.histories()
        || (unpins && endedWeight > share.outputs());
  }

  private boolean hasTooManyOutputs(Limits.Share share) {
    return endedWeight > share.outputs() && byExpiry.size() > share.spared();
  }

  private void unpin(EndedInvocation invocation) {
    if (pinned.remove(invocation)) {
      pinnedWeight -= weight(invocation);
    }
  }

  void remove(EndedInvocation invocation) {
    unpin(invocation);
    byExpiry.remove(invocation);
    ended = ended.without(invocation.getId());
    countCall(ObjectId.of(invocation), -1);
    endedWeight -= weight(invocation);
    CallKey key = CallKey.of(invocation);
    if (key != null) {
      keys.remove(key, invocation.getId());
    }
    removeHistory(invocation.getId());
  }

  private static long weight(EndedInvocation invocation) {
    return ENDED_OVERHEAD
        + invocation.getKey().length()
        + invocation.getIdempotencyKey().length()
        + invocation.getOutput().size();
  }
}
