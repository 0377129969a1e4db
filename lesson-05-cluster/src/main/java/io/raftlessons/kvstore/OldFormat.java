package io.raftlessons.kvstore;

import io.raftlessons.kvstore.wire.Command;
import io.raftlessons.kvstore.wire.Session;
import io.raftlessons.kvstore.wire.SnapshotHeader;

/** Reads the entries and snapshots of versions up to 0.10. A new cluster has none of them. */
final class OldFormat {
  private static final String STORE_PREFIX = "store ";
  private static final String SESSION_PREFIX = "session ";
  private static final String SNAPSHOT_PREFIX = "\0sessions-1 ";
  private static final int FIRST_CLIENT = 2_000_000_000;

  private OldFormat() {}

  static boolean isCommand(String text) {
    return text.startsWith(STORE_PREFIX) || text.startsWith(SESSION_PREFIX);
  }

  static Command decodeCommand(String text) {
    Command.Builder command = Command.newBuilder();
    if (text.startsWith(STORE_PREFIX)) {
      return command.setStoreCommand(text.substring(STORE_PREFIX.length())).build();
    }
    return command.setOldSession(text.substring(SESSION_PREFIX.length())).build();
  }

  /**
   * Reads a snapshot, whose first line may list the sessions. The size stays 0 until the leader
   * measures it, because each server's snapshot ends at another entry.
   */
  static Encoding.State decodeState(String text) {
    Sessions sessions = new Sessions();
    String storeSnapshot = text;
    if (text.startsWith(SNAPSHOT_PREFIX)) {
      int lineEnd = text.indexOf('\n');
      for (String name : text.substring(SNAPSHOT_PREFIX.length(), lineEnd).split(" ", -1)) {
        addSession(sessions, name);
      }
      storeSnapshot = text.substring(lineEnd + 1);
    }
    SnapshotHeader.Builder header = SnapshotHeader.newBuilder().setHasUncountedValues(true);
    sessions.writeTo(header);
    return new Encoding.State(header.build(), storeSnapshot);
  }

  /**
   * Adds a session, whose client id follows from its position. Only the store knows the session's
   * last number, so each of its requests counts as a retry, which a full store does not reject.
   */
  static void addSession(Sessions sessions, String name) {
    if (!sessions.names().contains(name)) {
      int client = FIRST_CLIENT + sessions.names().size();
      sessions.put(
          Session.newBuilder()
              .setName(name)
              .setClient(client)
              .setLastNumber(Integer.MAX_VALUE)
              .build());
    }
  }
}
