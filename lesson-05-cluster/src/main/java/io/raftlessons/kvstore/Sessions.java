package io.raftlessons.kvstore;

import io.raftlessons.kvstore.wire.Session;
import io.raftlessons.kvstore.wire.SnapshotHeader;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The open sessions (thesis 6.3). Only entries change them, and only entries let time pass, so a
 * session expires at the same place in the log on every server. A client id is never used again.
 *
 * <p>The store keeps the last answer of each session, and repeats that answer for a retry. This
 * class adds the names and the expiry, of which a store knows nothing.
 */
final class Sessions {
  /** The time for which an unused session, and so an idempotency key, counts at least. */
  static final int LIFETIME_MILLIS = 60_000;

  /** The time after its arrival in which a call may still open its session and send requests. */
  static final int LONGEST_CALL_MILLIS = 10_000;

  /** The most time that one clock entry lets pass. */
  static final int STEP_MILLIS = 1_000;

  /**
   * The time after its last use at which a session expires. A retry at the end of the lifetime
   * needs time to reach the log. A use also gets the time of the last clock entry, and so may look
   * one step older than it is.
   */
  private static final int EXPIRY_MILLIS = LIFETIME_MILLIS + LONGEST_CALL_MILLIS + STEP_MILLIS;

  /** The first id that the log hands out. The data of version 0.10 may contain lower ones. */
  static final int FIRST_CLIENT = 1_000_000_000;

  private final Map<String, Session> byName = new TreeMap<>();
  private final Map<Integer, Session> byClient = new TreeMap<>();
  private int nextClient = FIRST_CLIENT;

  /** The log's time in milliseconds. It never runs faster than real time. */
  private long now;

  long now() {
    return now;
  }

  Set<String> names() {
    return Collections.unmodifiableSet(byName.keySet());
  }

  Optional<Session> find(int client) {
    return Optional.ofNullable(byClient.get(client));
  }

  /** Opens or renews the session with a name, and returns its client id. */
  int open(String name) {
    Session session = byName.get(name);
    if (session == null) {
      session = Session.newBuilder().setName(name).setClient(nextClient++).build();
    }
    renew(session, session.getLastNumber());
    return session.getClient();
  }

  void renew(Session session, int lastNumber) {
    put(session.toBuilder().setLastNumber(lastNumber).setLastUseMillis(now).build());
  }

  void markRejected(Session session, int number) {
    put(session.toBuilder().setRejectedNumber(number).build());
  }

  void put(Session session) {
    byName.put(session.getName(), session);
    byClient.put(session.getClient(), session);
  }

  void remove(Session session) {
    byName.remove(session.getName());
    byClient.remove(session.getClient());
  }

  void advanceTo(long millis) {
    now = millis;
  }

  List<Session> expired() {
    long oldestUse = now - EXPIRY_MILLIS;
    return byClient.values().stream().filter(each -> each.getLastUseMillis() < oldestUse).toList();
  }

  void writeTo(SnapshotHeader.Builder header) {
    header.setNowMillis(now).setNextClient(nextClient).addAllSessions(byClient.values());
  }

  void restore(SnapshotHeader header) {
    now = header.getNowMillis();
    nextClient = header.getNextClient();
    byName.clear();
    byClient.clear();
    header.getSessionsList().forEach(this::put);
  }
}
