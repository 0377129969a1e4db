package io.raftlessons.cluster.operator;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftlessons.cluster.archive.Archive;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.operator.wire.AddServerRequest;
import io.raftlessons.cluster.operator.wire.Answer;
import io.raftlessons.cluster.operator.wire.AppliedLsns;
import io.raftlessons.cluster.operator.wire.ChangeServerRequest;
import io.raftlessons.cluster.operator.wire.Changed;
import io.raftlessons.cluster.operator.wire.Failed;
import io.raftlessons.cluster.operator.wire.HandedOver;
import io.raftlessons.cluster.operator.wire.IdentifyRequest;
import io.raftlessons.cluster.operator.wire.Identity;
import io.raftlessons.cluster.operator.wire.Member;
import io.raftlessons.cluster.operator.wire.MemberList;
import io.raftlessons.cluster.operator.wire.NotLeader;
import io.raftlessons.cluster.operator.wire.OperatorGrpc;
import io.raftlessons.cluster.operator.wire.Question;
import io.raftlessons.cluster.operator.wire.ReadSnapshotRequest;
import io.raftlessons.cluster.operator.wire.SnapshotPiece;
import io.raftlessons.cluster.operator.wire.SnapshotTaken;
import io.raftlessons.cluster.operator.wire.TransferRequest;
import io.raftlessons.core.Role;
import io.raftlessons.membership.Change;
import io.raftlessons.membership.ChangeResult;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MemberStatus;
import io.raftlessons.membership.MembershipEffect.Reached;
import io.raftlessons.membership.MembershipEffect.Reason;
import io.raftlessons.membership.MembershipException;
import io.raftlessons.replication.RaftException;
import io.raftlessons.runtime.Address;
import io.raftlessons.runtime.Reasons;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.snapshots.SnapshotSource;
import io.raftlessons.wire.Server;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers operators' requests. Changes of the membership and new snapshots work only while this
 * node is the leader; any node lets operators read its snapshots. Thread-safe.
 */
public final class OperatorService extends OperatorGrpc.OperatorImplBase {

  /** The longest limit that an operator can choose for a change. */
  private static final long LONGEST_MILLIS = Duration.ofMinutes(10).toMillis();

  /** Limit for verifying a snapshot, which fits into the heap. */
  private static final long OPEN_SECONDS = 60;

  /** How long a requested snapshot may make no progress. */
  private static final Duration STALL_LIMIT = Duration.ofMinutes(1);

  private static final int MAX_READERS = 2;

  private final Identity identity;
  private final long cluster;
  private final AtomicInteger reading = new AtomicInteger();
  private volatile Optional<Archive> archive = Optional.empty();
  private volatile Supplier<CompletableFuture<?>> beforeSnapshot =
      () -> CompletableFuture.completedFuture(null);
  private volatile Supplier<CompletableFuture<?>> handOver =
      () -> CompletableFuture.completedFuture(null);
  private volatile LongSupplier snapshotProgress = () -> 0;
  private volatile @Nullable Raft node;

  /** The check of membership changes; null until the partitions of this node have started. */
  private volatile @Nullable ChangeGuard guard;

  /**
   * @param identity contains the fingerprint that requests must contain
   */
  public OperatorService(Identity identity) {
    this.identity = identity;
    cluster = identity.getCluster();
  }

  /**
   * Starts to answer requests with the state of this Raft server. Earlier requests are refused.
   *
   * @param newArchive receives the node's snapshots, if there is one
   */
  public void serve(Raft node, Optional<Archive> newArchive) {
    archive = newArchive;
    this.node = node;
  }

  /** Refuses all further requests, so that their senders ask another node. */
  public void stopServing() {
    node = null;
  }

  /**
   * Sets the work that must finish before this node takes a snapshot that an operator requests.
   *
   * @param preparation starts the work; the future completes when the work has finished
   * @param progress returns a number that changes while that work or the snapshot makes progress
   */
  public void prepareSnapshots(Supplier<CompletableFuture<?>> preparation, LongSupplier progress) {
    snapshotProgress = progress;
    beforeSnapshot = preparation;
  }

  /**
   * Sets how this node gives up its partitions.
   *
   * @param partitions starts the handover; the future completes when the handover is over
   */
  public void handOverWith(Supplier<CompletableFuture<?>> partitions) {
    handOver = partitions;
  }

