package io.raftlessons.cluster.node;

import io.raftlessons.cluster.capacity.Capacity;
import io.raftlessons.cluster.capacity.ClusterVersion;
import io.raftlessons.cluster.config.MemoryBudget;
import io.raftlessons.cluster.group.Group;
import io.raftlessons.cluster.partition.PartitionOptions;
import io.raftlessons.cluster.partition.Partitions;
import io.raftlessons.cluster.raft.MemberNames;
import io.raftlessons.cluster.router.Router;
import io.raftlessons.cluster.services.calls.ServiceCalls;
import io.raftlessons.cluster.services.invoker.AttemptOptions;
import io.raftlessons.cluster.services.invoker.AttemptQueue;
import io.raftlessons.cluster.services.machine.Limits;
import io.raftlessons.cluster.services.machine.SuspensionRules;
import io.raftlessons.cluster.services.monitor.CallMonitor;
import io.raftlessons.cluster.state.ClusterMachine;
import io.raftlessons.replication.LogStore;
import io.raftlessons.replication.SegmentedLogStore;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.wire.Configuration;
import java.util.List;
import java.util.function.Function;

/**
 * A node without its network ports. It runs on any host, so the simulator tests the same node. A
 * {@link NodeBuilder} starts it.
 *
 * @param log the log of the Raft server
 * @param machine the state machine of the Raft server
 * @param group the Raft group, which any node can call
 * @param version stays at the initial rule level until the owner of the node raises it
 * @param monitor reports calls of registered services that fail, once it is started
 * @param attempts the queue of the attempts that this node runs
 * @param client executes the calls of clients
 */
public record Node(
    LogStore log,
    ClusterMachine machine,
    Raft raft,
    Group group,
    Capacity capacity,
    ClusterVersion version,
    Partitions partitions,
    ServiceCalls services,
    CallMonitor monitor,
    AttemptQueue attempts,
    Router client) {
  /** Name of the directory with the log of the Raft server, below the node's directory. */
  static final String LOG = "log";

  /**
   * The settings of a node.
   *
   * @param first the first configuration of the cluster. A node that has data ignores it. If it is
   *     empty, a node without data waits until it is added to a cluster
   * @param maxCalls maximum number of calls of clients in progress
   * @param attempts how the services of invocations are called
   * @param memory the shares of the heap
   * @param logFiles returns the options of the log store in a directory
   * @param services the limits of registered services, which must be equal on all nodes
   */
  public record Setup(
      Raft.Setup raft,
      Configuration first,
      PartitionOptions partitions,
      SuspensionRules.Factory suspensions,
      int maxCalls,
      AttemptOptions attempts,
      MemoryBudget memory,
      Function<String, SegmentedLogStore.Options> logFiles,
      Limits services) {
    /**
     * Creates settings with a heap of this many bytes and the default limits for registered
     * services.
     */
    public Setup(
        Raft.Setup raft,
        Configuration first,
        PartitionOptions partitions,
        SuspensionRules.Factory suspensions,
        int maxCalls,
        AttemptOptions attempts,
        long heap,
        Function<String, SegmentedLogStore.Options> logFiles) {
      this(
          raft,
          first,
          partitions,
          suspensions,
          maxCalls,
          attempts,
          new MemoryBudget(heap),
          logFiles,
          Limits.defaults());
    }
  }

  /** Returns whether this node knows the Raft leader. May be called on any thread. */
  public boolean knowsLeader() {
    return !raft.status().leader().isEmpty();
  }

  /** Returns the names of all members of the cluster. */
  List<String> members() {
    return new MemberNames(raft).all();
  }
}
