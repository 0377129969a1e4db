package io.raftlessons.cluster.services.monitor;

import java.util.Comparator;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Names the services or handlers that hold the most room below a limit. The names are in
 * alphabetical order and have no sizes, so that all nodes report the same text, and the page does
 * not list a new text every second.
 */
final class LargestHolders {
  private static final int MAX_NAMED = 8;

  /** The part of the largest holder's bytes from which another holder is named. */
  private static final double MIN_SHARE = 0.1;

  private LargestHolders() {}

  /** Returns whether a holder is large enough to be named beside another one. */
  static boolean isNamedBeside(long bytes, long otherBytes) {
    return bytes >= MIN_SHARE * otherBytes;
  }

  static String names(Map<String, Long> bytesByName) {
    long largest = bytesByName.values().stream().mapToLong(Long::longValue).max().orElse(0);
    return bytesByName.entrySet().stream()
        .filter(holder -> isNamedBeside(holder.getValue(), largest))
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .limit(MAX_NAMED)
        .map(holder -> FailureLog.oneLine(holder.getKey()))
        .sorted()
        .collect(Collectors.joining(", "));
  }
}
