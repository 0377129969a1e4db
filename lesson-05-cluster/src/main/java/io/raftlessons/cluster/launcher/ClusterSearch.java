package io.raftlessons.cluster.launcher;

import io.grpc.StatusRuntimeException;
import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.operator.NodeCalls;
import io.raftlessons.cluster.operator.OperatorClient;
import io.raftlessons.cluster.operator.OperatorException;
import io.raftlessons.cluster.operator.wire.Identity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the running cluster that a node without data belongs to. */
final class ClusterSearch {
  /** Number of times that a node looks for a cluster before it creates one. */
  private static final int ROUNDS_BEFORE_CREATION = 3;

  private static final long PAUSE_MILLIS = 1_000;

  /** Number of rounds after which the log says again that the node is waiting. */
  private static final int ROUNDS_PER_MESSAGE = 30;

  private static final Logger log = LoggerFactory.getLogger(ClusterSearch.class);

  private final ClusterConfig config;
  private final NodeCalls calls;

  ClusterSearch(ClusterConfig config, NodeCalls calls) {
    this.config = config;
    this.calls = calls;
  }

  /**
   * Returns the identity of the cluster, or that of a new one if there is none and this node may
   * create it. Waits for a cluster if this node may not.
   *
   * @throws CommandException if this node cannot join the cluster
   */
  ClusterIdentity findOrCreate() throws InterruptedException {
    if (config.metadataAddresses().isEmpty() && !config.autoProvision()) {
      throw new CommandException(
          "there is no data in %s: set RAFT_AUTO_PROVISION=true to create a new cluster, or RAFT_METADATA_CLIENT__ADDRESSES to join one"
              .formatted(config.dataDirectory()));
    }
    for (int round = 0; ; round++) {
      List<String> reasons = new ArrayList<>();
      Optional<ClusterIdentity> found = find(reasons);
      if (found.isPresent() && hasNoSuchMember(found.get(), reasons)) {
        return found.get();
      }
      boolean maySearchOn = !config.metadataAddresses().isEmpty();
      if (found.isEmpty()
          && config.autoProvision()
          && (!maySearchOn || round + 1 >= ROUNDS_BEFORE_CREATION)) {
        return ClusterIdentity.create(config.clusterName());
      }
      if (round % ROUNDS_PER_MESSAGE == 0) {
        log.info("waiting for a cluster that this node can join: {}", String.join("; ", reasons));
      }
      Thread.sleep(PAUSE_MILLIS);
    }
  }

  private Optional<ClusterIdentity> find(List<String> reasons) {
    Map<Long, String> found = new LinkedHashMap<>();
    ClusterIdentity cluster = null;
    for (String address : config.metadataAddresses()) {
      try {
        Identity identity = OperatorClient.identify(address, calls);
        if (!identity.getClusterName().equals(config.clusterName())) {
          throw new CommandException(
              "the cluster at %s is called '%s', not '%s': set %s, or correct RAFT_METADATA_CLIENT__ADDRESSES"
                  .formatted(
                      address,
                      identity.getClusterName(),
                      config.clusterName(),
                      Settings.CLUSTER_NAME.variable()));
        }
        found.putIfAbsent(identity.getCluster(), address);
        cluster =
            new ClusterIdentity(
                identity.getClusterName(), identity.getCluster(), true, identity.getPartitions());
      } catch (StatusRuntimeException e) {
        reasons.add("no answer from %s (%s)".formatted(address, e.getStatus().getDescription()));
      }
    }
    if (found.size() > 1) {
      throw new CommandException(
          "there is more than one cluster '%s': different ones answer at %s. Delete nothing. 'cluster doctor --admin' with the URLs of all nodes shows which one has a majority"
              .formatted(config.clusterName(), String.join(" and ", found.values())));
    }
    return Optional.ofNullable(cluster);
  }

  /**
   * Returns whether the cluster has no member of this name; also false if it has no leader who
   * knows that.
   *
   * @throws CommandException if there is such a member. It has acknowledged records and votes which
   *     this empty directory does not contain
   */
  private boolean hasNoSuchMember(ClusterIdentity cluster, List<String> reasons)
      throws InterruptedException {
    int number = config.thisNode();
    String name = ClusterConfig.nodeName(number);
    OperatorClient client =
        new OperatorClient(cluster.fingerprint(), config.metadataAddresses(), calls);
    try {
      if (client.members(OperatorClient.LEADER_LIMIT).getMembersList().stream()
          .anyMatch(m -> m.getId().equals(name))) {
        throw new CommandException(
            "%s is a member of cluster '%s', but %s is empty. If its data is lost, remove the old member with 'cluster remove %d --admin URL' and start the node again"
                .formatted(name, cluster.name(), config.dataDirectory(), number));
      }
      return true;
    } catch (OperatorException e) {
      reasons.add(String.valueOf(e.getMessage()));
      return false;
    }
  }
}
