package io.raftlessons.kvstore;

import io.raftlessons.kvstore.wire.Execute;
import io.raftlessons.kvstore.wire.SnapshotHeader;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keeps the state so small that a snapshot fits into one packet of 8 MiB.
 *
 * <p>Measuring the state for each write would be slow, and could give each server another result.
 * So every server adds up the same estimates, and the leader corrects the sum through the log.
 */
final class Quota {
  /** The size above which the store takes no more data. */
  static final int MAX_BYTES = 3_000_000;

  /** The further bytes for sessions, so that clients can still read and shrink a full store. */
  private static final int RESERVE_BYTES = 1_000_000;

  /** The estimate for the numbers and separators around a session or a key. */
  private static final int OVERHEAD_BYTES = 32;

  /** The length of each value. The cost of an APPEND depends on it, and a store cannot tell it. */
  private final Map<String, Integer> valueLengths = new TreeMap<>();

  /** The estimated size of a snapshot in bytes. Only a correction lowers it. */
  private long size;

  long size() {
    return size;
  }

  boolean knows(String key) {
    return valueLengths.containsKey(key);
  }

  void correct(long bytes) {
    size += bytes;
  }

  /** Counts a new session. Returns false if it does not fit. */
  boolean admitSession(String name) {
    return admit(OVERHEAD_BYTES + name.length(), MAX_BYTES + RESERVE_BYTES);
  }

  /** Counts a new request. Returns false if it does not fit. */
  boolean admitRequest(Execute request) {
    String key = request.getKey();
    int oldLength = valueLengths.getOrDefault(key, request.getUncountedLength());
    int newLength =
        switch (request.getMethod()) {
          case "PUT" -> request.getValueLength();
          case "APPEND" -> oldLength + request.getValueLength();
          default -> oldLength; // a GET, which some stores send through the log
        };

    // A new key appears twice in a snapshot: in the store, and in valueLengths.
    int keyBytes = knows(key) ? 0 : OVERHEAD_BYTES + 2 * key.length();
    int valueBytes = Math.max(0, newLength - oldLength);
    int answerBytes = newLength; // the session keeps the answer, which is the whole value
    boolean readsOrShrinks = request.getValueLength() == 0 || newLength < oldLength;
    int limit = readsOrShrinks ? MAX_BYTES + RESERVE_BYTES : MAX_BYTES;
    if (!admit(keyBytes + valueBytes + answerBytes, limit)) {
      return false;
    }

    if (newLength == 0) {
      valueLengths.remove(key);
    } else {
      valueLengths.put(key, newLength);
    }
    return true;
  }

  private boolean admit(int bytes, int limit) {
    if (size + bytes > limit) {
      return false;
    }
    size += bytes;
    return true;
  }

  void writeTo(SnapshotHeader.Builder header) {
    header.setSize(size).putAllValueLengths(valueLengths);
  }

  void restore(SnapshotHeader header) {
    size = header.getSize();
    valueLengths.clear();
    valueLengths.putAll(header.getValueLengthsMap());
  }
}
