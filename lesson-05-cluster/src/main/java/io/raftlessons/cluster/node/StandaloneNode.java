package io.raftlessons.cluster.node;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.config.Settings.Listener;
import io.raftlessons.cluster.operator.NodeCalls;
import io.raftlessons.cluster.operator.OperatorClient;
import io.raftlessons.cluster.operator.OperatorException;
import io.raftlessons.runtime.Reasons;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one node in this process, without a launcher. */
public final class StandaloneNode {

  /** Limit for one attempt to join. The next attempt continues with the log that has arrived. */
  private static final Duration JOIN_LIMIT = Duration.ofMinutes(5);

  /** Time between two attempts to join. */
  private static final long PAUSE_MILLIS = 1_000;

  private static final Logger log = LoggerFactory.getLogger(StandaloneNode.class);

  private final ClusterConfig config;
  private final ClusterIdentity cluster;

  /**
   * @param config names the node and its data directory, which contains the cluster's identity
   */
  public StandaloneNode(ClusterConfig config, ClusterIdentity cluster) {
    this.config = config;
    this.cluster = cluster;
  }

  /**
   * Runs the node until a signal or a fault ends it.
   *
   * @param created called when a new cluster exists whose only member is this node. Not called if
   *     the cluster already has members
   * @param progress receives the steps of the start
   * @param freePort called just before the node binds its port for other nodes
   * @return the exit code of the process
   * @throws IOException if the node cannot start; the message says why
   */
  public int run(Runnable created, StartProgress progress, Runnable freePort)
      throws IOException, InterruptedException {
    boolean isFirst = !cluster.bootstrapped();
    List<Integer> first = isFirst ? List.of(config.thisNode()) : List.of();
    NodeProcess node = new NodeProcess(config, first, false, List.of(), progress, freePort);
    if (isFirst) {
      created.run(); // The first configuration is on the disk.
    }
    return node.run(new CountDownLatch(1), step -> {});
  }

  /**
   * Asks the cluster, in the background, to make this node a voter. Retries until that succeeds,
   * because the cluster may have no leader at the moment.
   *
   * @param calls calls the other nodes
   * @param joined called when the node is a voter
   */
  public void join(NodeCalls calls, Runnable joined) {
    Daemons.start(
        () -> {
          try {
            while (!isAdded(calls)) {
              Thread.sleep(PAUSE_MILLIS);
            }
            joined.run();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        },
        "join");
  }

  private boolean isAdded(NodeCalls calls) throws InterruptedException {
    String name = ClusterConfig.nodeName(config.thisNode());
    String address = config.advertised(config.thisNode(), Listener.NODE);
    OperatorClient client =
        new OperatorClient(cluster.fingerprint(), config.metadataAddresses(), calls);
    try {
      log.info("asking the cluster to add {} at {}", name, address);
      client.add(name, address, true, 0, JOIN_LIMIT);
      log.info("{} is a voter of cluster {}", name, cluster.name());
      return true;
    } catch (OperatorException e) {
      log.warn("{} is not a voter yet and will try again: {}", name, Reasons.of(e));
      return false;
    }
  }
}
