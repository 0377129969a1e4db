package io.raftlessons.cluster.services;

/** A limit that ends an accepted call, with the words that an operator reads about it. */
public enum CallLimit {
  JOURNAL_ENTRIES(
      "the entries of one journal", "Let the handler send the rest of its work to a new call"),
  JOURNAL_BYTES(
      "the size of the journals",
      "Store less in one call, nest fewer calls, or raise 'heap' on all nodes"),
  OBJECT_BYTES(
      "the state of one object",
      "Divide the state among several objects, or store large values elsewhere"),
  MESSAGE_BYTES(
      "the size of one message",
      "Store large values elsewhere, or raise 'heap' on all nodes, which allows up to 32 MiB"),
  KEY_LENGTH("the length of a key", "Let the handler use a hash of the long key");

  private final String subject;
  private final String remedy;

  CallLimit(String subject, String remedy) {
    this.subject = subject;
    this.remedy = remedy;
  }

  /** Returns the words that complete "the limit for ...". */
  public String subject() {
    return subject;
  }

  /** Returns a sentence that says how to stay below this limit, without a full stop. */
  public String remedy() {
    return remedy;
  }
}
