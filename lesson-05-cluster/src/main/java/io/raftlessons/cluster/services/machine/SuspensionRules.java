package io.raftlessons.cluster.services.machine;

import io.raftlessons.replication.keyvalue.PersistentMap;
import java.util.List;

/**
 * Says when an invocation continues whose service waits for results. A result is a notification in
 * the journal of the invocation, with an id such as {@code completion 3}.
 */
public interface SuspensionRules {
  /**
   * Returns whether a result that arrives for a command goes into the journal.
   *
   * <p>A handler that is replayed must never see another result than it saw the first time.
   *
   * <p>An implementation can use {@code arrived.get(id)}, which returns null for an unknown id.
   *
   * @param arrived for each notification in the journal, the index of its latest entry
   * @param id the id of the notification with the result
   */
  boolean accepts(PersistentMap<String, Integer> arrived, String id);

  /**
   * Decides whether a suspension is over at the moment at which it is applied. Notifications stay
   * in the journal, also those that the service has already handled.
   *
   * <p>An invocation must never sleep on while a result that it waits for is there, and never be
   * woken again and again by the same notification.
   *
   * <p>An implementation can use {@code arrived.get(id)}, which returns null for an unknown id.
   *
   * @param arrived for each notification in the journal, the index of its latest entry
   * @param awaited the ids of the notifications that the service waits for
   * @param knownEntries how many entries of the journal the service has received. The entry with
   *     this index is the first one that the service does not know
   */
  boolean isOver(PersistentMap<String, Integer> arrived, List<String> awaited, int knownEntries);

  /**
   * Returns whether a notification wakes a suspended invocation.
   *
   * <p>An invocation must never miss a notification with which it can continue, or run for one that
   * is of no use to it yet.
   *
   * <p>An implementation needs only the parameters.
   *
   * @param awaited the ids of the notifications that the service waits for
   * @param id the id of the notification that has just arrived
   */
  boolean wakes(List<String> awaited, String id);

  /** Creates the rules: {@code ReferenceSuspensionRules::new} or a student's constructor. */
  interface Factory {
    SuspensionRules create();
  }
}