  /** Starts to accept changes of the membership. Callers retry earlier requests. */
  public void guardChangesWith(ChangeGuard newGuard) {
    guard = newGuard;
  }

  private ChangeGuard guard() {
    ChangeGuard present = guard;
    if (present == null) {
      throw new CallException(CallException.Outcome.NOT_DONE, "this node is starting");
    }
    return present;
  }

  @Override
  public void applied(Question request, StreamObserver<AppliedLsns> caller) {
    if (admit(request.getCluster(), caller) != null) {
      AppliedLsns.Builder lsns = AppliedLsns.newBuilder();
      ChangeGuard present = guard;
      if (present != null) {
        present.partitions().forEach(one -> lsns.putByPartition(one.id(), one.appliedLsn()));
      }
      caller.onNext(lsns.build());
      caller.onCompleted();
    }
  }

  @Override
  public void handOverPartitions(Question request, StreamObserver<HandedOver> caller) {
    if (admit(request.getCluster(), caller) != null) {
      handOver
          .get()
          .thenRun(
              () -> {
                caller.onNext(HandedOver.getDefaultInstance());
                caller.onCompleted();
              });
    }
  }

  @Override
  public void identify(IdentifyRequest request, StreamObserver<Identity> caller) {
    Raft raft = node;
    boolean isWithoutData = raft != null && raft.indexes().lastLogIndex() == 0;
    caller.onNext(identity.toBuilder().setWithoutData(isWithoutData).build());
    caller.onCompleted();
  }

  @Override
  public void members(Question request, StreamObserver<Answer> caller) {
    answer(
        request.getCluster(),
        caller,
        raft ->
            raft.members()
                .thenApply(all -> Answer.newBuilder().setMembers(list(raft, all)).build()));
  }

  private static MemberList list(Raft raft, List<MemberStatus> all) {
    MemberList.Builder list =
        MemberList.newBuilder()
            .setLeader(raft.id())
            .setTerm(raft.status().term())
            .setConfigurationIndex(raft.getConfiguration().latestIndex());
    for (MemberStatus member : all) {
      list.addMembers(
          Member.newBuilder()
              .setId(member.server().getId())
              .setAddress(member.server().getAddress())
              .setVoter(member.server().getSuffrage() == Server.Suffrage.VOTER)
              .setMatch(member.matchIndex())
              .setLag(member.lag())
              .setLastContactMillis(TimeUnit.NANOSECONDS.toMillis(member.lastContactNanos())));
    }
    return list.build();
  }

  @Override
  public void addVoter(AddServerRequest request, StreamObserver<Answer> caller) {
    add(request, caller, new Change.AddVoter(request.getId(), request.getAddress()));
  }

  @Override
  public void addNonvoter(AddServerRequest request, StreamObserver<Answer> caller) {
    add(request, caller, new Change.AddNonvoter(request.getId(), request.getAddress()));
  }

  private void add(AddServerRequest request, StreamObserver<Answer> caller, Change change) {
    Duration timeout = timeout(request.getTimeoutMillis());
    answer(
        request.getCluster(),
        caller,
        raft -> {
          requireUsable(request.getId(), request.getAddress());
          return make(raft, change, request.getPrevIndex(), timeout, request.getForce());
        });
  }

  /**
   * Checks that a server can be added. The check is strict, because every node must be able to use
   * an id and an address that are in the log.
   *
   * @throws IllegalArgumentException if the server cannot be added
   */
  static void requireUsable(String id, String address) {
    if (!id.matches("node-[1-" + Settings.MAX_NODES + "]")) {
      throw new IllegalArgumentException(
          "a node is called node-1 to node-" + Settings.MAX_NODES + ", not " + id);
    }
    Address.parse(address);
  }

  @Override
  public void demoteVoter(ChangeServerRequest request, StreamObserver<Answer> caller) {
    depart(request, caller, new Change.DemoteVoter(request.getId()));
  }

  @Override
  public void removeServer(ChangeServerRequest request, StreamObserver<Answer> caller) {
    depart(request, caller, new Change.RemoveServer(request.getId()));
  }

  private void depart(ChangeServerRequest request, StreamObserver<Answer> caller, Change change) {
    Duration timeout = timeout(request.getTimeoutMillis());
    answer(
        request.getCluster(),
        caller,
        raft -> make(raft, change, request.getPrevIndex(), timeout, request.getForce()));
  }

