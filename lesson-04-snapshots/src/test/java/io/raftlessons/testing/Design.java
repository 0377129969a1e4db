package io.raftlessons.testing;

/** The ways in which a {@link Tally} can be written: ordinary mistakes, and unusual right ways. */
enum Design {
  PLAIN(""),
  DATE_IN_SNAPSHOT(""),
  SHUFFLED_SNAPSHOT(""),
  COMPRESSED_AND_CLOSED(""),
  LIVE_VIEW_NOT_FROZEN(""),
  CLOCK_IN_SECONDS("a clock"),
  CLOCK_IN_NANOS("a clock"),
  EXPIRY_BY_CLOCK("a clock"),
  RANDOM_RESULT("random numbers"),
  RARE_RANDOM_RESULT("random numbers"),
  RANDOM_HIDDEN_STATE("random numbers"),
  IDENTITY_HASH("identity hash"),
  STATIC_COUNTER("static field"),
  STATIC_COUNTER_RESET_BY_CONSTRUCTOR("static field"),
  HASH_TABLE_ORDER("order of a hash table"),
  SEEDED_RANDOM_NOT_IN_SNAPSHOT("missing field"),
  FIELD_NOT_IN_SNAPSHOT("missing field"),
  MISSING_CLOSE("outermost stream"),
  COUNT_IN_A_BYTE("does not fit"),
  LONG_AS_INT("does not fit"),
  LIVE_VIEW("frozen view must not change"),
  SHALLOW_VIEW("frozen view must not change"),
  LIVE_FIELD("frozen view must not change"),
  LIVE_HIDDEN_FIELD("frozen view must not change"),
  RESTORE_CLEARS_VIEW("an open frozen view"),
  RESTORE_MERGES("old state"),
  RESTORE_ADDS("old state"),
  SHORT_READ("readFully"),
  AVAILABLE("available()"),
  SNAPSHOT_RESETS_FIELD("changes the state"),
  SNAPSHOT_IS_CACHED("earlier snapshot"),
  TIME_OF_BATCH("batch begins"),
  ONE_RESULT_PER_BATCH("batch begins"),
  REUSED_RESULT("overwrote the result"),
  CHANGED_COMMAND("overwrote the bytes"),
  NULL_RESULT("returned null"),
  THROWS_ON_UNKNOWN_KEY("apply() threw"),
  UPPER_CASE("default locale"),
  DECIMAL_FORMAT("default locale"),
  LOCAL_DATE("time zone");

  /** A text that the report must contain; empty for a right design. */
  final String cause;

  Design(String cause) {
    this.cause = cause;
  }
}
