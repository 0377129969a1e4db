package io.raftlessons.cluster.services.machine;

import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.replication.keyvalue.PersistentMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The journal of one invocation. It contains the commands of the service and the notifications for
 * the service, in the order of the log. Immutable.
 *
 * @param entries by index, from 0
 * @param notifications for each {@link NotificationId}, the index of the latest entry
 * @param weight the size of the entries in bytes, with {@link #ENTRY_OVERHEAD} for each
 * @param commands the number of entries that are commands
 * @param openCalls the number of calls whose results have not arrived
 * @param openAttaches the number of attach commands whose results have not arrived
 */
public record Journal(
    PersistentMap<Integer, Frame> entries,
    PersistentMap<String, Integer> notifications,
    long weight,
    int commands,
    int openCalls,
    int openAttaches) {
  static final Journal EMPTY =
      new Journal(PersistentMap.empty(), PersistentMap.empty(), 0, 0, 0, 0);

  /** About what an entry needs in memory in addition to its content. */
  static final long ENTRY_OVERHEAD = 128;

  public int size() {
    return entries.size();
  }

  boolean has(String notificationId) {
    return notifications.get(notificationId) != null;
  }

  /** Returns whether the service has added nothing to the journal yet. */
  boolean hasOnlyInput() {
    for (int i = 1; i < size(); i++) {
      Frame entry = entries.get(i);
      if (entry != null && MessageType.isCommand(entry.type())) {
        return false;
      }
    }
    return true;
  }

  @Nullable Frame last(int type) {
    for (int i = size() - 1; i >= 0; i--) {
      Frame entry = entries.get(i);
      if (entry != null && entry.type() == type) {
        return entry;
      }
    }
    return null;
  }

  /** Returns the latest entry of a notification, which must exist. */
  Frame notification(String id) {
    return Objects.requireNonNull(entries.get(Objects.requireNonNull(notifications.get(id), id)));
  }

  Journal withCommand(Frame command) {
    return new Journal(
        entries.with(size(), command),
        notifications,
        weight + weight(command),
        commands + 1,
        openCalls + (command.type() == MessageType.CALL ? 1 : 0),
        openAttaches + (command.type() == MessageType.ATTACH_INVOCATION ? 1 : 0));
  }

  Journal withNotification(Frame notification, String id) {
    boolean endsCall = notification.type() == MessageType.completionOf(MessageType.CALL);
    boolean endsAttach =
        notification.type() == MessageType.completionOf(MessageType.ATTACH_INVOCATION);
    return new Journal(
        entries.with(size(), notification),
        notifications.with(id, size()),
        weight + weight(notification),
        commands,
        openCalls - (endsCall ? 1 : 0),
        openAttaches - (endsAttach ? 1 : 0));
  }

  static long weight(Frame frame) {
    return ENTRY_OVERHEAD + frame.content().size();
  }
}
