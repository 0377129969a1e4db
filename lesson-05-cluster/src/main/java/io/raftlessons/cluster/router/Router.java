package io.raftlessons.cluster.router;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.config.MemoryBudget;
import io.raftlessons.cluster.config.Reads;
import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.group.CallException.Outcome;
import io.raftlessons.cluster.group.Group;
import io.raftlessons.replication.keyvalue.KeyValueCommands;
import io.raftlessons.replication.keyvalue.wire.Reply;
import io.raftlessons.replication.keyvalue.wire.Request;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.runtime.EventLoop.Timer;
import io.raftlessons.runtime.Reasons;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The client of the replicated key-value machines. Executes each call exactly once, although single
 * attempts may be lost, late or duplicated (thesis, section 6.3). The router opens a session with
 * the partition of the key, numbers its calls, and repeats a call with the same number until there
 * is an answer or the deadline is over. It repeats a call only after the group has reported the
 * attempt as failed, because a slow attempt may still be on its way.
 *
 * <p>If the state machine has dropped the session, the router opens a new one and moves those calls
 * to it that can be repeated safely: calls that were never appended, calls that only read, and
 * calls with an idempotency key. Any other call fails with {@link Outcome#PERHAPS_DONE}.
 *
 * <p>A call that only reads and has no idempotency key needs no session. The router sends it as a
 * query, which appends nothing to the log, and repeats it as often as necessary.
 *
 * <p>All state belongs to one event loop, and nothing blocks. Thread-safe.
 */
public final class Router {
  /**
   * The time after which a session without answers is replaced. The state machine drops a session
   * after an hour, so no call is refused.
   */
  static final long IDLE_NANOS = Duration.ofMinutes(30).toNanos();

  /** The default for the number of calls in progress. */
  public static final int MAX_CALLS = 512;

  /** The pause after the first failed attempt. It doubles after each further one. */
  private static final long FIRST_PAUSE_NANOS = Duration.ofMillis(10).toNanos();

  /** The longest pause. It is short, because there may be a new leader at any time. */
  private static final long LONGEST_PAUSE_NANOS = Duration.ofMillis(100).toNanos();

  private static final String NO_ANSWER = "no answer before the deadline";

  /** A partition, or the Raft group, with the router's session in it. */
  private static final class Target {
    final Group group;

    /** The calls that wait for room in a session. */
    final ArrayDeque<Call> waiting = new ArrayDeque<>();

    @Nullable Session session;

    /** The request for a new session; null if there is none in progress. */
    @Nullable Call opening;

    /** The number of calls in progress. */
    int calls;

    /** The total size of the calls in progress. */
    long bytes;

    Target(Group group) {
      this.group = group;
    }
  }

  /** The client's side of a session with the state machine. */
  private static final class Session {
    /**
     * Maximum distance between a new call's number and the lowest unanswered one. It is below the
     * number of results that the state machine keeps for a session.
     */
    static final int WINDOW = 1_000;

    final long id;

    /**
     * When the newest answered attempt was sent, by the loop's clock. The state machine knew the
     * session at or after that time.
     */
    long answeredAt;

    final TreeMap<Long, Call> unanswered = new TreeMap<>();
    long nextSeq = 1;

    Session(long id, long answeredAt) {
      this.id = id;
      this.answeredAt = answeredAt;
    }

    boolean hasRoom() {
      return unanswered.isEmpty() || nextSeq - unanswered.firstKey() < WINDOW;
    }

    /** Gives the call the next number. All attempts in this session append the same command. */
    void add(Call call) {
      call.session = this;
      call.seq = nextSeq++;
      unanswered.put(call.seq, call);
      call.command =
          KeyValueCommands.inSession(call.operation, id, call.seq, unanswered.firstKey());
    }
  }

  /** A call with all its attempts. */
  private static final class Call {
    final Target target;
    final Request operation;
    final Reads reads;
    final long deadline;
    final int bytes;
    final CompletableFuture<Reply> answer = new CompletableFuture<>();

    /** The session that contains the call; null for a query and while the call waits for one. */
    @Nullable Session session;

    long seq;

    /** What the call appends. Set when the call is added to a session. */
    byte[] command = {};

    int failures;

    /** Number of attempts that may have been appended. */
    int perhapsAppended;

    /** Whether the call needs no answer any more. */
    boolean ended;

    Timer deadlineTimer = () -> {};

    /** The timer of the pause after a failed attempt. */
    Timer nextTimer = () -> {};

    Call(Target target, Request operation, Reads reads, long deadline) {
      this.target = target;
      this.operation = operation;
      this.reads = reads;
      this.deadline = deadline;
      this.bytes = operation.getSerializedSize();
    }

    /**
     * Returns whether the call needs no session. A call needs a session if it changes something, or
     * if it has an idempotency key and may have to return the answer of an earlier call.
     */
    boolean isQuery() {
      return readsOnly() && operation.getIdempotencyKey().isEmpty();
    }

    /**
     * Returns whether the call may be repeated in another session even if it was already executed.
     */
    boolean movable() {
      return perhapsAppended == 0 || readsOnly() || !operation.getIdempotencyKey().isEmpty();
    }

    /** Ignores all later answers, and cancels all timers of this call. */
    void end() {
      ended = true;
      deadlineTimer.cancel();
      nextTimer.cancel();
    }

    /** Fails the call. The caller learns whether it may have been executed. */
    void fail(String what) {
      fail(Outcome.NOT_DONE, what);
    }

    /** Fails the call, with this outcome if it has certainly changed nothing. */
    void fail(Outcome ifUnchanged, String what) {
      boolean changedNothing = perhapsAppended == 0 || readsOnly();
      answer.completeExceptionally(
          changedNothing
              ? new CallException(ifUnchanged, what + "; it was not done")
              : new CallException(Outcome.PERHAPS_DONE, what + "; whether it was done is unknown"));
    }

    boolean readsOnly() {
      return Router.readsOnly(operation);
    }
  }

  private final EventLoop loop;
  private final List<Target> targets;
  private final ToIntFunction<Request> partitionOf;
  private final int maxCalls;
  private final LongSupplier maxBytes;
  private final Set<Call> calls = new LinkedHashSet<>();

  /** The total size of {@link #calls}. */
  private long bytes;

  private boolean closed;

  /** Creates a client of a single group. */
  public Router(EventLoop loop, Group group) {
    this(loop, List.of(group), operation -> 0, MAX_CALLS);
  }

  /** Creates a router for a node without state. */
  public Router(
      EventLoop loop, List<Group> partitions, ToIntFunction<Request> partitionOf, int maxCalls) {
    this(
        loop,
        partitions,
        partitionOf,
        maxCalls,
        () -> MemoryBudget.OF_THIS_PROCESS.builtInCalls(0));
  }

  /**
   * @param loop runs all work of the router and completes all answers
   * @param partitionOf returns the place of an operation's partition in the list
   * @param maxCalls maximum number of calls in progress; further calls are refused, unless their
   *     partition has less than its share
   * @param maxBytes returns the same limit for the total size of the calls in progress
   */
  public Router(
      EventLoop loop,
      List<Group> partitions,
      ToIntFunction<Request> partitionOf,
      int maxCalls,
      LongSupplier maxBytes) {
    this.loop = loop;
    this.targets = partitions.stream().map(Target::new).toList();
    this.partitionOf = partitionOf;
    this.maxCalls = maxCalls;
    this.maxBytes = maxBytes;
  }

  /**
   * Executes an operation exactly once.
   *
   * @param operation a request in which only the operation is set
   * @param idempotencyKey repeated calls with the same key get the answer of the first one, even if
   *     they come from another node
   * @param reads which writes the operation must see if it only reads
   * @param deadlineNanosFromNow time by which the returned future completes
   * @return a future that completes on the router's loop, or fails with a {@link CallException}.
   *     The reply's status is never {@code SESSION_REFUSED}. The future never completes if the loop
   *     was closed
   */
  public CompletableFuture<Reply> call(
      Request operation, Optional<String> idempotencyKey, Reads reads, long deadlineNanosFromNow) {
    Request keyed =
        idempotencyKey
            .map(key -> KeyValueCommands.withIdempotencyKey(operation, key))
            .orElse(operation);
    Target target = targets.get(partitionOf.applyAsInt(operation));
    Call call = new Call(target, keyed, reads, loop.now() + deadlineNanosFromNow);
    loop.execute(() -> begin(call));
    return call.answer;
  }

  /** Returns whether an operation changes nothing. */
  public static boolean readsOnly(Request operation) {
    return operation.hasGet() || operation.hasGreet();
  }

  /** Fails all calls in progress and refuses new ones. Idempotent. */
  public void close() {
    loop.execute(
        () -> {
          closed = true;
          List.copyOf(calls).forEach(call -> fail(call, "the router was closed"));
          targets.forEach(this::stopOpening);
        });
  }

  private void begin(Call call) {
    if (closed) {
      call.fail("the router is closed");
      return;
    }
    if (!hasRoomFor(call)) {
      call.fail(Outcome.BUSY, "too many calls are in progress");
      return;
    }
    long left = call.deadline - loop.now();
    if (left <= 0) {
      call.fail(NO_ANSWER);
      return;
    }
    calls.add(call);
    bytes += call.bytes;
    call.target.calls++;
    call.target.bytes += call.bytes;
    call.deadlineTimer = loop.schedule(left, () -> fail(call, NO_ANSWER));
    if (call.isQuery()) {
      attempt(call);
    } else {
      call.target.waiting.add(call);
      dispatch(call.target);
    }
  }

  /** Returns whether the limits on calls and bytes admit a call. A single call always fits. */
  private boolean hasRoomFor(Call call) {
    return calls.isEmpty()
        || (fits(calls.size(), call.target.calls, maxCalls - 1)
            && fits(bytes, call.target.bytes, maxBytes.getAsLong() - call.bytes));
  }

  /**
   * Returns whether a partition may add to the usage of all partitions. Above the limit, it may use
   * an equal share of the room that is left below twice the limit. So one stalled partition cannot
   * get the calls to others refused, while an even load still stops at the limit.
   */
  private boolean fits(long usedByAll, long usedByPartition, long limit) {
    if (usedByAll <= limit) {
      return true;
    }
    long active = targets.stream().filter(target -> target.calls > 0).count();
    return usedByPartition * active <= 2 * limit - usedByAll;
  }

  /** Sends the waiting calls, as far as there is a session with room for them. */
  private void dispatch(Target target) {
    Session current = target.session;
    if (current != null && loop.now() - current.answeredAt >= IDLE_NANOS) {
      current = null;
      target.session = null;
    }
    if (current == null) {
      openSession(target);
      return;
    }
    // Add all calls to the session before sending any, because the group may answer at once, and
    // the answer changes the queue.
    List<Call> ready = new ArrayList<>();
    while (!target.waiting.isEmpty() && current.hasRoom()) {
      Call call = target.waiting.remove();
      current.add(call);
      ready.add(call);
    }
    ready.forEach(this::attempt);
  }

  /**
   * Opens one session at a time, as long as a call is waiting for it. If the answer is lost, that
   * session is left to expire.
   */
  private void openSession(Target target) {
    if (target.opening == null && !target.waiting.isEmpty()) {
      long deadline = target.waiting.getLast().deadline;
      Call opening = new Call(target, Request.getDefaultInstance(), Reads.LEADER, deadline);
      opening.command = KeyValueCommands.openSession();
      target.opening = opening;
      attempt(opening);
    }
  }

  private void sessionOpened(Target target, long id, long sentAt) {
    stopOpening(target);
    target.session = new Session(id, sentAt);
    dispatch(target);
  }

  private void stopOpening(Target target) {
    if (target.opening != null) {
      target.opening.end();
      target.opening = null;
    }
  }

  private void attempt(Call call) {
    long sentAt = loop.now();
    call.perhapsAppended++;
    send(call, Math.max(1, call.deadline - sentAt))
        .whenComplete(
            (answer, failure) -> loop.execute(() -> attempted(call, sentAt, answer, failure)));
  }

  private CompletableFuture<byte[]> send(Call call, long timeout) {
    Group group = call.target.group;
    try {
      return call.isQuery()
          ? group.read(call.operation.toByteArray(), call.reads, timeout)
          : group.append(call.command, timeout);
    } catch (RuntimeException e) {
      // The group should return a failed future instead of throwing. Without an outcome, the
      // command may have been appended.
      return CompletableFuture.failedFuture(e);
    }
  }

  private void attempted(
      Call call, long sentAt, byte @Nullable [] result, @Nullable Throwable failure) {
    if (call.ended) {
      return;
    }
    boolean isOpening = call.equals(call.target.opening);
    if (result == null) {
      Outcome outcome = CallException.outcomeOf(failure);
      if (outcome != Outcome.PERHAPS_DONE) {
        call.perhapsAppended--;
      }
      if (outcome == Outcome.OVERLOADED && !isOpening) {
        end(call);
        call.fail(Outcome.BUSY, Reasons.of(CallException.causeOf(failure)));
      } else {
        repeat(call);
      }
      return;
    }
    Reply reply;
    try {
      reply = Reply.parseFrom(result);
    } catch (InvalidProtocolBufferException e) {
      if (isOpening) {
        repeat(call);
      } else {
        fail(call, "the answer cannot be read");
      }
      return;
    }
    if (isOpening) {
      if (reply.getNumber() > 0) {
        sessionOpened(call.target, reply.getNumber(), sentAt);
      } else {
        repeat(call);
      }
      return;
    }
    if (reply.getStatus() == Reply.Status.FULL
        && reply.getRefusal() == Reply.Refusal.NOT_APPENDED) {
      // The state machine has not seen this attempt, so the session is not known to be alive.
      call.perhapsAppended--;
      if (call.perhapsAppended > 0) {
        fail(call, reply.getText());
      } else {
        end(call);
        call.answer.complete(reply);
      }
      return;
    }
    Session in = call.session;
    if (in != null) {
      if (reply.getStatus() == Reply.Status.SESSION_REFUSED) {
        refused(call, in);
        return;
      }
      in.answeredAt = Math.max(in.answeredAt, sentAt);
    }
    end(call);
    call.answer.complete(reply);
  }

  private void refused(Call call, Session refused) {
    if (refused.equals(call.target.session)) {
      call.target.session = null;
    }
    if (call.movable()) {
      move(call);
    } else {
      fail(call, "the session was forgotten");
    }
  }

  /** Removes the call from its session and queues it for the next one. */
  private void move(Call call) {
    leaveSession(call);
    call.target.waiting.add(call);
    dispatch(call.target);
  }

  /** Schedules the next attempt after a pause. */
  private void repeat(Call call) {
    call.failures++;
    // The longest pause is reached after four failures. More than 20 doublings would overflow.
    long pause = FIRST_PAUSE_NANOS << Math.min(call.failures - 1, 20);
    call.nextTimer = loop.schedule(Math.min(pause, LONGEST_PAUSE_NANOS), () -> attemptAgain(call));
  }

  private void attemptAgain(Call call) {
    Target target = call.target;
    if (call.equals(target.opening) && (target.waiting.isEmpty() || loop.now() >= call.deadline)) {
      stopOpening(target);
      openSession(target);
    } else if (call.session != null && !call.session.equals(target.session) && call.movable()) {
      move(call);
    } else {
      attempt(call);
    }
  }

  private void fail(Call call, String what) {
    end(call);
    call.fail(what);
  }

  private void end(Call call) {
    Target target = call.target;
    call.end();
    if (calls.remove(call)) {
      bytes -= call.bytes;
      target.calls--;
      target.bytes -= call.bytes;
    }
    leaveSession(call);
    target.waiting.remove(call);
    if (!target.waiting.isEmpty() && !closed) {
      loop.execute(() -> dispatch(target));
    }
  }

  private static void leaveSession(Call call) {
    if (call.session != null) {
      call.session.unanswered.remove(call.seq);
      call.session = null;
    }
  }
}
