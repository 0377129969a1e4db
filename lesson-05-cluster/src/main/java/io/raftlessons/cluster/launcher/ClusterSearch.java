package io.raftlessons.cluster.launcher;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.config.Settings.Listener;
import io.raftlessons.cluster.http.AddressRace;
import io.raftlessons.cluster.operator.CreationClaim;
import io.raftlessons.cluster.operator.NodeCalls;
import io.raftlessons.cluster.operator.OperatorClient;
import io.raftlessons.cluster.operator.OperatorException;
import io.raftlessons.cluster.operator.wire.Identity;
import io.raftlessons.runtime.Address;
import io.raftlessons.runtime.GrpcReasons;
import io.raftlessons.runtime.Reasons;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the running cluster that a node without data belongs to, or decides to create one.
 *
 * <p>Several nodes may be allowed to create the cluster. Each announces a {@link CreationClaim}
 * first, and creates the cluster only if it sees no other claim afterwards. Of two nodes that reach
 * each other, the later one therefore sees the earlier one. If both see each other, the one with
 * the higher id withdraws its claim.
 *
 * <p>A node that does not answer may have data. A node therefore creates the cluster only while all
 * listed nodes answer that they have none, or as many as {@link Settings#BOOTSTRAP_EXPECT} says.
 */
final class ClusterSearch {
  /** Number of rounds in a row in which a node must find nobody before it creates a cluster. */
  private static final int ROUNDS_BEFORE_CREATION = 3;

  /**
   * The same number after this node has withdrawn for another one. The other node does not answer
   * between the end of its claim and the start of its own server.
   */
  private static final int ROUNDS_AFTER_WITHDRAWAL = 15;

  /** Time between two rounds. */
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** Number of rounds after which the log says again that the node is waiting. */
  private static final int ROUNDS_PER_MESSAGE = 30;

  private static final Logger log = LoggerFactory.getLogger(ClusterSearch.class);

  private final ClusterConfig config;
  private final NodeCalls calls;

  private final CreationClaim claim;
  private final Duration pause;

  /** Learns after each round why the node still waits. */
  interface WaitListener {
    /**
     * @param step continues the sentence "The node is ..."
     */
    void waits(String step) throws IOException;
  }

  private WaitListener listener = step -> {};

  /** What the addresses have answered in one round. */
  private static final class Round {
    /** Why each address has no cluster that this node can join. */
    final List<String> reasons = new ArrayList<>();

    /** The ids of the claims of other nodes. */
    final Set<String> rivals = new TreeSet<>();

    /** The names of the nodes without data, including this node. */
    final Set<String> emptyNodes = new TreeSet<>();

    /**
     * The addresses that have not answered, or whose node has seen a cluster. The address that this
     * node advertises is never among them.
     */
    final List<String> silent = new ArrayList<>();

    /** Whether a process accepts connections, but has not answered in time. */
    boolean hasSlowNode;

    /** Whether a listed node has entries of a cluster, or has not answered. */
    boolean mayHaveData;

    /** Returns whether all nodes have answered that they have no data and create no cluster. */
    boolean nobodyHasData() {
      return !mayHaveData && rivals.isEmpty();
    }
  }

  /**
   * @param claim remains announced if this node creates the cluster. The caller must close it just
   *     before the node binds its port
   */
  ClusterSearch(ClusterConfig config, NodeCalls calls, CreationClaim claim) {
    this(config, calls, claim, PAUSE);
  }

  ClusterSearch(ClusterConfig config, NodeCalls calls, CreationClaim claim, Duration pause) {
    this.config = config;
    this.calls = calls;
    this.claim = claim;
    this.pause = pause;
  }

  void reportTo(WaitListener newListener) {
    listener = newListener;
  }

  /**
   * Returns the identity of the cluster, or that of a new one if there is none and this node may
   * create it. Waits for a cluster if this node may not.
   *
   * @throws CommandException if this node cannot join the cluster
   * @throws IOException if a port of the node cannot be bound
   */
  ClusterIdentity findOrCreate() throws IOException, InterruptedException {
    int expected = config.expectedNodes();
    if (config.autoProvision() && config.metadataAddresses().size() + 1 < expected) {
      throw new CommandException(
          String.format(
              Locale.ROOT,
              "%s is %d, but this node does not know so many nodes: list all of them in %s",
              Settings.BOOTSTRAP_EXPECT.variable(),
              expected,
              Settings.METADATA_ADDRESSES.variable()));
    }
    if (config.metadataAddresses().isEmpty()) {
      if (!config.autoProvision()) {
        throw new CommandException(
            "there is no data in %s: set RAFT_AUTO_PROVISION=true to create a new cluster, or RAFT_METADATA_CLIENT__ADDRESSES to join one"
                .formatted(config.dataDirectory()));
      }
      claim.announce(); // Other nodes may have the address of this one.
      return ClusterIdentity.create(config.clusterName());
    }
    boolean mayCreate = config.autoProvision();
    if (mayCreate) {
      claim.announce(); // Without a claim, the others would report that nobody creates a cluster.
    } else {
      claim.listen(); // The node that creates the cluster may list more nodes than this one does.
    }
    int roundsNeeded = ROUNDS_BEFORE_CREATION;
    int roundsAlone = 0;
    int pauses = 0;
    boolean wasStuck = false;
    while (true) {
      Round round = new Round();
      round.emptyNodes.add(ClusterConfig.nodeName(config.thisNode()));
      Optional<ClusterIdentity> found = find(round);
      if (found.isPresent()) {
        mayCreate = false; // A cluster that stops answering still exists.
        claim.noteCluster();
        if (hasNoSuchMember(found.get(), round.reasons)) {
          claim.close();
          return found.get();
        }
      } else if (round.rivals.stream().anyMatch(rival -> rival.compareTo(claim.id()) < 0)) {
        claim.withdraw();
        roundsNeeded = ROUNDS_AFTER_WITHDRAWAL;
      } else if (mayCreate && !claim.isAnnounced()) {
        claim.announce();
        roundsAlone = 0; // Only rounds that begin after the announcement count.
        continue;
      } else if (mayCreate && lacksNodes(round)) {
        roundsAlone = 0;
        round.reasons.add(explainLack(round));
      } else if (mayCreate) {
        roundsAlone = round.rivals.isEmpty() && !round.hasSlowNode ? roundsAlone + 1 : 0;
        if (roundsAlone >= roundsNeeded) {
          return ClusterIdentity.create(config.clusterName());
        }
      }
      boolean isStuck = round.nobodyHasData() && (!mayCreate || !round.silent.isEmpty());
      if (isStuck) {
        round.reasons.add(wayOut(found.isPresent()));
      } else if (found.isPresent()) {
        round.reasons.add(
            "start the other members. Only if the disks of a majority are lost forever, see 'cluster recover --help'");
      }
      String step =
          "waiting for a cluster that this node can join: " + String.join("; ", round.reasons);
      listener.waits(step);
      if (pauses++ % ROUNDS_PER_MESSAGE == 0 || (isStuck && !wasStuck)) {
        log.info("{}", step);
      }
      wasStuck = isStuck;
      Thread.sleep(pause.toMillis());
    }
  }

  /**
   * Returns whether too few nodes have answered that they have no data. The default counts no
   * names, because a list may lack this node, or may contain another node twice.
   */
  private boolean lacksNodes(Round round) {
    return config
        .get(Settings.BOOTSTRAP_EXPECT)
        .map(expected -> round.emptyNodes.size() < expected)
        .orElse(!round.silent.isEmpty());
  }

  private String explainLack(Round round) {
    return String.format(
        Locale.ROOT,
        "this node creates no cluster yet, because %s. Start the other nodes, or correct %s. Only if the cluster has never existed, set %s (%s) to %d, the number of nodes that run without data (%s)",
        round.silent.isEmpty()
            ? "it expects " + config.expectedNodes() + " nodes"
            : "nodes with data may be at " + String.join(", ", round.silent),
        Settings.METADATA_ADDRESSES.name(),
        Settings.BOOTSTRAP_EXPECT.name(),
        Settings.BOOTSTRAP_EXPECT.variable(),
        round.emptyNodes.size(),
        String.join(", ", round.emptyNodes));
  }

  /**
   * Says what to do if no listed node has data, and this node cannot create a cluster.
   *
   * @param hasJoiners whether nodes have begun to join a cluster whose members have lost their data
   */
  private static String wayOut(boolean hasJoiners) {
    return "no node in %s has data. If another node has the data, add it to that list. Otherwise stop all nodes, %sand start them with %s on one of them. To begin with a backup or a snapshot instead of an empty cluster, see 'cluster restore --help'"
        .formatted(
            Settings.METADATA_ADDRESSES.name(),
            hasJoiners ? "move their data directories away, " : "",
            Settings.AUTO_PROVISION.flag());
  }

  private Optional<ClusterIdentity> find(Round round) {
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
        round.mayHaveData |= !identity.getWithoutData();
        cluster =
            new ClusterIdentity(
                identity.getClusterName(), identity.getCluster(), true, identity.getPartitions());
      } catch (StatusRuntimeException e) {
        noteFailure(round, address, e);
      }
    }
    if (found.size() > 1) {
      throw new CommandException(
          "there is more than one cluster '%s': different ones answer at %s. Delete nothing. 'cluster doctor --admin' with the URLs of all nodes shows which one has a majority"
              .formatted(config.clusterName(), String.join(" and ", found.values())));
    }
    return Optional.ofNullable(cluster);
  }

  private void noteFailure(Round round, String address, StatusRuntimeException failure) {
    String why = GrpcReasons.of(failure.getStatus());
    Optional<String> id = CreationClaim.idIn(failure);
    Optional<String> emptyNode = CreationClaim.emptyNodeIn(failure);
    boolean isJoining = CreationClaim.isFromJoiningNode(failure);
    emptyNode.ifPresent(round.emptyNodes::add);
    if (emptyNode.isEmpty()
        && !address.equalsIgnoreCase(config.advertised(config.thisNode(), Listener.NODE))) {
      round.silent.add(address);
      round.mayHaveData |= !isJoining;
    }
    if (id.isPresent()) {
      if (!id.get().equals(claim.id())) {
        round.rivals.add(id.get());
        round.reasons.add("%s at %s".formatted(why, address));
      }
    } else if (emptyNode.isPresent() || isJoining) {
      round.reasons.add("%s at %s".formatted(why, address));
    } else if (failure.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED && listens(address)) {
      round.hasSlowNode = true;
      round.reasons.add(address + " accepts connections, but has not answered yet");
    } else {
      round.reasons.add("no answer from %s (%s)".formatted(address, why));
    }
  }

  private static boolean listens(String address) {
    Address at = Address.parse(address);
    return AddressRace.accepts(at.host(), at.port(), PatientClient.CONNECT_LIMIT);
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
            String.format(
                Locale.ROOT,
                "%s is a member of cluster '%s', but %s is empty. Check the directory, and that no other machine uses this name. If its data is lost, remove the old member with 'cluster remove %d --admin URL' and start the node again",
                name,
                cluster.name(),
                config.dataDirectory(),
                number));
      }
      return true;
    } catch (OperatorException e) {
      reasons.add(Reasons.of(e));
      return false;
    }
  }
}
