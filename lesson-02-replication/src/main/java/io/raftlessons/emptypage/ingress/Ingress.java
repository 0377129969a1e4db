package io.raftlessons.emptypage.ingress;

import io.raftlessons.emptypage.store.Store.Request;

/**
 * The ingress of one node. It turns a call, which its caller sends only once, into requests to the
 * leader's store. A restart creates a new ingress, which gets no replies to the attempts of the old
 * one. The methods never run at the same time, and never inside a method of the outside.
 *
 * <p>The store keeps a session for each client id: the number of the last executed request, and its
 * answer. It executes a request with any higher number, repeats the answer for the same number, and
 * ignores a lower number without a reply. Numbers begin at 1. Chapter 13 has the rules.
 */
public interface Ingress {
  /**
   * Handles a call. Report exactly one outcome for it, at the latest in the tick that ends its
   * timeout. With a timeout of 100, that is the 100th tick after this method.
   */
  void call(Call call);

  /** Lets 10 ms pass. */
  void tick();

  /** Handles the store's answer: the request has taken effect, in this attempt or in another. */
  void answered(Attempt attempt, String value);

  /**
   * Handles a refusal: the server does not lead, and this attempt never takes effect. Another
   * attempt with the same request still can.
   *
   * @param leader the server's guess at the leader, which can be out of date; or {@link #NOBODY}
   */
  void refused(Attempt attempt, int leader);

  /** The leader in the refusal of a server that knows none. */
  int NOBODY = -1;

  /** The most ticks that the reply to an attempt takes while the network and the server work. */
  int ROUND_TRIP = 10;

  /** The constructor of an ingress. The servers are numbered from 0, and {@code me} is one. */
  interface Factory {
    Ingress start(int me, int servers, IngressOutside outside);
  }

  /** The servers and the callers. */
  interface IngressOutside {
    /** Returns a client id that no node has used, and that belongs to no idempotency key. */
    int newClient();

    /** Returns the client id of an idempotency key. All nodes get the same id for the same key. */
    int clientOf(String idempotencyKey);

    /** Sends an attempt. It and its reply can be lost, late or reordered, but never duplicated. */
    void send(Attempt attempt);

    /** Tells a caller that its call has taken effect once, with the store's answer. */
    void done(int call, String value);

    /**
     * Tells a caller that its call has not taken effect, and never will. Another call with the same
     * idempotency key may have taken effect, or still can, so the caller retries with the same key.
     * A GET has no effect, so this outcome is always true of it.
     */
    void notDone(int call);

    /**
     * Tells a caller that its call takes effect at most once, perhaps later. A retry of a write is
     * safe only with the same idempotency key.
     */
    void unknown(int call);
  }

  /**
   * A call for the store. Calls with the same idempotency key have the same method, key and value,
   * and take effect once together. Calls without one are different operations, even if they are
   * equal.
   *
   * @param id a number that no other call of this ingress has
   * @param idempotencyKey the caller's name for the operation, or "" if the caller has given none
   * @param method GET, PUT or APPEND
   * @param timeout the number of ticks for which the caller waits; at least 100
   */
  record Call(
      int id, String idempotencyKey, String method, String key, String value, int timeout) {}

  /**
   * One sending of a request to one server, which may be this node's own.
   *
   * @param call the id of the call that the request serves. The reply brings the attempt back
   */
  record Attempt(int call, int server, Request request) {}
}