  private CompletableFuture<Answer> make(
      Raft raft, Change change, long prevIndex, Duration timeout, boolean force) {
    Supplier<CompletableFuture<ChangeResult>> make =
        force
            ? () -> raft.forceChange(change, prevIndex, timeout)
            : () -> guard().make(change, prevIndex, timeout);
    return guard().withWarning(change, make).thenApply(outcome -> changed(change.id(), outcome));
  }

  @Override
  public void checkDemotion(ChangeServerRequest request, StreamObserver<Answer> caller) {
    check(request, caller, new Change.DemoteVoter(request.getId()));
  }

  @Override
  public void checkRemoval(ChangeServerRequest request, StreamObserver<Answer> caller) {
    check(request, caller, new Change.RemoveServer(request.getId()));
  }

  private void check(ChangeServerRequest request, StreamObserver<Answer> caller, Change change) {
    Duration timeout = timeout(request.getTimeoutMillis());
    answer(
        request.getCluster(),
        caller,
        raft ->
            guard()
                .check(change, request.getPrevIndex(), timeout)
                .thenApply(index -> Answer.getDefaultInstance()));
  }

  /** Returns a duration of at least 1 ms, because 0 would mean to wait forever. */
  private static Duration timeout(long millis) {
    return Duration.ofMillis(Math.max(1, Math.min(LONGEST_MILLIS, millis)));
  }

  private static Answer changed(String id, ChangeGuard.Outcome outcome) {
    ChangeResult result = outcome.result();
    Changed changed =
        Changed.newBuilder()
            .setIndex(result.index())
            .setLogged(result.logged())
            .setWarning(outcome.warning().orElse(""))
            .setStanding(standing(Configurations.find(result.configuration(), id)))
            .build();
    return Answer.newBuilder().setChanged(changed).build();
  }

  private static Changed.Standing standing(@Nullable Server server) {
    if (server == null) {
      return Changed.Standing.NO_MEMBER;
    }
    return server.getSuffrage() == Server.Suffrage.VOTER
        ? Changed.Standing.VOTER
        : Changed.Standing.NONVOTER;
  }

  @Override
  public void transfer(TransferRequest request, StreamObserver<Answer> caller) {
    Answer done = Answer.newBuilder().setHandedOver(HandedOver.getDefaultInstance()).build();
    answer(
        request.getCluster(),
        caller,
        raft ->
            (request.getTarget().isEmpty()
                    ? raft.leadershipTransfer()
                    : raft.leadershipTransferToServer(request.getTarget()))
                .thenApply(nothing -> done));
  }

  @Override
  public void takeSnapshot(Question request, StreamObserver<Answer> caller) {
    answer(
        request.getCluster(),
        caller,
        raft ->
            raft.state() == Role.LEADER
                ? snapshot(raft).thenCompose(meta -> archived(meta, request))
                : CompletableFuture.failedFuture(
                    new RaftException.NotLeader(raft.status().leader())));
  }

  private CompletableFuture<SnapshotMeta> snapshot(Raft raft) {
    CompletableFuture<SnapshotMeta> taken =
        beforeSnapshot.get().thenCompose(ready -> raft.snapshot());
    String why =
        String.format(
            Locale.ROOT,
            "the snapshot of %s has made no progress for %d s. Check the disk and the log of that node",
            raft.id(),
            STALL_LIMIT.toSeconds());
    StallWatch.start(
        taken,
        snapshotProgress,
        STALL_LIMIT,
        () -> taken.completeExceptionally(new IOException(why)));
    return taken;
  }

  /**
   * Uploads the new snapshot to the archive, which ends an upload that stalls. Reports the snapshot
   * as taken even if the upload fails.
   */
  private CompletableFuture<Answer> archived(SnapshotMeta meta, Question request) {
    SnapshotTaken.Builder taken =
        SnapshotTaken.newBuilder()
            .setId(meta.getId())
            .setIndex(meta.getIndex())
            .setTerm(meta.getTerm())
            .setSize(meta.getSize());
    return archive
        .filter(present -> !request.getWithoutUpload())
        .map(
            present ->
                (request.getManual()
                        ? present.uploadManual().thenAccept(taken::addAllUnprotected)
                        : present.uploadNow())
                    .handle(
                        (uploaded, failure) ->
                            failure == null
                                ? taken.setArchive(present.status().destination())
                                : taken
                                    .setArchive(present.status().destination())
                                    .setNotArchived(
                                        String.valueOf(
                                            Reasons.of(CallException.causeOf(failure))))))
        .orElse(CompletableFuture.completedFuture(taken))
        .thenApply(done -> Answer.newBuilder().setSnapshotTaken(done).build());
  }

