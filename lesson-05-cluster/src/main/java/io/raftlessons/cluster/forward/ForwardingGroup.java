package io.raftlessons.cluster.forward;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftlessons.cluster.config.Reads;
import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.group.CallException.Outcome;
import io.raftlessons.cluster.group.Group;
import io.raftlessons.cluster.group.Place;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Forward;
import io.raftlessons.wire.ForwardReply;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes appends and reads at the leader. If another node is the leader, this node forwards
 * appends and reads in a message. If no leader is known, a call waits for a short time, which is
 * enough for a leadership transfer. If a message is lost or the leader crashes, the outcome is
 * unknown and the caller has to retry.
 *
 * <p>All state belongs to one event loop. The public methods may be called from any thread.
 */
public final class ForwardingGroup implements Group {
  /**
   * What identifies the messages of this node and this group.
   *
   * @param cluster the fingerprint of the cluster
   */
  public record Address(String node, long cluster, Place place) {}

  /**
   * What a node knows about the leader of a group.
   *
   * @param node the name of the leader; empty if none is known
   * @param epoch distinguishes two leaderships of the same node; always 0 if the group need not
   *     distinguish them
   */
  public record Leader(String node, long epoch) {
    boolean isKnown() {
      return !node.isEmpty();
    }
  }

  /**
   * This node's part in a group with a replicated log and a state machine. Thread-safe. The futures
   * fail with a {@link CallException}, and may complete on any thread.
   */
  public interface Member {
    Leader leader();

    /** Appends a command as the leader. Completes with the result of the state machine. */
    CompletableFuture<byte[]> append(byte[] command);

    /**
     * Answers a query as the leader, so that it sees every write that was acknowledged before.
     *
     * @param lease whether this node may rely on its lease instead of asking the other nodes
     */
    CompletableFuture<byte[]> read(byte[] query, boolean lease);
  }

  private static final int MAX_FORWARDED = 4096;

  /**
   * How long a call waits for a leader: about as long as a leadership transfer. The time need not
   * follow the election timeout, because the router repeats the call until its deadline.
   */
  private static final long LEADER_WAIT_NANOS = 200_000_000;

  /**
   * Time after which a forwarded query is dropped. The node that sent the query has stopped waiting
   * by then.
   */
  private static final long LONGEST_FOR_OTHERS_NANOS = 10_000_000_000L;

  /**
   * A command to append, or a query.
   *
   * @param lease whether the leader may answer the query by its lease
   */
  private record Operation(byte[] bytes, boolean isQuery, boolean lease) {
    /** Returns the outcome if no answer arrives. */
    Outcome unanswered() {
      return isQuery ? Outcome.NOT_DONE : Outcome.PERHAPS_DONE;
    }

    Outcome outcome(Throwable failure) {
      Outcome known = CallException.outcomeOf(failure);
      return known == Outcome.PERHAPS_DONE ? unanswered() : known;
    }

    /**
     * Returns the outcome if the other node answers that it did nothing. A refused command may
     * still have been appended: the message may have been duplicated, and the sender sees only one
     * of the two answers.
     */
    Outcome refusedElsewhere(ForwardReply.Outcome refusal) {
      return isQuery && refusal == ForwardReply.Outcome.BUSY ? Outcome.BUSY : unanswered();
    }
  }

  /**
   * A call of this node's clients that waits for an answer, or for a leader.
   *
   * @param leader the leader that was asked; it is not known if the call waits for one
   */
  private record Waiting(
      Operation operation,
      long deadline,
      Leader leader,
      CompletableFuture<byte[]> answer,
      EventLoop.Timer timeout) {}

  private final EventLoop loop;
  private final Address self;
  private final Consumer<Envelope> network;
  private final Member member;
  private final Map<Long, Waiting> waiting = new TreeMap<>();
  private long lastRequest;
  private int takenForOthers;

