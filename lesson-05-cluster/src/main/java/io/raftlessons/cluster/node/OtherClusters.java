package io.raftlessons.cluster.node;

import io.grpc.StatusRuntimeException;
import io.raftlessons.cluster.operator.NodeCalls;
import io.raftlessons.cluster.operator.OperatorClient;
import io.raftlessons.cluster.operator.wire.Identity;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports nodes of other clusters at the addresses where the settings expect this node's cluster.
 * Nodes that could not reach each other at their first start may each have created one.
 * Thread-safe.
 */
final class OtherClusters implements AutoCloseable {
  /** Time between two checks. */
  private static final long PAUSE_SECONDS = 5;

  private static final Logger log = LoggerFactory.getLogger(OtherClusters.class);

  private final long cluster;
  private final List<String> addresses;
  private final NodeCalls calls;

  /** The problem of each address at which another cluster has answered the last check. */
  private final Map<String, String> problems = new ConcurrentSkipListMap<>();

  /** Has a thread of its own, because a check blocks until the nodes have answered. */
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(task -> Daemons.create(task, "other-clusters"));

  /**
   * @param cluster the fingerprint of this node's cluster
   */
  OtherClusters(long cluster, List<String> addresses, NodeCalls calls) {
    this.cluster = cluster;
    this.addresses = addresses;
    this.calls = calls;
  }

  /** Checks the addresses in the background until {@link #close} is called. */
  void start() {
    if (!addresses.isEmpty()) {
      timer.scheduleWithFixedDelay(this::check, 0, PAUSE_SECONDS, TimeUnit.SECONDS);
    }
  }

  /** Asks each address once. */
  void check() {
    for (String address : addresses) {
      try {
        note(address, OperatorClient.identify(address, calls));
      } catch (StatusRuntimeException | IllegalArgumentException e) {
        log.debug("cannot ask {} for its cluster", address, e);
        problems.remove(address);
      }
    }
  }

  private void note(String address, Identity other) {
    if (other.getCluster() == cluster) {
      problems.remove(address);
      return;
    }
    String problem =
        "another cluster answers at %s, which is one of metadata-client.addresses: it is called '%s' and has the fingerprint %016x, not %016x. The two clusters share no data, and both may accept writes. Delete nothing. Let clients use only one of them, and run 'cluster doctor --admin' with the URLs of all nodes"
            .formatted(address, other.getClusterName(), other.getCluster(), cluster);
    if (!problem.equals(problems.put(address, problem))) {
      log.warn("{}", problem);
    }
  }

  /** Returns a problem for each address with another cluster. */
  List<String> problems() {
    return List.copyOf(problems.values());
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
