package io.raftlessons.cluster.node;

import io.raftlessons.cluster.log.RuleLevel;
import io.raftlessons.runtime.GrpcTransport;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps nodes of earlier versions out of a cluster whose log they would apply in another way. The
 * state of such a node would differ from that of the other nodes. Thread-safe.
 */
final class MemberVersions {
  private static final String REFUSAL =
      "an earlier version could apply the calls of this cluster in another way. Upgrade all nodes to"
          + " the same version";

  private final String self;
  private final GrpcTransport transport;

  private volatile boolean hasSeenEarlierVersion;

  MemberVersions(String self, GrpcTransport transport) {
    this.self = self;
    this.transport = transport;
  }

  /** Disconnects the nodes that do not know a level. The levels must come in ascending order. */
  void refuseVersionsBefore(RuleLevel level) {
    transport.refuseVersionsBelow(level.contentVersion(), REFUSAL);
  }

  /** Names a member that has an earlier version or may have one, and says what to do. */
  Optional<String> otherVersion(Collection<String> members) {
    Set<String> current = new TreeSet<>(transport.currentPeers());
    current.add(self);
    Set<String> earlier = transport.earlierPeers();
    if (!earlier.isEmpty()) {
      hasSeenEarlierVersion = true;
    }
    return otherVersion(members, current, earlier);
  }

  /** Returns whether {@link #otherVersion} has found an earlier version since this node started. */
  boolean hasSeenEarlierVersion() {
    return hasSeenEarlierVersion;
  }

  static Optional<String> otherVersion(
      Collection<String> members, Set<String> current, Set<String> earlier) {
    return members.stream()
        .filter(name -> !current.contains(name))
        .findFirst()
        .map(
            name ->
                earlier.contains(name)
                    ? name + " runs an earlier version. Upgrade all nodes"
                    : name + " does not answer, so its version is unknown. Start it or remove it");
  }

  /** Returns one sentence for each node that is refused. */
  List<String> problems() {
    return transport.peersOfRefusedVersions().stream()
        .map(name -> name + " is disconnected, because it runs an earlier version. Upgrade it")
        .toList();
  }
}
