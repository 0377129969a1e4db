package io.raftlessons.emptypage.run.ingress;

import io.raftlessons.emptypage.store.Store.Request;

/**
 * An attempt of an ingress on its way to a store. The network never sends a message again, so an
 * attempt that was refused has no copy that could take effect.
 *
 * @param from the number of the node that gets the reply
 * @param id a random number that the reply repeats
 * @param session a name for the {@link SessionTable}, whose id replaces the request's client; "" if
 *     the request keeps its client
 */
record Forwarded(int from, long id, String session, Request request) {
  /** The start of the text of an attempt. */
  static final String MARK = "ATTEMPT ";

  /** The kinds of replies. */
  enum Reply {
    /** The text is the store's answer. */
    ANSWERED,
    /** The attempt has not reached the store. The text is the number of the likely leader. */
    REFUSED,
    /** The client has used a higher number. */
    OUTDATED,
    /** The idempotency key belongs to another request. */
    KEY_IN_USE,
    /** The store is full, and registers no further session for a read. */
    NO_SESSION
  }

  static Forwarded parse(int from, String text) {
    String[] words = text.substring(MARK.length()).split(" ", 7);
    Request request =
        new Request(
            Integer.parseInt(words[2]), Integer.parseInt(words[3]), words[4], words[5], words[6]);
    return new Forwarded(from, Long.parseLong(words[0]), words[1], request);
  }

  String text() {
    String sender = id + " " + session + " " + request.client() + " " + request.number();
    return MARK + String.join(" ", sender, request.method(), request.key(), request.value());
  }

  /** Returns the message {@code KIND ID TEXT}. */
  String reply(Reply kind, String text) {
    return kind + " " + id + " " + text;
  }
}
