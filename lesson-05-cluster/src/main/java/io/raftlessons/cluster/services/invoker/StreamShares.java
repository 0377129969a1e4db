package io.raftlessons.cluster.services.invoker;

import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;

/**
 * Divides a node's streams among the deployments. Each stream takes a file descriptor. A deployment
 * leaves a fifth of the streams that it finds free, so a deployment whose handlers hang does not
 * stop the others. Used only on the loop of the invokers.
 */
final class StreamShares {
  /** How many streams a deployment may hold for each stream that is still free. */
  private static final long HELD_PER_FREE = 4;

  private final int limit;

  /** The id of the deployment of each open stream. */
  private final Multiset<String> open = LinkedHashMultiset.create();

  StreamShares(int limit) {
    this.limit = limit;
  }

  /** Returns the most streams that a deployment gets if no other one has any. */
  static int mostOfOne(int limit) {
    return limit - (int) (limit / (HELD_PER_FREE + 1));
  }

  int limit() {
    return limit;
  }

  boolean hasRoomFor(String deployment) {
    return open.count(deployment) < HELD_PER_FREE * (limit - open.size());
  }

  void take(String deployment) {
    open.add(deployment);
  }

  void release(String deployment) {
    open.remove(deployment);
  }
}
