package io.raftlessons.cluster.operator;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftlessons.cluster.operator.wire.AddServerRequest;
import io.raftlessons.cluster.operator.wire.Answer;
import io.raftlessons.cluster.operator.wire.ChangeServerRequest;
import io.raftlessons.cluster.operator.wire.Changed;
import io.raftlessons.cluster.operator.wire.IdentifyRequest;
import io.raftlessons.cluster.operator.wire.Identity;
import io.raftlessons.cluster.operator.wire.MemberList;
import io.raftlessons.cluster.operator.wire.NotLeader;
import io.raftlessons.cluster.operator.wire.OperatorGrpc;
import io.raftlessons.cluster.operator.wire.Question;
import io.raftlessons.cluster.operator.wire.ReadSnapshotRequest;
import io.raftlessons.cluster.operator.wire.SnapshotPiece;
import io.raftlessons.cluster.operator.wire.SnapshotTaken;
import io.raftlessons.cluster.operator.wire.TransferRequest;
import io.raftlessons.runtime.GrpcReasons;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/**
 * Sends operators' requests to the leader of a cluster. The first request may go to any node; the
 * client then follows the nodes' hints to the leader. The methods block and are used by one thread.
 */
public final class OperatorClient {
  /** Selects the newest snapshot of a node. */
  public static final String NEWEST = "";

  /**
   * How long a request looks for a leader: longer than an election takes, but not so long that a
   * change is made after the operator has given up. Commands repeat the request until their own
   * limit, which covers longer election timeouts.
   */
  public static final Duration LEADER_LIMIT = Duration.ofSeconds(5);

  /**
   * The deadline of calls whose duration depends on the size of the state; in effect there is none.
   * Such a call ends if it stalls, or if the pings of {@link NodeCalls} find the node dead.
   */
  private static final Duration NO_LIMIT = Duration.ofDays(365);

  /** Limit for the next piece of a snapshot. Before the first, the node verifies the snapshot. */
  private static final Duration STALL_LIMIT = Duration.ofMinutes(1);

  /** Time before the next node is asked. */
  private static final long PAUSE_MILLIS = 100;

