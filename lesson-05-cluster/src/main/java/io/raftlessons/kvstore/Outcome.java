package io.raftlessons.kvstore;

/**
 * The end of a call.
 *
 * @param value the store's answer if the call is done, and otherwise ""
 */
record Outcome(Kind kind, String value) {
  enum Kind {
    DONE,
    NOT_DONE,
    UNKNOWN,
    /** Not done, because the store is full. */
    FULL
  }

  static final Outcome NOT_DONE = new Outcome(Kind.NOT_DONE, "");
  static final Outcome UNKNOWN = new Outcome(Kind.UNKNOWN, "");
  static final Outcome FULL = new Outcome(Kind.FULL, "");

  static Outcome done(String value) {
    return new Outcome(Kind.DONE, value);
  }
}
