package io.raftlessons.kvstore;

import io.raftlessons.kvstore.wire.Session;
import io.raftlessons.kvstore.wire.SnapshotHeader;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The open sessions (thesis 6.3). Only entries change them, and only entries let time pass, so a
 * session expires at the same place in the log on every server. A client id is never used again.
 */
final class Sessions {
  /** The time for which an unused session, and so an idempotency key, counts at least. */
  static final int LIFETIME_MILLIS = 60_000;

  /** The most time that one entry lets pass. A session's time of use can be so much too early. */
  static final int STEP_MILLIS = 1_000;

  static final int FIRST_CLIENT = 1_000_000_000;

  private final NavigableMap<String, Session> byName = new TreeMap<>();
  private final Map<Integer, Session> byClient = new TreeMap<>();
  private int nextClient = FIRST_CLIENT;

  /** The log's time in milliseconds. It never runs faster than real time. */
  private long now;

  long now() {
    return now;
  }

  NavigableMap<String, Session> byName() {
    return Collections.unmodifiableNavigableMap(byName);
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

  void put(Session session) {
    byName.put(session.getName(), session);
    byClient.put(session.getClient(), session);
  }

  void remove(Session session) {
    byName.remove(session.getName());
    byClient.remove(session.getClient());
  }

  boolean anyWillExpire() {
    return byClient.values().stream().anyMatch(session -> session.getLastUseMillis() <= now);
  }

  /** Sets the log's time, and returns the sessions that have expired. */
  List<Session> advanceTo(long millis) {
    now = millis;
    long oldestUse = now - LIFETIME_MILLIS - STEP_MILLIS;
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