  /**
   * @param loop event loop that owns this object's state; must not be the raft loop
   * @param network sends messages to other nodes
   * @param firstRequest request ids start above this number. The number must differ after each
   *     restart of the node, so that an answer to an old request is not taken for the answer to a
   *     new one
   */
  public ForwardingGroup(
      EventLoop loop, Address self, Consumer<Envelope> network, Member member, long firstRequest) {
    this.loop = loop;
    this.self = self;
    this.network = network;
    this.member = member;
    this.lastRequest = firstRequest;
  }

  @Override
  public CompletableFuture<byte[]> append(byte[] command, long timeoutNanos) {
    return take(new Operation(command, false, false), timeoutNanos);
  }

  /** The leader answers all queries, by its lease only for {@link Reads#LEASE}. */
  @Override
  public CompletableFuture<byte[]> read(byte[] query, Reads reads, long timeoutNanos) {
    return take(new Operation(query, true, reads == Reads.LEASE), timeoutNanos);
  }

  private CompletableFuture<byte[]> take(Operation operation, long timeoutNanos) {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    loop.execute(() -> begin(operation, loop.now() + timeoutNanos, answer));
    return answer;
  }

  private void begin(Operation operation, long deadline, CompletableFuture<byte[]> answer) {
    Leader leader = member.leader();
    boolean isHere = leader.node().equals(self.node());
    if (!isHere && waiting.size() >= MAX_FORWARDED) {
      fail(answer, Outcome.BUSY, MAX_FORWARDED + " calls are already waiting for the leader");
      return;
    }
    long request = ++lastRequest;
    long left = Math.max(1, deadline - loop.now());
    // Without a leader, wait for at most half of the time. The caller then still has time to learn
    // that nothing was appended.
    EventLoop.Timer timeout =
        leader.isKnown()
            ? loop.schedule(
                left,
                () -> end(request, operation.unanswered(), leader.node() + " does not answer"))
            : loop.schedule(
                Math.min(LEADER_WAIT_NANOS, left / 2),
                () -> end(request, Outcome.NOT_DONE, "no leader is known"));
    waiting.put(request, new Waiting(operation, deadline, leader, answer, timeout));
    if (isHere) {
      executeAsLeader(operation)
          .whenComplete(
              (result, failure) ->
                  loop.execute(
                      () -> {
                        if (result != null) {
                          end(request, result);
                        } else {
                          String why = String.valueOf(failure.getMessage());
                          end(request, operation.outcome(failure), why);
                        }
                      }));
    } else if (leader.isKnown()) {
      forward(leader, request, operation);
    }
  }

  /** Executes a call as the leader, for this node's clients or for another node. */
  private CompletableFuture<byte[]> executeAsLeader(Operation operation) {
    return operation.isQuery()
        ? member.read(operation.bytes(), operation.lease())
        : member.append(operation.bytes());
  }

  private void forward(Leader leader, long request, Operation operation) {
    Forward.Builder forward =
        Forward.newBuilder().setRequestId(request).setGroup(self.place().number());
    ByteString bytes = UnsafeByteOperations.unsafeWrap(operation.bytes());
    if (operation.isQuery()) {
      forward.setQuery(bytes).setLease(operation.lease());
    } else {
      forward.setCommand(bytes);
    }
    send(leader.node(), Envelope.newBuilder().setForward(forward));
  }

  private void end(long request, byte[] result) {
    Waiting call = waiting.remove(request);
    if (call != null) {
      call.timeout().cancel();
      call.answer().complete(result);
    }
  }

  private void end(long request, Outcome outcome, String why) {
    Waiting call = waiting.remove(request);
    if (call != null) {
      call.timeout().cancel();
      fail(call.answer(), outcome, why);
    }
  }

  private void send(String to, Envelope.Builder body) {
    network.accept(body.setFrom(self.node()).setTo(to).setCluster(self.cluster()).build());
  }

  /** Handles a forwarded call of another node, or an answer. May be called on any thread. */
  public void receive(Envelope envelope) {
    loop.execute(() -> deliver(envelope));
  }

  private void deliver(Envelope envelope) {
    if (envelope.hasForward()) {
      takeFor(envelope.getFrom(), envelope.getForward());
    } else {
      answered(envelope.getFrom(), envelope.getForwardReply());
    }
  }

