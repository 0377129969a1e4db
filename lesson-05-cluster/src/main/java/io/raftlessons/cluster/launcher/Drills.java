package io.raftlessons.cluster.launcher;

import io.raftlessons.cluster.config.ClusterConfig;
import java.util.Collection;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Causes faults in the running cluster, and writes to it meanwhile. Thread-safe. */
final class Drills implements AutoCloseable {
  /** The commands of the cluster page begin with this. They work only with {@code --chaos}. */
  static final String PREFIX = "drill-";

  private final ClusterConfig config;
  private final Collection<LocalNode> nodes;
  private final boolean allowed;

  /** The clients that run or have run last; null if there were none yet. */
  private volatile @Nullable TestClients clients;

  /**
   * @param allowed whether the user has started the cluster with {@code --chaos}
   */
  Drills(ClusterConfig config, Collection<LocalNode> nodes, boolean allowed) {
    this.config = config;
    this.nodes = nodes;
    this.allowed = allowed;
  }

  void requireAllowed() {
    if (!allowed) {
      throw new CommandException(
          "this cluster does not allow drills: start it with 'cluster up --chaos'");
    }
  }

  /** Starts clients that write to the cluster. Returns a message for the user. */
  synchronized String startClients() {
    TestClients last = clients;
    if (last != null && last.running()) {
      throw new CommandException("the test clients are writing already");
    }
    clients = new TestClients(config, nodes.stream().map(LocalNode::number).toList());
    return TestClients.COUNT + " test clients write to the cluster";
  }

  /** Stops the clients. Returns a message for the user. */
  synchronized String stopClients() {
    TestClients last = clients;
    if (last == null || !last.running()) {
      throw new CommandException("no test clients are writing");
    }
    last.close();
    return "the test clients have stopped";
  }

  /** Returns the state of the nodes and of the test clients, for the cluster page. */
  ObjectNode state() {
    ObjectNode state = JsonMapper.shared().createObjectNode().put("allowed", allowed);
    ArrayNode list = state.putArray("nodes");
    for (LocalNode node : nodes) {
      list.addObject()
          .put("name", node.name())
          .put("running", node.running())
          .put("stopping", node.stopping())
          .put("isolated", node.isolated())
          .put("end", node.end());
    }
    TestClients last = clients;
    if (last != null) {
      last.write(state.putObject("clients"));
    }
    return state;
  }

  @Override
  public synchronized void close() {
    if (clients != null) {
      clients.close();
    }
  }
}
