package io.raftlessons.cluster.forward;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftlessons.cluster.config.Reads;
import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.group.CallException.Outcome;
import io.raftlessons.cluster.group.Group;
import io.raftlessons.cluster.group.Place;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.runtime.Reasons;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Forward;
import io.raftlessons.wire.ForwardReply;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes appends and reads at the leader. If another node is the leader, this node forwards
 * appends and reads in a message. If no leader is known, a call waits for a short time, which is
 * enough for a leadership transfer. If the leader has not answered enough earlier calls, a call
 * waits in a {@link SendWindow}.
 *
 * <p>A slow call is not given up before its deadline. Instead, this node asks the leader which
 * requests it holds. The question travels behind the requests, and its answer behind the replies.
 * So a request that is neither answered nor held is lost. Its outcome is then unknown, as after a
 * change of the leader, and the caller has to retry.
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
    CompletableFuture<byte[]> appendAsLeader(byte[] command);

    /**
     * Answers a query as the leader, so that it sees every write that was acknowledged before.
     *
     * @param lease whether this node may rely on its lease instead of asking the other nodes
     */
    CompletableFuture<byte[]> readAsLeader(byte[] query, boolean lease);
  }

  private static final int MAX_UNSENT = 4096;

  /**
   * How long a call waits for a leader: about as long as a leadership transfer. After that, the
   * router repeats the call until its deadline.
   */
  private static final long LEADER_WAIT_NANOS = 200_000_000;

  /** The time between two questions to the leader. No answer has to arrive within it. */
  private static final long QUESTION_NANOS = 500_000_000;

  /** The request id of all questions. No call has this id. */
  private static final long QUESTION = 0;

  /** The size up to which a request or a result is small. */
  private static final int SMALL_BYTES = 16 << 10;

  /** The room that a query reserves for a result of unknown size. */
  private static final int UNKNOWN_RESULT_BYTES = 1 << 20;

  /** The approximate size of a message without its command or query. */
  private static final int HEADER_BYTES = 64;

  /** A call of this node's clients. */
  private final class Call implements SendWindow.Transfer {
    final Operation operation;
    final long timeoutNanos;
    final long deadline;
    final CompletableFuture<byte[]> answer;

    /** The leader that the call is meant for; it is not known while the call waits for one. */
    Leader leader = new Leader("", 0);

    /** The window in which the call waits or has room; null if the call needs none. */
    @Nullable SendWindow window;

    /** The room that the call needs in its window. */
    long bytes;

    /** The size of a result that the leader has withheld; 0 if it has withheld none. */
    int withheldBytes;

    /** See {@link Forward#getMaxResultBytes}. */
    int maxResultBytes;

    /** Whether the leader is known to have received the latest request of this call. */
    boolean arrived;

    long sentAt;
    EventLoop.Timer timer = () -> {};

    Call(Operation operation, long timeoutNanos, CompletableFuture<byte[]> answer) {
      this.operation = operation;
      this.timeoutNanos = timeoutNanos;
      this.deadline = loop.now() + timeoutNanos;
      this.answer = answer;
    }

    @Override
    public int partition() {
      return self.place().number();
    }

    @Override
    public long bytes() {
      return bytes;
    }

    @Override
    public long nanosLeft() {
      return Math.max(1, deadline - loop.now());
    }

    @Override
    public void send() {
      sendToLeader(this);
    }

    @Override
    public void refuse() {
      stopWaiting(this);
      fail(
          Outcome.OVERLOADED,
          "more calls wait for the leader " + leader.node() + " than it can answer in time");
    }

    boolean isLocal() {
      return leader.node().equals(self.node());
    }

    void fail(Outcome outcome, String why) {
      answer.completeExceptionally(new CallException(outcome, why));
    }
  }

  private final EventLoop loop;
  private final Address self;
  private final Consumer<Envelope> network;
  private final Member member;
  private final SendWindows windows;
  private final ForwardedCalls forOthers;

  /** The calls that wait for a leader or for room in a window, in the order of their arrival. */
  private final Set<Call> unsent = new LinkedHashSet<>();

  /**
   * The calls that a leader has not answered, by request id. A call stays here after its deadline
   * only while its bytes may still occupy the link. The windows limit the number.
   */
  private final NavigableMap<Long, Call> sent = new TreeMap<>();

  private long lastRequest;

  /** Whether {@link #askAgain} is scheduled. */
  private boolean asking;

  /**
   * @param loop event loop that owns this object's state and the windows; must not be the raft loop
   * @param network sends messages to other nodes
   * @param firstRequest request ids start above this number, which is not negative. The number must
   *     differ after each restart of the node, so that an answer to an old request is not taken for
   *     the answer to a new one
   */
  public ForwardingGroup(
      EventLoop loop,
      Address self,
      Consumer<Envelope> network,
      Member member,
      SendWindows windows,
      long firstRequest) {
    this.loop = loop;
    this.self = self;
    this.network = network;
    this.member = member;
    this.windows = windows;
    this.lastRequest = firstRequest;
    forOthers =
        new ForwardedCalls(
            loop,
            member,
            (to, reply) ->
                send(
                    to,
                    Envelope.newBuilder().setForwardReply(reply.setGroup(self.place().number()))));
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
    loop.execute(() -> begin(new Call(operation, timeoutNanos, answer)));
    return answer;
  }

  private void begin(Call call) {
    call.leader = member.leader();
    call.window = null;
    if (unsent.size() >= MAX_UNSENT) {
      call.fail(Outcome.BUSY, MAX_UNSENT + " calls are already waiting for the leader");
    } else if (!call.leader.isKnown()) {
      // Wait for at most half of the time. The caller then still has time to learn that nothing
      // was appended.
      await(
          call,
          Math.min(LEADER_WAIT_NANOS, call.nanosLeft() / 2),
          () -> {
            stopWaiting(call);
            call.fail(Outcome.NOT_DONE, "no leader is known");
          });
    } else if (call.isLocal() && call.operation.isQuery()) {
      sendToLeader(call);
    } else {
      SendWindow window = chooseWindow(call);
      call.window = window;
      if (window.hasRoom(call.partition())) {
        window.add(call);
      } else {
        // The refusal must reach the caller before the deadline, when it assumes the worst.
        await(call, call.nanosLeft() - call.nanosLeft() / 10, call::refuse);
        window.add(call);
        windows.refuseExcess();
      }
    }
  }

  /**
   * Returns the window for a call, and notes how much room the call needs there. The size of a
   * query's result is not known beforehand. While there is room, a query reserves enough for any
   * result. Otherwise it asks only for a small result, and waits if the leader withholds a large
   * one.
   */
  private SendWindow chooseWindow(Call call) {
    SendWindows.ToLeader to = windows.to(call.leader.node());
    call.bytes = HEADER_BYTES + call.operation.bytes().length;
    call.maxResultBytes = 0;
    if (call.bytes > SMALL_BYTES) {
      return to.large();
    }
    if (call.operation.isQuery()) {
      if (call.withheldBytes > 0 || to.results().hasRoom(call.partition())) {
        call.bytes = call.withheldBytes > 0 ? call.withheldBytes : UNKNOWN_RESULT_BYTES;
        return to.results();
      }
      call.maxResultBytes = SMALL_BYTES;
    }
    return to.small();
  }

  private void await(Call call, long nanos, Runnable otherwise) {
    unsent.add(call);
    call.timer = loop.schedule(nanos, otherwise);
  }

  private void stopWaiting(Call call) {
    if (unsent.remove(call)) {
      call.timer.cancel();
      if (call.window != null) {
        call.window.withdraw(call);
      }
    }
  }

  private void sendToLeader(Call call) {
    stopWaiting(call);
    long request = ++lastRequest;
    sent.put(request, call);
    call.sentAt = loop.now();
    call.arrived = call.isLocal();
    call.timer =
        loop.schedule(
            call.nanosLeft(),
            () -> {
              if (call.arrived) {
                release(request, call);
              }
              call.fail(call.operation.unanswered(), call.leader.node() + " does not answer");
            });
    if (call.isLocal()) {
      call.operation
          .executeAt(member)
          .whenComplete(
              (result, failure) ->
                  loop.execute(
                      () -> {
                        if (result != null) {
                          succeed(request, result);
                        } else {
                          String why = Reasons.of(failure);
                          fail(request, call.operation.outcome(failure), why);
                        }
                      }));
    } else {
      forward(request, call);
    }
    if (call.window != null) {
      scheduleQuestion();
    }
  }

  private void forward(long request, Call call) {
    Forward.Builder forward = Forward.newBuilder().setRequestId(request);
    ByteString bytes = UnsafeByteOperations.unsafeWrap(call.operation.bytes());
    if (call.operation.isQuery()) {
      forward.setQuery(bytes).setLease(call.operation.lease());
      forward.setMaxResultBytes(call.maxResultBytes);
    } else {
      forward.setCommand(bytes);
    }
    send(call.leader.node(), forward);
  }

  private void scheduleQuestion() {
    if (!asking) {
      asking = true;
      long upTo = lastRequest;
      loop.schedule(QUESTION_NANOS, () -> askAgain(upTo));
    }
  }

  private void askAgain(long upTo) {
    asking = false;
    askAbout(upTo);
    List.copyOf(sent.headMap(upTo, true).keySet()).forEach(request -> heldBy(self.node(), request));
    if (!sent.isEmpty()) {
      scheduleQuestion();
    }
  }

  /** Asks what has become of the requests up to this id, if any of them is unanswered. */
  private void askAbout(long upTo) {
    Forward.Builder question =
        Forward.newBuilder().setRequestId(QUESTION).setQuery(ByteString.EMPTY).setAsksUpTo(upTo);
    sent.headMap(upTo, true).values().stream()
        .filter(call -> !call.isLocal())
        .map(call -> call.leader.node())
        .distinct()
        .forEach(node -> send(node, question));
  }

  private void succeed(long request, byte[] result) {
    Call call = sent.get(request);
    if (call != null) {
      if (call.window != null) {
        call.window.measured(call, loop.now() - call.sentAt, call.timeoutNanos);
      }
      release(request, call);
      call.answer.complete(result);
    }
  }

  private void fail(long request, Outcome outcome, String why) {
    Call call = sent.get(request);
    if (call != null) {
      release(request, call);
      call.fail(outcome, why);
    }
  }

  private void release(long request, Call call) {
    sent.remove(request);
    call.timer.cancel();
    if (call.window != null) {
      call.window.release(call);
    }
  }

  /** Fails the requests to other nodes for which no answer will arrive. */
  private void giveUp(BiPredicate<Long, Call> isLost, String why) {
    new TreeMap<>(sent)
        .forEach(
            (request, call) -> {
              if (!call.isLocal() && isLost.test(request, call)) {
                fail(request, call.operation.unanswered(), call.leader.node() + " " + why);
              }
            });
  }

  private void send(String to, Forward.Builder forward) {
    send(to, Envelope.newBuilder().setForward(forward.setGroup(self.place().number())));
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
      forOthers.receive(envelope.getFrom(), envelope.getForward());
    } else if (envelope.getForwardReply().getRequestId() == QUESTION) {
      questionAnswered(envelope.getFrom(), envelope.getForwardReply());
    } else {
      answered(envelope.getFrom(), envelope.getForwardReply());
    }
  }

  private void questionAnswered(String from, ForwardReply reply) {
    Set<Long> held = Set.copyOf(reply.getHeld().getRequestIdsList());
    giveUp(
        (request, call) ->
            call.leader.node().equals(from)
                && request <= reply.getHeld().getUpTo()
                && !held.contains(request),
        "has not received the call, or its answer was lost");
    reply.getHeld().getRequestIdsList().forEach(request -> heldBy(from, request));
  }

  /** Notes that a request waits at its leader, if that is the given node, and not on the link. */
  private void heldBy(String node, long request) {
    Call call = sent.get(request);
    if (call == null || !call.leader.node().equals(node)) {
      return;
    }
    call.arrived = true;
    if (call.answer.isDone()) {
      release(request, call);
    } else if (call.window != null) {
      call.window.held(call, loop.now() - call.sentAt);
    }
  }

  private void answered(String from, ForwardReply reply) {
    long request = reply.getRequestId();
    Call call = sent.get(request);
    if (call == null || !call.leader.node().equals(from)) {
      return; // The answer is late, a duplicate, or from a node that was not asked.
    }
    if (call.maxResultBytes > 0 && reply.getWithheldBytes() > 0 && !call.answer.isDone()) {
      release(request, call);
      call.withheldBytes = reply.getWithheldBytes();
      begin(call);
      return;
    }
    switch (reply.getOutcome()) {
      case APPLIED -> succeed(request, reply.getResult().toByteArray());
      case NOT_LEADER, BUSY ->
          fail(
              request,
              call.operation.refusedElsewhere(reply.getOutcome()),
              from + " refused the call: " + reply.getOutcome());
      case UNKNOWN, UNRECOGNIZED ->
          fail(request, call.operation.unanswered(), from + " lost its leadership");
    }
  }

  /**
   * Tells this object who leads now. Calls that were sent to another node fail now, because that
   * node may never answer. Calls that were not sent yet go to the new leader. May be called on any
   * thread.
   */
  public void leaderIs(Leader leader) {
    if (leader.isKnown()) {
      loop.execute(() -> followLeader(leader));
    }
  }

  private void followLeader(Leader leader) {
    // Withdraw the waiting calls first, or the freed room would send them to the old leader.
    List<Call> redirected =
        unsent.stream().filter(call -> !call.leader.node().equals(leader.node())).toList();
    redirected.forEach(this::stopWaiting);
    giveUp((request, call) -> !call.leader.node().equals(leader.node()), "is no longer the leader");
    if (sent.values().stream().anyMatch(call -> call.leader.epoch() != leader.epoch())) {
      // The leader may have restarted, or may only have replaced its segment.
      askAbout(lastRequest);
    }
    redirected.forEach(this::begin);
  }
}