  private void takeFor(String from, Forward forward) {
    long request = forward.getRequestId();
    if (takenForOthers >= MAX_FORWARDED) {
      reply(from, request, ForwardReply.Outcome.BUSY, new byte[0]);
      return;
    }
    takenForOthers++;
    Operation operation =
        forward.hasQuery()
            ? new Operation(forward.getQuery().toByteArray(), true, forward.getLease())
            : new Operation(forward.getCommand().toByteArray(), false, false);
    CompletableFuture<byte[]> carriedOut = executeAsLeader(operation);
    EventLoop.Timer timeout = operation.isQuery() ? endInTime(carriedOut) : () -> {};
    carriedOut.whenComplete(
        (result, failure) ->
            loop.execute(
                () -> {
                  timeout.cancel();
                  replyTo(from, request, operation, result, failure);
                }));
  }

  /**
   * Limits the time of a forwarded read. If this node was removed from the cluster, the read could
   * wait forever and would count against the limit of forwarded calls.
   */
  private EventLoop.Timer endInTime(CompletableFuture<byte[]> read) {
    CallException late = new CallException(Outcome.NOT_DONE, "the read timed out");
    return loop.schedule(LONGEST_FOR_OTHERS_NANOS, () -> read.completeExceptionally(late));
  }

  private void replyTo(
      String from,
      long request,
      Operation operation,
      byte @Nullable [] result,
      @Nullable Throwable failure) {
    takenForOthers--;
    if (result != null) {
      reply(from, request, ForwardReply.Outcome.APPLIED, result);
    } else if (failure != null) {
      ForwardReply.Outcome outcome =
          switch (operation.outcome(failure)) {
            case NOT_DONE -> ForwardReply.Outcome.NOT_LEADER;
            case BUSY -> ForwardReply.Outcome.BUSY;
            case PERHAPS_DONE -> ForwardReply.Outcome.UNKNOWN;
          };
      reply(from, request, outcome, new byte[0]);
    }
  }

  private void reply(String to, long request, ForwardReply.Outcome outcome, byte[] result) {
    ForwardReply reply =
        ForwardReply.newBuilder()
            .setRequestId(request)
            .setOutcome(outcome)
            .setResult(UnsafeByteOperations.unsafeWrap(result))
            .setGroup(self.place().number())
            .build();
    send(to, Envelope.newBuilder().setForwardReply(reply));
  }

  private void answered(String from, ForwardReply reply) {
    long request = reply.getRequestId();
    Waiting call = waiting.get(request);
    if (call == null || !call.leader().node().equals(from)) {
      return; // The answer is late, a duplicate, or from a node that was not asked.
    }
    switch (reply.getOutcome()) {
      case APPLIED -> end(request, reply.getResult().toByteArray());
      case NOT_LEADER, BUSY ->
          end(
              request,
              call.operation().refusedElsewhere(reply.getOutcome()),
              from + " refused the call: " + reply.getOutcome());
      case UNKNOWN, UNRECOGNIZED ->
          end(request, call.operation().unanswered(), from + " lost its leadership");
    }
  }

  /**
   * Tells this object who leads now. Calls that were sent to an earlier leader fail now, because
   * that leader may never answer. Calls that were waiting for a leader are sent. May be called on
   * any thread.
   */
  public void leaderIs(Leader leader) {
    if (leader.isKnown()) {
      loop.execute(() -> followLeader(leader));
    }
  }

  private void followLeader(Leader leader) {
    new TreeMap<>(waiting)
        .forEach(
            (request, call) -> {
              Leader asked = call.leader();
              if (!asked.isKnown()) {
                waiting.remove(request);
                call.timeout().cancel();
                begin(call.operation(), call.deadline(), call.answer());
              } else if (!asked.equals(leader) && !asked.node().equals(self.node())) {
                String why = asked.node() + " is no longer the leader";
                end(request, call.operation().unanswered(), why);
              }
            });
  }

  private static void fail(CompletableFuture<byte[]> answer, Outcome outcome, String message) {
    answer.completeExceptionally(new CallException(outcome, message));
  }
}
