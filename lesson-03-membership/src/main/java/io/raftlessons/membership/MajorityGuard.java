package io.raftlessons.membership;

import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.membership.MembershipEffect.ChangeFailed;
import io.raftlessons.membership.MembershipEffect.Reached;
import io.raftlessons.membership.MembershipEffect.Reason;
import io.raftlessons.replication.Replica;
import io.raftlessons.runtime.EventLoop;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Stands between the callers and the membership part, and holds back the removal, demotion or move
 * of a voter until a {@link MajorityCheck} finds a majority of the new voters. Later calls wait
 * behind such a change, so that all changes keep the order of their calls. Used on the raft loop.
 */
final class MajorityGuard {
  private static final int MOST_WAITING = 64;
  private static final String NOT_PROBED =
      "the leader took no new entry in time, so it could not check the voters. Repeat the call"
          + " when the group takes writes again";

  /**
   * A call of a program.
   *
   * @param prevIndex the index that the caller demands of the configuration; 0 for any
   * @param deadline when the caller gives up, in nanoseconds of the raft loop
   */
  record Request(long id, Change change, long prevIndex, long deadline) {}

  private final MajorityCheck.Leader self;
  private final ConfigurationHistory history;
  private final Membership membership;
  private final Replica replica;
  private final EventLoop loop;
  private final Function<Step, List<MemberStatus>> members;

  /** The requests that the membership part has not got yet, oldest first. */
  private final ArrayDeque<Request> waiting = new ArrayDeque<>();

  /** The check of the oldest waiting request; null if that check has not begun. */
  private @Nullable MajorityCheck check;

  /** The approved request whose result all waiting ones need for their checks; null if none. */
  private @Nullable Request approved;

  /** Whether a timer will call {@link #advance}. Invariant: true while any request waits. */
  private boolean isPollScheduled;

  /**
   * @param members returns the members as this server sees them while it leads
   */
  MajorityGuard(
      MajorityCheck.Leader self,
      ServerParts parts,
      Replica replica,
      EventLoop loop,
      Function<Step, List<MemberStatus>> members) {
    this.self = self;
    history = parts.history();
    membership = parts.membership();
    this.replica = replica;
    this.loop = loop;
    this.members = members;
  }

  /** Takes a request. Its answer is an effect, as from {@link Membership#change}. */
  void ask(Step step, Request request) {
    if (waiting.size() >= MOST_WAITING) {
      refuse(step, request, Reason.BUSY, MOST_WAITING + " changes wait for their turn");
    } else {
      waiting.add(request);
      advance(step);
    }
  }

  private void advance(Step step) {
    while (approved == null && !waiting.isEmpty() && decide(step, waiting.getFirst())) {
      waiting.removeFirst();
      check = null;
    }
    for (Request request : List.copyOf(waiting)) {
      if (step.now() >= request.deadline()) {
        waiting.remove(request);
        refuse(step, request, Reason.TIMEOUT, "its turn did not come in time");
      }
    }
    schedulePoll();
  }

  private void schedulePoll() {
    if (!waiting.isEmpty() && !isPollScheduled) {
      isPollScheduled = true;
      loop.schedule(MajorityCheck.POLL_NANOS, () -> replica.answer(this::poll));
    }
  }

  private void poll(Step step) {
    isPollScheduled = false;
    advance(step);
  }

  /** Passes a request on or refuses it. Returns false if its check needs more time. */
  private boolean decide(Step step, Request request) {
    Change change = request.change();
    boolean isOutdated = request.prevIndex() != 0 && request.prevIndex() != history.latestIndex();
    if (step.role() != Role.LEADER || isOutdated || isAddition(change)) {
      membership.change(step, request.id(), change, request.prevIndex(), request.deadline());
      return true;
    }
    if (!history.votes(change.id())) {
      approve(step, request);
      return true;
    }
    return checkMajority(step, request);
  }

  /** Returns whether a change leaves all voters as they are, until a new one has caught up. */
  private boolean isAddition(Change change) {
    boolean adds = change instanceof Change.AddVoter || change instanceof Change.AddNonvoter;
    return adds && new MajorityRule(history.latest(), change).moved().isEmpty();
  }

  private boolean checkMajority(Step step, Request request) {
    if (check == null) {
      long lastIndex = replica.indexes().lastLogIndex();
      check = new MajorityCheck(self, request.change(), lastIndex, step.now());
    }
    MajorityCheck.Poll poll = check.poll(step.now(), history.latest(), members.apply(step));
    Optional<String> problem = poll.rule().missingVoters(poll.reachable());
    if (problem.isEmpty()) {
      approve(step, request);
    } else if (poll.isHopeless()) {
      refuse(step, request, Reason.INVALID, explain(request, problem.get(), poll));
    } else if (step.now() >= request.deadline()) {
      boolean hasProbed = check.isNewerThanRequest(replica.indexes().lastLogIndex());
      String why = hasProbed ? explain(request, problem.get(), poll) : NOT_PROBED;
      refuse(step, request, Reason.TIMEOUT, why);
    } else {
      check.probe();
      return false;
    }
    return true;
  }

  /** Passes a request on. The change fails with a conflict if another one outdates its check. */
  private void approve(Step step, Request request) {
    approved = request;
    long checkedIndex = history.latestIndex();
    membership.change(step, request.id(), request.change(), checkedIndex, request.deadline());
  }

  private static String explain(Request request, String problem, MajorityCheck.Poll poll) {
    return "refused to "
        + request.change().describe()
        + ", because the group would stop: "
        + problem
        + ". "
        + poll.explanation()
        + "First bring the missing voters back, or call removeServer for them. To make the change anyway, call"
        + " forceChange";
  }

  private static void refuse(Step step, Request request, Reason reason, String why) {
    step.emit(new ChangeFailed(request.id(), reason, why, Reached.NOTHING, 0, step.leader()));
  }

  /** Notes that the membership part has answered a request. */
  void answered(long requestId) {
    if (approved != null && approved.id() == requestId) {
      approved = null;
    }
  }

  /**
   * Notes a failure like {@link #answered}. If another change has outdated the check of the
   * request, checks again, because two changes that are harmless alone may not be harmless
   * together.
   *
   * @return whether the request waits again, so that its caller must not get the failure
   */
  boolean retries(ChangeFailed failed) {
    Request request = approved;
    answered(failed.requestId());
    if (request == null || request.id() != failed.requestId()) {
      return false;
    }
    if (failed.reason() != Reason.CONFLICT || request.prevIndex() != 0) {
      return false;
    }
    waiting.addFirst(request);
    schedulePoll();
    return true;
  }
}
