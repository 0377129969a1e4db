package io.raftlessons.cluster.services.machine;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Stores the locks of virtual objects and the invocations that wait for them, in the order in which
 * they came. Snapshots do not contain the locks, because they follow from the invocations.
 */
final class ObjectLocks {
  /** The holder of each lock that is taken. */
  private final Map<ObjectId, String> holders = new TreeMap<>();

  /** The waiting invocations by their order. No queue is empty. */
  private final Map<ObjectId, SortedMap<Long, String>> inboxes = new TreeMap<>();

  boolean take(ObjectId object, String invocation) {
    return holders.putIfAbsent(object, invocation) == null;
  }

  @Nullable String holder(ObjectId object) {
    return holders.get(object);
  }

  void enqueue(ObjectId object, long order, String invocation) {
    inboxes.computeIfAbsent(object, o -> new TreeMap<>()).put(order, invocation);
  }

  void dequeue(ObjectId object, long order) {
    SortedMap<Long, String> inbox = inboxes.get(object);
    if (inbox != null) {
      inbox.remove(order);
      if (inbox.isEmpty()) {
        inboxes.remove(object);
      }
    }
  }

  /** Passes the lock on to the first invocation in the inbox; returns null if there is none. */
  @Nullable String grantToNext(ObjectId object) {
    SortedMap<Long, String> inbox = inboxes.get(object);
    if (inbox == null) {
      holders.remove(object);
      return null;
    }
    long first = inbox.firstKey();
    String next = inbox.get(first);
    holders.put(object, next);
    dequeue(object, first);
    return next;
  }
}
