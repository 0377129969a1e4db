package io.raftlessons.kvstore;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.emptypage.store.ShrinkableStore;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.kvstore.wire.Clock;
import io.raftlessons.kvstore.wire.Execute;
import io.raftlessons.kvstore.wire.Rejection;
import io.raftlessons.kvstore.wire.Session;
import io.raftlessons.kvstore.wire.SnapshotHeader;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The state that the log determines: the store, its sessions and its quota. Every server makes the
 * decisions of this class for itself, and all decide alike.
 */
final class ReplicatedState {
  private final Store store;
  private final Sessions sessions;
  private final Quota quota = new Quota();

  /**
   * Whether the next measurement may differ from the last. Only the leader's timing depends on it.
   */
  private boolean sizeIsStale = true;

  ReplicatedState(Store store, Sessions sessions) {
    this.store = store;
    this.sessions = sessions;
  }

  /** Opens or renews a session. Returns its client id; empty if a new session does not fit. */
  OptionalInt openSession(String name) {
    if (sessions.byName().containsKey(name) || quota.admitSession(name)) {
      return OptionalInt.of(sessions.open(name));
    }
    return OptionalInt.empty();
  }

  /** Lets the store apply and answer a request, or returns why the store must not see it. */
  Optional<Rejection> execute(Execute request) {
    Session session = sessions.find(request.getClient()).orElse(null);
    if (session == null) {
      // The store has forgotten this client, so it would execute a late retry a second time.
      return Optional.of(Rejection.SESSION_EXPIRED);
    }
    if (request.getNumber() <= session.getLastNumber()) {
      store.apply(request.getStoreCommand()); // a retry: even a full store repeats its answer
      return Optional.empty();
    }
    if (!quota.admitRequest(request)) {
      close(session); // or a late copy of the rejected request could still be executed
      return Optional.of(Rejection.STORE_FULL);
    }
    sessions.renew(session, request.getNumber());
    sizeIsStale = true;
    store.apply(request.getStoreCommand());
    boolean deletes = request.getMethod().equals("PUT") && request.getValueLength() == 0;
    if (deletes && store instanceof ShrinkableStore shrinkable) {
      shrinkable.removeKey(request.getKey());
    }
    return Optional.empty();
  }

  /** Returns an entry that lets time pass, and that corrects the quota. Changes nothing. */
  Clock measure(long elapsedMillis) {
    int realSize = snapshot().getBytes(UTF_8).length;
    return Clock.newBuilder()
        .setFromMillis(sessions.now())
        .setToMillis(sessions.now() + elapsedMillis)
        .setSizeCorrection(realSize - quota.size())
        .build();
  }

  /** Applies an entry of {@link #measure}. */
  void advance(Clock clock) {
    if (clock.getFromMillis() == sessions.now()) { // two leaders may have measured the same time
      quota.correct(clock.getSizeCorrection());
      sizeIsStale = false;
      sessions.advanceTo(clock.getToMillis()).forEach(this::close);
    }
  }

  /** Returns whether a clock entry has work: a session to expire, or a size to correct. */
  boolean needsClock() {
    return sessions.anyWillExpire() || sizeIsStale;
  }

  private void close(Session session) {
    sessions.remove(session);
    sizeIsStale = true;
    if (store instanceof ShrinkableStore shrinkable) {
      shrinkable.removeSession(session.getClient());
    }
  }

  String snapshot() {
    SnapshotHeader.Builder header = SnapshotHeader.newBuilder();
    sessions.writeTo(header);
    quota.writeTo(header);
    return Encoding.encode(new Encoding.State(header.build(), store.snapshot()));
  }

  void restore(String snapshot) {
    Encoding.State state = Encoding.decodeState(snapshot);
    sessions.restore(state.header());
    quota.restore(state.header());
    sizeIsStale = true;
    store.restore(state.storeSnapshot());
  }
}
