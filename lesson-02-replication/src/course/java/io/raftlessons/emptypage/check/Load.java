package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.store.Store.Request;
import java.util.Locale;

/** The many requests that keep a store busy, so that the numbers in its servers grow. */
public enum Load {
  /** One client writes again and again. One of its values is long. */
  WRITES,
  /** Each write comes from the client with the next id. */
  CROWD,
  /** One client reads again and again. */
  READS;

  /** The length of the longest value that the HTTP interface of the finale accepts. */
  private static final int LONG_VALUE = 1_024;

  /** The position of the write with the long value. A story shows only the writes before it. */
  private static final int LONG_WRITE = 20;

  /** Returns the request at a position, which counts from 1. */
  Request request(Clients clients, int first, int position) {
    String value = position == LONG_WRITE ? "w".repeat(LONG_VALUE) : "w" + position;
    return switch (this) {
      case WRITES -> clients.next(first, "PUT", "a", value);
      case CROWD -> clients.next(first + position - 1, "PUT", "a", value);
      case READS -> clients.next(first, "GET", "a", "");
    };
  }

  String inWords(int first, int count) {
    return this == CROWD
        ? count + " clients write once each"
        : Words.client(first) + " " + word() + " " + count + " times";
  }

  /** Returns the name of this load in a script. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