  /**
   * Limit for a node that is asked whether it runs. A node that is down fails sooner, at the
   * connection, so this limit is generous: a slow node must not count as stopped.
   */
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);

  /** Time for the connection and the round trip, in addition to the time of the leader. */
  private static final long MARGIN_MILLIS = 5_000;

  private final long cluster;
  private final List<String> addresses;
  private final NodeCalls calls;
  private String last;
  private int next;
  private boolean force;

  /**
   * @param cluster the cluster's fingerprint
   * @param addresses addresses of some nodes, as "host:port"; not empty
   * @param calls sends the requests. The caller must close it
   */
  public OperatorClient(long cluster, List<String> addresses, NodeCalls calls) {
    this.cluster = cluster;
    this.calls = calls;
    this.addresses = List.copyOf(addresses);
    last = addresses.get(0);
  }

  /** Sets whether the leader makes this client's changes even if they would stop the cluster. */
  public void force(boolean isForced) {
    force = isForced;
  }

  /**
   * Asks a node to which cluster it belongs.
   *
   * @throws StatusRuntimeException if no node answers
   */
  public static Identity identify(String address, NodeCalls calls) {
    return calls
        .call(
            address,
            OperatorGrpc.getIdentifyMethod(),
            IdentifyRequest.getDefaultInstance(),
            ANSWER_LIMIT)
        .next();
  }

  /**
   * Returns whether a node of the cluster answers at an address, leader or not. Asks only once.
   *
   * @param cluster the cluster's fingerprint
   */
  public static boolean answers(long cluster, String address, NodeCalls calls) {
    Question question = Question.newBuilder().setCluster(cluster).build();
    try {
      calls.call(address, OperatorGrpc.getMembersMethod(), question, ANSWER_LIMIT);
      return true;
    } catch (StatusRuntimeException e) {
      return false;
    }
  }

  /**
   * Makes the node at an address hand over its partitions, and waits until that is over.
   *
   * @throws StatusRuntimeException if the node does not answer in time
   */
  public void handOverPartitions(String address, Duration limit) {
    Question question = Question.newBuilder().setCluster(cluster).build();
    calls.call(address, OperatorGrpc.getHandOverPartitionsMethod(), question, limit);
  }

  /**
   * Returns the members of the cluster from the leader.
   *
   * @param timeout how long to look for a leader, at most {@link #LEADER_LIMIT}
   * @throws OperatorException if no leader is found
   */
  public MemberList members(Duration timeout) throws InterruptedException {
    Question question = Question.newBuilder().setCluster(cluster).build();
    return ask(timeout, false, OperatorGrpc.getMembersMethod(), left -> question).getMembers();
  }

  /**
   * Adds a server, or changes its address. Returns when the server has the log, and its vote if it
   * gets one. A voter keeps its vote in any case.
   *
   * @param voter whether the server gets a vote
   * @param ifIndex makes the change only if the newest configuration has this index; 0 for any
   * @param timeout limit for the change at the leader
   * @throws OperatorException if no leader is found or the change does not complete in time
   */
  public Changed add(String id, String address, boolean voter, long ifIndex, Duration timeout)
      throws InterruptedException {
    AddServerRequest.Builder request =
        AddServerRequest.newBuilder()
            .setCluster(cluster)
            .setId(id)
            .setAddress(address)
            .setForce(force)
            .setPrevIndex(ifIndex);
    return change(
        timeout,
        voter ? OperatorGrpc.getAddVoterMethod() : OperatorGrpc.getAddNonvoterMethod(),
        left -> request.setTimeoutMillis(left).build());
  }

  /**
   * Makes a voter a nonvoter. Does nothing if the server is no voter. Parameters and errors are
   * those of {@link #add}.
   */
  public Changed demoteVoter(String id, long ifIndex, Duration timeout)
      throws InterruptedException {
    return change(OperatorGrpc.getDemoteVoterMethod(), id, ifIndex, timeout);
  }

  /**
   * Removes a server from the cluster. Does nothing if the server is no member. Parameters and
   * errors are those of {@link #add}.
   */
  public Changed removeServer(String id, long ifIndex, Duration timeout)
      throws InterruptedException {
    return change(OperatorGrpc.getRemoveServerMethod(), id, ifIndex, timeout);
  }

  /**
   * Asks the leader whether a demotion or a removal would leave a reachable quorum.
   *
   * @throws OperatorException if the change would leave none, or if no leader is found
   */
  public void checkDeparture(String id, boolean isDemotion, Duration timeout)
      throws InterruptedException {
    var unused =
        change(
            isDemotion
                ? OperatorGrpc.getCheckDemotionMethod()
                : OperatorGrpc.getCheckRemovalMethod(),
            id,
            0,
            timeout);
  }

  private Changed change(
      MethodDescriptor<ChangeServerRequest, Answer> method,
      String id,
      long ifIndex,
      Duration timeout)
      throws InterruptedException {
    ChangeServerRequest.Builder request =
        ChangeServerRequest.newBuilder()
            .setCluster(cluster)
            .setId(id)
            .setPrevIndex(ifIndex)
            .setForce(force);
    return change(timeout, method, left -> request.setTimeoutMillis(left).build());
  }

  private <Q extends Message> Changed change(
      Duration timeout, MethodDescriptor<Q, Answer> method, LongFunction<Q> request)
      throws InterruptedException {
    return ask(timeout, true, method, request).getChanged();
  }

  /**
   * Makes the leader transfer its leadership.
   *
   * @param target id of the next leader; "" lets the leader choose
   * @throws OperatorException if no leader is found or the transfer fails
   */
  public void transfer(String target) throws InterruptedException {
    TransferRequest request =
        TransferRequest.newBuilder().setCluster(cluster).setTarget(target).build();
    Answer done = ask(LEADER_LIMIT, false, OperatorGrpc.getTransferMethod(), left -> request);
    if (!done.hasHandedOver()) {
      throw new OperatorException(true, "unexpected answer: " + done);
    }
  }

  /**
   * Makes the leader take a snapshot of its state machine, and upload it if it has an archive.
   *
   * @throws OperatorException if no leader is found, or the snapshot fails
   */
  public SnapshotTaken takeSnapshot() throws InterruptedException {
    return takeSnapshot(Question.newBuilder());
  }

  /** Does the same as {@link #takeSnapshot()}, and has the archive keep the snapshot longer. */
  public SnapshotTaken takeManualSnapshot() throws InterruptedException {
    return takeSnapshot(Question.newBuilder().setManual(true));
  }

  /** Does the same as {@link #takeSnapshot()}, but does not wait for an upload. */
  public SnapshotTaken takeSnapshotWithoutUpload() throws InterruptedException {
    return takeSnapshot(Question.newBuilder().setWithoutUpload(true));
  }

  private SnapshotTaken takeSnapshot(Question.Builder request) throws InterruptedException {
    request.setCluster(cluster);
    return ask(NO_LIMIT, true, OperatorGrpc.getTakeSnapshotMethod(), left -> request.build())
        .getSnapshotTaken();
  }

  /**
   * Reads a snapshot from the node that answered the last request. After {@link #takeSnapshot()},
   * that node has the new snapshot. If it has already deleted it for newer ones, as under load, it
   * sends the newest one. If the connection breaks, the download continues on a new one.
   *
   * @param receiver receives the pieces in order; the first one contains the metadata
   * @throws OperatorException if the node has no snapshot, or fails or stalls while it sends it
   */
  public void readSnapshot(String id, PieceReceiver receiver) throws IOException {
    readSnapshot(id, STALL_LIMIT, receiver);
  }

  void readSnapshot(String id, Duration stall, PieceReceiver receiver) throws IOException {
    ReadSnapshotRequest request =
        ReadSnapshotRequest.newBuilder().setCluster(cluster).setId(id).build();
    SnapshotDownload download =
        new SnapshotDownload(
            rest -> calls.call(last, OperatorGrpc.getReadSnapshotMethod(), rest, NO_LIMIT),
            receiver);
    // Cancels the call if the receiver fails. Otherwise, the node would wait for it.
    Context.CancellableContext context = Context.current().withCancellation();
    CompletableFuture<Void> ended = new CompletableFuture<>();
    String stalled = String.format(Locale.ROOT, "no data arrived for %d s", stall.toSeconds());
    // gRPC gives the call the status of this cause.
    Exception cause = Status.DEADLINE_EXCEEDED.withDescription(stalled).asException();
    StallWatch.start(ended, download::pieces, stall, () -> context.cancel(cause));
    calls.keepAlive(last, ended);
    Context outer = context.attach();
    try {
      download.run(request);
      return;
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.NOT_FOUND || id.equals(NEWEST)) {
        throw new OperatorException(
            true,
            "%s did not send snapshot %s: %s %s"
                .formatted(last, id, e.getStatus().getCode(), GrpcReasons.of(e.getStatus())));
      }
    } finally {
      ended.complete(null);
      context.detachAndCancel(outer, null);
    }
    readSnapshot(NEWEST, stall, receiver);
  }

  /** Receives the pieces of a snapshot. */
  public interface PieceReceiver {
    void take(SnapshotPiece piece) throws IOException;
  }

  /**
   * Sends a request to the leader, and retries for at most {@link #LEADER_LIMIT}.
   *
   * @param isChange whether the leader may need all of the time. If the leader changes, a change is
   *     also retried at the next leader. Retrying a change is safe, because the leader does not
   *     make the same change twice
   * @param request returns the request, for the number of milliseconds that are left
   */
  private <Q extends Message> Answer ask(
      Duration timeout,
      boolean isChange,
      MethodDescriptor<Q, Answer> method,
      LongFunction<Q> request)
      throws InterruptedException {
    long start = System.nanoTime();
    Duration search = Collections.min(List.of(timeout, LEADER_LIMIT));
    boolean isCheck =
        method.equals(OperatorGrpc.getCheckDemotionMethod())
            || method.equals(OperatorGrpc.getCheckRemovalMethod());
    boolean perhapsMade = false;
    String why;
    do {
      String asked = last;
      next = (next + 1) % addresses.size();
      last = addresses.get(next);
      long left = Math.max(1, timeout.minusNanos(System.nanoTime() - start).toMillis());
      long limit = (isChange ? left : 0) + MARGIN_MILLIS;
      try {
        Answer answer =
            calls.call(asked, method, request.apply(left), Duration.ofMillis(limit)).next();
        if (answer.hasNotLeader()) {
          NotLeader hint = answer.getNotLeader();
          last = hint.getAddress().isEmpty() ? last : hint.getAddress();
          why = asked + " is not the leader";
        } else if (isChange && answer.getFailed().getPassing()) {
          perhapsMade |= answer.getFailed().getPerhapsMade();
          why = asked + ": " + answer.getFailed().getWhy();
        } else if (answer.hasFailed()) {
          throw new OperatorException(true, answer.getFailed().getWhy(), perhapsMade);
        } else {
          last = asked;
          return answer;
        }
      } catch (StatusRuntimeException e) {
        Status.Code code = e.getStatus().getCode();
        if (code == Status.Code.PERMISSION_DENIED || code == Status.Code.UNIMPLEMENTED) {
          throw new OperatorException(true, asked + ": " + GrpcReasons.of(e.getStatus()));
        }
        perhapsMade |= isChange && !isCheck && code != Status.Code.FAILED_PRECONDITION;
        why = asked + ": " + code + " " + GrpcReasons.of(e.getStatus());
      }
      Thread.sleep(PAUSE_MILLIS);
    } while (System.nanoTime() - start < search.toNanos());
    throw OperatorException.noLeader(search, why, perhapsMade);
  }
}
