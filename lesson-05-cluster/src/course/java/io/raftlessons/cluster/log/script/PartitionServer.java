package io.raftlessons.cluster.log.script;

import io.raftlessons.cluster.log.wire.CopyChange;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.course.trace.SegmentMessageText;
import io.raftlessons.runtime.Host;
import io.raftlessons.script.Actor;
import io.raftlessons.script.Server;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A node with its copies of a partition's log. The participant {@link #RAFT} stands for the Raft
 * group that stores the chain.
 */
final class PartitionServer implements Server {
  static final String RAFT = SegmentMessageText.RAFT;

  private final SharedLog shared;

  /** The changes of copies that are on this node's disk. */
  private final List<CopyChange> disk = new ArrayList<>();

  private final ChainStore chains = new ChainStore();
  private @Nullable PartitionNode node;

  private PartitionServer(SharedLog shared) {
    this.shared = shared;
  }

  static Server.Factory factory() {
    SharedLog shared = new SharedLog();
    return told -> new PartitionServer(shared);
  }

  @Override
  public void start(RaftConfig config, Collection<String> voters, Host host, Actor observer) {
    if (config.localId().equals(RAFT)) {
      chains.start(List.copyOf(voters), host, observer);
    } else {
      node = new PartitionNode(config.localId(), List.copyOf(voters), disk, shared, host, observer);
    }
  }

  /** Returns the running node, or the last one if it has crashed. */
  PartitionNode node() {
    if (node == null) {
      throw new IllegalStateException(RAFT + " stores no records");
    }
    return node;
  }

  @Override
  public OptionalLong timer() {
    return node == null ? OptionalLong.empty() : node.timer();
  }

  @Override
  public void storeTerm(long currentTerm) {
    throw new UnsupportedOperationException("the log of a partition has no terms");
  }
}
