package io.raftlessons.cluster.forward;

import com.google.protobuf.UnsafeByteOperations;
import io.raftlessons.cluster.forward.ForwardingGroup.Member;
import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.group.CallException.Outcome;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.wire.Forward;
import io.raftlessons.wire.ForwardReply;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * Executes the calls that other nodes forward to this one, and tells a node on request which of its
 * calls are in progress. The loop of the {@link ForwardingGroup} owns this object's state.
 */
final class ForwardedCalls {
  private static final int MAX_CALLS = 4096;

  /** Time after which a query is refused. Its sender may repeat it. */
  private static final long LONGEST_QUERY_NANOS = 10_000_000_000L;

  private record Request(String from, long id) {}

  private final EventLoop loop;
  private final Member member;
  private final BiConsumer<String, ForwardReply.Builder> replies;

  /** The requests that have arrived and whose reply is not sent yet. */
  private final Set<Request> held = new LinkedHashSet<>();

  /** The requests that have arrived since this node started, by the name of their sender. */
  private final Map<String, SeenRequests> seen = new TreeMap<>();

  /**
   * @param replies sends a reply to a node
   */
  ForwardedCalls(EventLoop loop, Member member, BiConsumer<String, ForwardReply.Builder> replies) {
    this.loop = loop;
    this.member = member;
    this.replies = replies;
  }

  void receive(String from, Forward forward) {
    Request request = new Request(from, forward.getRequestId());
    if (forward.hasAsksUpTo()) {
      reportHeld(from, forward.getAsksUpTo());
      return;
    }
    boolean isNew = seen.computeIfAbsent(from, node -> new SeenRequests()).add(request.id());
    if (!isNew && forward.hasCommand()) {
      // The sender sees only one answer. If that is a refusal, no duplicate may take effect.
      return;
    }
    if (held.size() >= MAX_CALLS && !held.contains(request)) {
      reply(request, ForwardReply.newBuilder().setOutcome(ForwardReply.Outcome.BUSY));
    } else if (held.add(request)) {
      execute(request, forward);
    }
  }

  private void reportHeld(String to, long upTo) {
    ForwardReply.Held.Builder report = ForwardReply.Held.newBuilder().setUpTo(upTo);
    for (Request request : held) {
      if (request.from().equals(to) && request.id() <= upTo) {
        report.addRequestIds(request.id());
      }
    }
    replies.accept(to, ForwardReply.newBuilder().setHeld(report));
  }

  private void execute(Request request, Forward forward) {
    Operation operation =
        forward.hasQuery()
            ? new Operation(forward.getQuery().toByteArray(), true, forward.getLease())
            : new Operation(forward.getCommand().toByteArray(), false, false);
    int maxResultBytes = forward.getMaxResultBytes();
    CompletableFuture<byte[]> executed = operation.executeAt(member);
    EventLoop.Timer timeout = operation.isQuery() ? endInTime(executed) : () -> {};
    executed.whenComplete(
        (result, failure) ->
            loop.execute(
                () -> {
                  timeout.cancel();
                  held.remove(request);
                  reply(
                      request,
                      result != null
                          ? success(result, maxResultBytes)
                          : refusal(operation.outcome(failure)));
                }));
  }

  /**
   * Limits the time of a forwarded read. If this node was removed from the cluster, the read could
   * wait forever and would count against the limit of forwarded calls.
   */
  private EventLoop.Timer endInTime(CompletableFuture<byte[]> read) {
    CallException late = new CallException(Outcome.NOT_DONE, "the read timed out");
    return loop.schedule(LONGEST_QUERY_NANOS, () -> read.completeExceptionally(late));
  }

  private static ForwardReply.Builder success(byte[] result, int maxBytes) {
    ForwardReply.Builder reply = ForwardReply.newBuilder();
    return maxBytes > 0 && result.length > maxBytes
        ? reply.setOutcome(ForwardReply.Outcome.BUSY).setWithheldBytes(result.length)
        : reply.setResult(UnsafeByteOperations.unsafeWrap(result));
  }

  private static ForwardReply.Builder refusal(Outcome outcome) {
    return ForwardReply.newBuilder()
        .setOutcome(
            switch (outcome) {
              case NOT_DONE -> ForwardReply.Outcome.NOT_LEADER;
              case BUSY, OVERLOADED -> ForwardReply.Outcome.BUSY;
              case PERHAPS_DONE -> ForwardReply.Outcome.UNKNOWN;
            });
  }

  private void reply(Request request, ForwardReply.Builder reply) {
    replies.accept(request.from(), reply.setRequestId(request.id()));
  }
}
