package io.raftlessons.cluster.log.driver;

import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Records how the other nodes answer this node, over all partitions. Times are in nanoseconds, and
 * {@code now} is the time of the {@link RunningClock}.
 */
final class PeerContacts {
  /** For each node, when this node first sent to it after the last message from it. */
  private final Map<String, Long> unansweredSince = new TreeMap<>();

  /** For each node, how long its last answer to records or to a heartbeat took. */
  private final Map<String, Long> roundTrips = new TreeMap<>();

  void sent(String node, long now) {
    unansweredSince.putIfAbsent(node, now);
  }

  void heard(String node) {
    unansweredSince.remove(node);
  }

  void measured(String node, long roundTrip) {
    roundTrips.put(node, roundTrip);
  }

  /** Returns how long this node has waited for any message from a node; 0 if it does not wait. */
  long unansweredFor(String node, long now) {
    return now - unansweredSince.getOrDefault(node, now);
  }

  /** Returns how long the last answer of a node took; empty if the node has never answered. */
  OptionalLong roundTrip(String node) {
    Long nanos = roundTrips.get(node);
    return nanos == null ? OptionalLong.empty() : OptionalLong.of(nanos);
  }
}