  /**
   * Sends a snapshot to the caller. Blocks while the snapshot is opened, because that reads and
   * verifies all of it.
   */
  @Override
  public void readSnapshot(ReadSnapshotRequest request, StreamObserver<SnapshotPiece> caller) {
    Raft raft = admit(request.getCluster(), caller);
    if (raft == null) {
      return;
    }
    if (reading.incrementAndGet() > MAX_READERS) {
      reading.decrementAndGet();
      String why = MAX_READERS + " snapshots are already being sent: try again later";
      caller.onError(Status.RESOURCE_EXHAUSTED.withDescription(why).asRuntimeException());
      return;
    }
    try {
      String id =
          request.getId().equals(OperatorClient.NEWEST)
              ? raft.latestSnapshot().map(SnapshotMeta::getId).orElse("")
              : request.getId();
      SnapshotSource source =
          SnapshotStream.awaitOpen(raft.openSnapshot(id), Duration.ofSeconds(OPEN_SECONDS));
      SnapshotStream.begin(
          source,
          request.getOffset(),
          (ServerCallStreamObserver<SnapshotPiece>) caller,
          reading::decrementAndGet);
    } catch (CompletionException | IOException e) {
      reading.decrementAndGet();
      caller.onError(notOpened(CallException.causeOf(e)).asRuntimeException());
    }
  }

  private static Status notOpened(Throwable cause) {
    return cause instanceof TimeoutException
        ? Status.DEADLINE_EXCEEDED.withDescription(
            String.format(
                Locale.ROOT,
                "the snapshot was not verified within %d s. Check the disk of that node",
                OPEN_SECONDS))
        : Status.NOT_FOUND.withDescription("this node has no such snapshot: " + Reasons.of(cause));
  }

  private void answer(
      long asked,
      StreamObserver<Answer> caller,
      Function<Raft, CompletableFuture<Answer>> question) {
    Raft raft = admit(asked, caller);
    if (raft != null) {
      CompletableFuture.completedFuture(raft)
          .thenCompose(question)
          .exceptionally(failure -> failed(raft, failure))
          .thenAccept(
              answer -> {
                caller.onNext(answer);
                caller.onCompleted();
              });
    }
  }

  /**
   * Returns the Raft server that answers the request. If the request is for another cluster, or
   * this node is still starting, sends the caller an error and returns null.
   */
  private @Nullable Raft admit(long asked, StreamObserver<?> caller) {
    Raft raft = node;
    if (asked != cluster) {
      String why = "this node belongs to another cluster";
      caller.onError(Status.PERMISSION_DENIED.withDescription(why).asRuntimeException());
      return null;
    } else if (raft == null) {
      String why = "this node is starting or stopping";
      caller.onError(Status.FAILED_PRECONDITION.withDescription(why).asRuntimeException());
    }
    return raft;
  }

  private static Answer failed(Raft raft, Throwable failure) {
    Throwable cause = CallException.causeOf(failure);
    if (cause instanceof RaftException.NotLeader elsewhere) {
      Server leader = Configurations.find(raft.getConfiguration().latest(), elsewhere.leader());
      NotLeader.Builder hint = NotLeader.newBuilder().setLeader(elsewhere.leader());
      if (leader != null) {
        hint.setAddress(leader.getAddress());
      }
      return Answer.newBuilder().setNotLeader(hint).build();
    }
    Failed.Builder failed = Failed.newBuilder().setWhy(Reasons.of(cause));
    if (cause instanceof RaftException.Busy
        || cause instanceof RaftException.TransferInProgress
        || cause instanceof CallException) {
      failed.setPassing(true);
    } else if (cause instanceof RaftException.Shutdown) {
      failed.setPassing(true).setPerhapsMade(true);
    } else if (cause instanceof MembershipException known) {
      failed.setPassing(known.reason() == Reason.LEADERSHIP_LOST);
      failed.setPerhapsMade(known.reached() != Reached.NOTHING);
    }
    return Answer.newBuilder().setFailed(failed).build();
  }
}
