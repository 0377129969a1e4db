package io.raftlessons.election;

import io.raftlessons.core.Driver;
import io.raftlessons.core.Effect.RoleChanged;
import io.raftlessons.core.Effect.SaveHardState;
import io.raftlessons.core.Electorate;
import io.raftlessons.core.Gate;
import io.raftlessons.core.HardStateWriter;
import io.raftlessons.core.LogView;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.RaftCore;
import io.raftlessons.core.Role;
import io.raftlessons.core.Standing;
import io.raftlessons.core.StepObserver;
import io.raftlessons.runtime.Host;
import io.raftlessons.runtime.Internal;
import io.raftlessons.runtime.StableStore;
import io.raftlessons.wire.HardState;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A server that elects a leader and does nothing else: the complete program of lesson 1. All
 * methods are thread-safe.
 */
@Internal
public final class ElectionNode {
  private final RaftConfig config;
  private final Electorate electorate;
  private final Host host;
  private final Driver driver;
  private final Standing standing;
  private final CompletableFuture<@Nullable Void> stopped = new CompletableFuture<>();

  /**
   * Starts a server.
   *
   * @param voters the ids of all servers of the group, including this one
   * @param stored the content of {@code stable} at the start
   * @param stable the store of the hard state; it is written on the I/O loop, and the caller closes
   *     it after {@link #shutdown}
   * @param factory {@code ReferenceElection::new} or a student's class
   */
  public static ElectionNode start(
      RaftConfig config,
      Collection<String> voters,
      HardState stored,
      StableStore stable,
      Host host,
      Election.Factory factory,
      StepObserver observer) {
    ElectionNode node =
        new ElectionNode(
            config.agreeWith(host.transport()), voters, stored, stable, host, factory, observer);
    host.loop("raft").whenClosed(node::stop);
    host.loop("io").whenClosed(node::lastWriteEnded);
    node.driver.start();
    return node;
  }

  private ElectionNode(
      RaftConfig config,
      Collection<String> voters,
      HardState stored,
      StableStore stable,
      Host host,
      Election.Factory factory,
      StepObserver observer) {
    this.config = config;
    this.host = host;
    electorate = Electorate.fixed(voters);
    if (!electorate.votes(config.localId())) {
      throw new IllegalArgumentException(config.localId() + " is not among the voters " + voters);
    }
    standing = new Standing(stored.getCurrentTerm(), host.observerCallbacks());
    Election election = factory.create(config, LogView.EMPTY, electorate, Gate.OPEN, host.random());
    RaftCore core =
        new RaftCore(
            config,
            stored,
            List.of(election, new Heartbeats(config, electorate)),
            host.loop("raft").now());
    driver = new Driver(host, core, config, observer, standing::failed);
    driver.on(RoleChanged.class, standing::changed);
    driver.writes(
        SaveHardState.class,
        new HardStateWriter(stable),
        (step, write) -> election.persisted(step, write.state()));
  }

  /** Returns the role of this server after its last change. */
  public Role state() {
    return standing.status().role();
  }

  /** Returns the id of the leader, if it is known. */
  public Optional<String> leader() {
    return standing.leader();
  }

  public long term() {
    return standing.status().term();
  }

  public Standing.Status status() {
    return standing.status();
  }

  /**
   * Returns why the server stopped by itself, if it did: a store failed, or the core found a
   * contradiction.
   */
  public Optional<Throwable> failure() {
    return standing.failure();
  }

  /**
   * Returns the values that HashiCorp Raft's Stats has under the same keys, as far as lesson 1
   * knows them.
   */
  public Map<String, String> stats() {
    Standing.Status now = standing.status();
    Map<String, String> stats = new TreeMap<>();
    stats.put("state", standing.stateOf(now));
    stats.put("term", Long.toString(now.term()));
    stats.put("leader", now.leader());
    stats.put("num_peers", Integer.toString(electorate.members().size() - 1));
    stats.put("failure", now.failure().map(Throwable::toString).orElse("none"));
    return stats;
  }

  /**
   * Registers an observer that is called at every change of role, term or leader, and when the
   * server stops by itself, in order, on the callbacks executor.
   */
  public void observe(Consumer<Standing.Status> observer) {
    standing.observe(observer);
  }

  /**
   * Stops this server for good. The future completes when the last write has ended. After that the
   * server reports itself as a follower without a leader. Idempotent.
   */
  public CompletableFuture<@Nullable Void> shutdown() {
    host.loop("raft").execute(this::stop);
    return stopped;
  }

  private void stop() {
    driver.stop();
    standing.stopped();
    host.loop("io").execute(this::lastWriteEnded);
  }

  private void lastWriteEnded() {
    host.callbacks().execute(() -> stopped.complete(null));
  }

  /** Returns this server's id. */
  public String id() {
    return config.localId();
  }
}
