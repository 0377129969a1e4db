package io.raftlessons.kvstore;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.emptypage.store.ShrinkableStore;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.Request;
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

  /** The values whose writes the quota has not seen. A new cluster with our store has none. */
  private final UncountedValues uncounted;

  /** Whether the quota's estimate may be wrong, so that the leader must measure the state. */
  private boolean sizeIsStale = true;

  ReplicatedState(Store store, Sessions sessions, UncountedValues uncounted) {
    this.store = store;
    this.sessions = sessions;
    this.uncounted = uncounted;
  }

  /** Adds to a command the parts of its request that {@link #execute} checks on every server. */
  Execute withRequest(String storeCommand, Request request) {
    String key = request.key();
    // The length is 0, unless the key has a value that the quota has never counted.
    int uncountedLength = quota.knows(key) ? 0 : uncounted.lengthOf(key);
    return Execute.newBuilder()
        .setStoreCommand(storeCommand)
        .setClient(request.client())
        .setNumber(request.number())
        .setMethod(request.method())
        .setKey(key)
        .setValueLength(request.value().length())
        .setUncountedLength(uncountedLength)
        .build();
  }

  /** Opens or renews a session. Returns its client id; empty if a new session does not fit. */
  OptionalInt openSession(String name) {
    sizeIsStale = true;
    if (sessions.names().contains(name) || quota.admitSession(name)) {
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
    if (request.getNumber() <= session.getRejectedNumber()) {
      return Optional.of(Rejection.STORE_FULL); // a late copy: its caller may have heard "not done"
    }
    sizeIsStale = true;
    if (!quota.admitRequest(request)) {
      blockLateCopies(session, request.getNumber());
      return Optional.of(Rejection.STORE_FULL);
    }
    sessions.renew(session, request.getNumber());
    store.apply(request.getStoreCommand());
    boolean isDeletion = request.getMethod().equals("PUT") && request.getValueLength() == 0;
    if (isDeletion) {
      removeKey(request.getKey());
    }
    return Optional.empty();
  }

  /** Makes sure that no late copy of a rejected request is executed when there is room again. */
  private void blockLateCopies(Session session, int number) {
    boolean isKnownToStore = session.getLastNumber() > 0;
    if (isKnownToStore) {
      sessions.markRejected(session, number);
    } else {
      // A mark would also block the caller's retry with the same idempotency key. Without the
      // session, that retry gets a new client id, and the late copies count as expired.
      sessions.remove(session);
    }
  }

  /** Applies a command that belongs to no known request. A full store treats it as lost. */
  void executeUncounted(String storeCommand) {
    if (quota.size() <= Quota.MAX_BYTES) {
      store.apply(storeCommand);
      uncounted.setExist(true);
      sizeIsStale = true;
    }
  }

  /** Returns a clock entry for the leader to propose. The state changes only when it is applied. */
  Clock measure(long elapsedMillis) {
    int realSize = snapshot().getBytes(UTF_8).length;
    return Clock.newBuilder()
        .setFromMillis(sessions.now())
        .setToMillis(sessions.now() + elapsedMillis)
        .setSizeCorrection(realSize - quota.size())
        .setExpiresSessions(canForget())
        .build();
  }

  /** Applies an entry of {@link #measure}. */
  void advance(Clock clock) {
    if (clock.getFromMillis() != sessions.now()) {
      return; // another clock entry came first, and has counted the same time and the same bytes
    }
    // The entry has a difference instead of a size, so writes after the measurement still count.
    quota.correct(clock.getSizeCorrection());
    sizeIsStale = clock.getSizeCorrection() != 0; // the leader measures until the estimate is right
    sessions.advanceTo(clock.getToMillis());
    if (clock.getExpiresSessions()) {
      sessions.expired().forEach(this::close);
    }
  }

  /** Returns whether a clock entry has work: a session to expire, or a size to correct. */
  boolean needsClock() {
    return (canForget() && !sessions.names().isEmpty()) || sizeIsStale;
  }

  /**
   * Returns whether the store can remove a session. If it cannot, sessions never expire, because
   * the store would keep both the expired session and the one that replaces it.
   */
  private boolean canForget() {
    return store instanceof ShrinkableStore;
  }

  private void removeKey(String key) {
    uncounted.remove(key);
    if (store instanceof ShrinkableStore shrinkable) {
      shrinkable.removeKey(key);
    }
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
    header.setHasUncountedValues(uncounted.exist());
    return Encoding.encode(new Encoding.State(header.build(), store.snapshot()));
  }

  void restore(String snapshot) {
    Encoding.State state = Encoding.decodeState(snapshot);
    sessions.restore(state.header());
    quota.restore(state.header());
    uncounted.setExist(state.header().getHasUncountedValues());
    sizeIsStale = true;
    store.restore(state.storeSnapshot());
  }
}
