package io.raftlessons.membership;

import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.membership.MembershipEffect.ChangeDone;
import io.raftlessons.membership.MembershipEffect.ChangeFailed;
import io.raftlessons.membership.MembershipEffect.ConfigurationChanged;
import io.raftlessons.membership.MembershipEffect.TransferDone;
import io.raftlessons.membership.MembershipEffect.TransferFailed;
import io.raftlessons.replication.AbstractReplicationNode;
import io.raftlessons.replication.OpenCalls;
import io.raftlessons.replication.RaftException;
import io.raftlessons.replication.Replica;
import io.raftlessons.replication.Replication;
import io.raftlessons.replication.ServerFuture;
import io.raftlessons.runtime.Host;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Server;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The calls that every server of a group with changing members offers. The servers of lessons 3 and
 * 4 extend this class. All methods are thread-safe. Futures complete on the host's callbacks
 * executor.
 *
 * <p>The calls are those of HashiCorp's library, with these differences:
 *
 * <ul>
 *   <li>{@code addVoter} lets a server catch up before it gets its vote.
 *   <li>{@code prevIndex} is usable, because {@link #getConfiguration} returns the correct index.
 *   <li>A timeout covers the whole call, and its exception says how far the change came.
 *   <li>A change without an effect is answered without a log entry.
 *   <li>An {@link #addVoter} that repeats an open call shares the result of that call.
 * </ul>
 */
public abstract class AbstractMembershipNode extends AbstractReplicationNode {
  private static final Logger LOG = LoggerFactory.getLogger(AbstractMembershipNode.class);

  private final ServerParts parts;
  private final Replica replica;
  private final OpenCalls<ServerFuture<ChangeResult>> changes;
  private final OpenCalls<ServerFuture<@Nullable Void>> transfers;
  private final OpenCalls<ServerFuture<@Nullable Void>> bootstraps;
  private final LastTransfer lastTransfer;
  private final Observers observers;
  private final RefusedMembers refused = new RefusedMembers();
  private final GuardedTransport transport;
  private volatile ConfigurationStatus configuration;

  /**
   * @param replica runs these parts. The subclass starts it when the constructors have ended
   * @param refusal is called on the raft loop when this leader begins to refuse the disk of a
   *     member, with the id of the member and the reason
   */
  protected AbstractMembershipNode(
      ServerParts parts, Replica replica, Host host, BiConsumer<String, MemberRefusal> refusal) {
    super(replica);
    this.parts = parts;
    this.replica = replica;
    changes = new OpenCalls<>(replica);
    transfers = new OpenCalls<>(replica);
    bootstraps = new OpenCalls<>(replica);
    lastTransfer = new LastTransfer(replica, parts.membership());
    configuration = ConfigurationStatus.of(parts.history());
    transport = new GuardedTransport(host.transport());
    host.transport().leadership(() -> state() == Role.LEADER);
    warnOfNewAddresses(Configuration.getDefaultInstance(), configuration.latest());
    transport.members(configuration.latest());
    if (parts.membership() instanceof AbstractMembership membership) {
      // A server refuses the wake-up only if it has stopped, or has many steps to run anyway.
      membership.checkMovesWith(host.transport(), () -> replica.call(step -> {}, notQueued -> {}));
    }
    observers = new Observers(host.observerCallbacks(), configuration.latest());
    replica.on(ConfigurationChanged.class, this::configurationChanged);
    replica.on(
        ChangeDone.class,
        done -> {
          ChangeResult result = new ChangeResult(done.index(), done.configuration(), done.logged());
          changes.end(done.requestId(), call -> call.succeed(result));
        });
    replica.on(
        ChangeFailed.class,
        failed -> changes.fail(failed.requestId(), MembershipException.of(failed, unreachable())));
    replica.on(TransferDone.class, this::transferDone);
    replica.on(TransferFailed.class, this::transferFailed);
    observers.observe(replica);
    refused.observe(replica, refusal);
  }

  private void transferDone(TransferDone done) {
    transfers.end(done.requestId(), call -> call.succeed(null));
    lastTransfer.done(done);
  }

  private void transferFailed(TransferFailed failed) {
    lastTransfer.failed(failed); // first, so that the program's next attempt comes too late
    transfers.fail(failed.requestId(), MembershipException.of(failed));
  }

  /** Returns which members the transport cannot reach, and why; "" if there are none. */
  private String unreachable() {
    Configuration latest = configuration.latest();
    return transport.unreachable().entrySet().stream()
        .filter(peer -> Configurations.find(latest, peer.getKey()) != null)
        .map(peer -> peer.getKey() + " at " + peer.getValue())
        .collect(Collectors.joining("; "));
  }

  /**
   * Logs each new address that the transport cannot use. Such an address is no error, because it
   * may be a label for which the program gives the transport the real address later.
   */
  private void warnOfNewAddresses(Configuration before, Configuration after) {
    for (Server server : after.getServersList()) {
      Server known = Configurations.find(before, server.getId());
      if (known == null || !known.getAddress().equals(server.getAddress())) {
        transport
            .addressProblem(server.getId(), server.getAddress())
            .ifPresent(problem -> LOG.warn("{} may be unreachable: {}", server.getId(), problem));
      }
    }
  }

  private void configurationChanged(ConfigurationChanged changed) {
    warnOfNewAddresses(configuration.latest(), changed.latest());
    configuration =
        new ConfigurationStatus(
            changed.latest(), changed.latestIndex(), changed.committed(), changed.committedIndex());
    transport.members(changed.latest());
    observers.configuration(changed.latest());
  }

  /**
   * Writes the first configuration of a running server that has no state.
   *
   * @return a future that completes when the configuration is on disk. It fails with a {@link
   *     MembershipException} with the reason INVALID in these cases: the configuration is invalid,
   *     this server is not one of its voters, or the server already has a state. After {@link
   *     RaftException.Shutdown}, the disk may or may not have the configuration
   */
  public CompletableFuture<@Nullable Void> bootstrapCluster(Configuration first) {
    Objects.requireNonNull(first, "first");
    return bootstraps.make(
        new ServerFuture<>(replica),
        (step, id) -> {
          Optional<String> refused = parts.membership().bootstrap(step, first);
          if (refused.isPresent()) {
            bootstraps.fail(id, MembershipException.invalid(refused.get()));
          } else {
            replica.afterFirstLogWrite(() -> bootstraps.end(id, call -> call.succeed(null)));
          }
        });
  }

  /**
   * Runs a function in a step of the raft loop and returns its result.
   *
   * @param question may throw a {@link RaftException}, with which the future then fails
   */
  private <T extends @Nullable Object> CompletableFuture<T> ask(Function<Step, T> question) {
    ServerFuture<T> future = new ServerFuture<>(replica);
    replica.call(
        step -> {
          try {
            future.succeed(question.apply(step));
          } catch (RaftException refused) {
            future.fail(refused);
          }
        },
        future::completeExceptionally);
    return future;
  }

  /**
   * Makes a server a voter. A new server or a nonvoter first gets the log, and then its vote when
   * it has caught up (thesis 4.2.1). If the server is a voter already, only its address changes. If
   * nothing has to change, the answer is only what this leader believes; see {@link ChangeResult}.
   *
   * <p>A call that repeats an open one gets the same result, but has its own timeout. While a
   * server is being added, {@link #removeServer} ends the addition, and any other change of that
   * server fails with INVALID.
   *
   * <p>Before it changes the address of a member, the leader asks who answers there. The call fails
   * with INVALID and changes nothing if that is another server with the member's id: one with
   * another disk, or a second process while the member runs. If nobody answers, the address
   * changes. So start a new server before you add it.
   *
   * @param address the "host:port" of the server. If the transport cannot use it, this server logs
   *     a warning, because the program may still give the transport the real address. But the call
   *     fails with INVALID if it would move a member from a usable address to such an address
   * @param prevIndex the log index of the configuration on which the caller bases the change. If it
   *     is not the newest one, the call fails with CONFLICT. 0 accepts any configuration. This is
   *     checked for the first log entry of the change, but not for the later entry that gives the
   *     server its vote
   * @param timeout the longest time for the whole change; zero for no limit. An entry that is in
   *     the log by then may still be committed
   * @return a future that fails with a {@link RaftException}. A {@link MembershipException} says
   *     how far the change came
   */
  public CompletableFuture<ChangeResult> addVoter(
      String id, String address, long prevIndex, Duration timeout) {
    return change(new Change.AddVoter(id, address), prevIndex, timeout);
  }

  /**
   * Adds a server that gets the log but does not vote. A voter keeps its vote. Parameters and
   * errors are those of {@link #addVoter}.
   */
  public CompletableFuture<ChangeResult> addNonvoter(
      String id, String address, long prevIndex, Duration timeout) {
    return change(new Change.AddNonvoter(id, address), prevIndex, timeout);
  }

  /**
   * Takes away the vote of a server, which still gets the log. Until that server knows that the
   * change is committed, it may still be elected, and then leads only until it has committed the
   * change. Parameters and errors are those of {@link #addVoter}.
   */
  public CompletableFuture<ChangeResult> demoteVoter(String id, long prevIndex, Duration timeout) {
    return change(new Change.DemoteVoter(id), prevIndex, timeout);
  }

  /**
   * Removes a server. A leader that removes itself leads until the change is committed, and then
   * steps down. The caller must shut it down, but only after a success: if the call fails, the
   * server may stay a member. Parameters and errors are those of {@link #addVoter}. If the server
   * is not a member, the answer is only what this leader believes.
   */
  public CompletableFuture<ChangeResult> removeServer(String id, long prevIndex, Duration timeout) {
    return change(new Change.RemoveServer(id), prevIndex, timeout);
  }

  private CompletableFuture<ChangeResult> change(Change change, long prevIndex, Duration timeout) {
    Objects.requireNonNull(timeout, "timeout"); // here, so that the caller gets the exception
    return changes.make(
        new ServerFuture<>(replica),
        (step, id) ->
            parts
                .membership()
                .change(step, id, change, prevIndex, OpenCalls.deadline(step.now(), timeout)));
  }

  /** Returns the configurations that this server knows. */
  public ConfigurationStatus getConfiguration() {
    return configuration;
  }

  /**
   * Transfers leadership to the voter with the most complete log (thesis 3.10). The leader refuses
   * proposals during the transfer. It prefers voters that it has heard within an election timeout,
   * and among equal logs the one that it has heard last.
   *
   * <p>The future completes when this server has stepped down for a higher term. Usually that is
   * the target's election, but this server does not know the winner yet. A leader that must leave
   * anyway, because it was removed or its disk hangs, does not wait for that term. Its future
   * completes when it has told the target to campaign.
   *
   * @return a future that fails with a {@link RaftException}. A {@link MembershipException} has the
   *     reason LEADERSHIP_LOST if this server has stepped down for want of a quorum, and TIMEOUT if
   *     it still leads after an election timeout. In both cases, a late message can still make the
   *     target the leader
   */
  public CompletableFuture<@Nullable Void> leadershipTransfer() {
    return transfer("");
  }

  /** Transfers leadership like {@link #leadershipTransfer()}, but to a certain voter. */
  public CompletableFuture<@Nullable Void> leadershipTransferToServer(String id) {
    if (id.isEmpty()) {
      throw new IllegalArgumentException("the server id must not be empty");
    }
    return transfer(id);
  }

  private CompletableFuture<@Nullable Void> transfer(String target) {
    return transfers.make(
        new ServerFuture<>(replica), (step, id) -> parts.membership().transfer(step, id, target));
  }

  /**
   * Returns the members as this leader sees them, in the order of the configuration.
   *
   * @return a future that fails with a {@link RaftException}
   */
  public CompletableFuture<List<MemberStatus>> members() {
    return ask(this::members);
  }

  private List<MemberStatus> members(Step step) {
    if (step.role() != Role.LEADER) {
      throw new RaftException.NotLeader(step.leader());
    }
    Replication replication = parts.replication();
    long last = indexes().lastLogIndex();
    List<MemberStatus> members = new ArrayList<>();
    for (Server server : parts.history().latest().getServersList()) {
      String id = server.getId();
      if (id.equals(step.self())) {
        members.add(new MemberStatus(server, last, 0, 0));
      } else {
        long match =
            replication.followers().contains(id) ? replication.progress(id).matchIndex() : 0;
        members.add(
            new MemberStatus(
                server, match, Math.max(0, last - match), step.now() - step.heardAt(id)));
      }
    }
    return members;
  }

  /**
   * Returns the members whose votes and acknowledgements this leader refuses, with the reasons. The
   * disk of such a member is not the one with which it joined, or it was restored to an older
   * state. Empty if this server is not the leader.
   */
  public SortedMap<String, String> refusedMembers() {
    return refused.byMember();
  }

  /**
   * Registers an observer that gets all changes from now on, in order. If it throws an exception,
   * the host logs it. While the observer is blocked, it gets no further changes. {@link Observer}
   * stores them so that your own thread can read them. If the server has already stopped by itself,
   * the observer gets a {@link Observation.RaftState} with that failure.
   *
   * @return a task that removes the observer
   */
  public Runnable registerObserver(Consumer<Observation> observer) {
    return observers.register(observer);
  }

  /** Returns an object that tells when this server becomes leader or stops being leader. */
  public LeaderNotification leaderNotification() {
    return observers.leaderNotification();
  }

  /**
   * Returns an index for a read with the consistency of {@code level}. The future completes when
   * this server's state machine has applied everything up to that index. This works on any member
   * of the group, voter or not.
   *
   * <p>The call has no timeout, so set one with {@link CompletableFuture#orTimeout}. This is
   * necessary because a server that was removed may never answer; see {@link ReadLevel}.
   *
   * @return a future that fails with a {@link RaftException}. It is NotLeader if there is no leader
   *     to ask or this server is not a member, and LeadershipLost if the leader changed during the
   *     call. A failed call has no effect
   */
  public CompletableFuture<Long> readIndex(ReadLevel level) {
    return replica.readIndex((step, id) -> parts.reads().read(step, id, level));
  }

  /**
   * Runs a query on the state machine like {@link #read(Supplier)}, but on any member and with the
   * consistency of {@code level}. Like {@link #readIndex(ReadLevel)}, the call has no timeout.
   */
  public <T extends @Nullable Object> CompletableFuture<T> read(
      ReadLevel level, Supplier<T> query) {
    return replica.read((step, id) -> parts.reads().read(step, id, level), query);
  }

  /**
   * Stops the server like {@link #shutdown}, but a leader first transfers its leadership, so that
   * the group can continue at once. If the transfer fails, the server stops anyway. It also stops
   * if the caller cancels the future or sets a timeout on it.
   *
   * <p>This method may be called repeatedly, and all calls share one transfer. If the program has
   * begun a transfer, the server waits for that one, and makes its own only if that one fails.
   */
  public CompletableFuture<@Nullable Void> shutdownGracefully() {
    // The server is also shut down if the transfer has failed, because its raft loop may resume.
    CompletableFuture<@Nullable Void> stopped =
        lastTransfer.begin().handle((none, failure) -> true).thenCompose(next -> shutdown());
    // A stage that its caller has completed never runs, so the caller gets a copy.
    return replica.joinableByMachine(stopped.copy());
  }

  /**
   * Returns statistics under HashiCorp's names, as far as lessons 1 to 3 have them, and two
   * additional ones about reads. While this server cannot connect to some members, {@code
   * unreachable_peers} names each with its address and the cause.
   */
  @Override
  public Map<String, String> stats() {
    Map<String, String> stats = configuration.stats(replica);
    String unreachable = unreachable();
    if (!unreachable.isEmpty()) {
      stats.put("unreachable_peers", unreachable);
    }
    return stats;
  }
}
