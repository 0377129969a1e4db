package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.AppendEntriesReply;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.RequestVoteReply;
import io.raftlessons.emptypage.store.ReadServer.Probe;
import java.util.List;
import java.util.Optional;

/**
 * Finds the earlier move on which the failure of a story seems to rest. The story has no needless
 * moves, so an old message or an ignored call in it is very likely the cause. The sentences state
 * only what happened, because the checker cannot see the student's fields.
 */
final class Causes {
  private final Group group;
  private final List<Move> moves;

  /** The number under which the story tells each move. */
  private final List<Integer> numbers;

  /** The server that acts in the last move; -1 if that move lets time pass for all. */
  private final int culprit;

  Causes(Group failed, List<Integer> numbers) {
    this.numbers = numbers;
    group = failed;
    moves = failed.moves;
    culprit = moves.isEmpty() || failed.endsInLongMove() ? -1 : moves.get(last()).server();
  }

  /** Returns the sentence that points to the cause; empty if no move stands out. */
  Optional<String> find() {
    for (int server = 0; server < group.referee.size(); server++) {
      if (hasSavedTwoPlaceholders(server)) {
        return Optional.of(
            "Does the constructor of "
                + Words.server(server)
                + " add a second placeholder? Its saved log begins with two, and this story omits the first. Save log.subList(1, log.size()), without the placeholder at position 0.");
      }
    }
    int reply = throwsAboutIndex() ? replyWithSuspectIndex() : -1;
    if (reply >= 0) {
      return Optional.of(indexesOfReply(reply));
    }
    if (readsBeforeItsSnapshot()) {
      return Optional.of(
          String.format(
              "Does %s look up an index that its snapshot covers? Its log begins after index %s.",
              Words.server(culprit), group.referee.disk(culprit).snapshot().index()));
    }
    for (int i = last(); i >= 0; i--) {
      String cause = causeAt(i);
      if (!cause.isEmpty()) {
        return Optional.of(cause);
      }
    }
    return Optional.empty();
  }

  private boolean hasSavedTwoPlaceholders(int server) {
    List<Entry> log = group.referee.asSaved(server).log();
    return group.referee.placeholders.containsKey(server)
        && log.size() > 1
        && log.get(0).equals(log.get(1));
  }

  private boolean throwsAboutIndex() {
    String seen = group.broken().map(BrokenRule::getMessage).orElse("");
    return group.breaks(Rule.NO_EXCEPTION)
        && (seen.contains("IndexOutOfBounds") || seen.contains("fromIndex"));
  }

  /**
   * Returns the position of the move whose reply has most likely brought a bad index to the leader.
   * Prefers the last reply with an index outside of the leader's log, and otherwise takes the last
   * reply if that is a refusal. Returns -1 if no reply stands out.
   */
  private int replyWithSuspectIndex() {
    int newest = -1;
    boolean isRefusal = false;
    for (int i = last(); i >= 0; i--) {
      if (moves.get(i).detail() instanceof Sent sent
          && sent.message() instanceof AppendEntriesReply reply
          && (culprit < 0 || sent.to() == culprit)
          && group.isLeader(sent.to())) {
        int index = Math.max(reply.prevLogIndex() + reply.count(), reply.hintIndex() - 1);
        if (index < 0 || index > group.referee.saved(sent.to()).log().size()) {
          return i;
        }
        if (newest < 0) {
          newest = i;
          isRefusal = !reply.success();
        }
      }
    }
    return isRefusal && !readsBeforeItsSnapshot() ? newest : -1;
  }

  /** Returns whether a server with a snapshot has used a negative position in a list. */
  private boolean readsBeforeItsSnapshot() {
    String seen = group.broken().map(BrokenRule::getMessage).orElse("");
    return throwsAboutIndex()
        && (seen.contains("Index -") || seen.contains("fromIndex = -"))
        && culprit >= 0
        && group.referee.disk(culprit).snapshot().index() > 0;
  }

  private String indexesOfReply(int i) {
    Sent sent = moves.get(i).delivered();
    AppendEntriesReply reply = (AppendEntriesReply) sent.message();
    return String.format(
            "Does the index come from the reply of %s%s? That reply has term=%s prevLogIndex=%s count=%s hintIndex=%s. %s",
            Words.server(sent.from()),
            told(i),
            reply.term(),
            reply.prevLogIndex(),
            reply.count(),
            reply.hintIndex(),
            replyToOldRequest(sent, i))
        .strip();
  }

  private int last() {
    return moves.size() - 1;
  }

  private String causeAt(int i) {
    Move move = moves.get(i);
    if (move.kind() == Move.Kind.ADD || move.kind() == Move.Kind.REMOVE) {
      return ignoredCall(i);
    }
    if (!(move.detail() instanceof Sent reply) || (culprit >= 0 && reply.to() != culprit)) {
      return "";
    }
    if (deposes(reply)) {
      return String.format(
          "Does %s go on as a leader after it has adopted a higher term? It has won term %s, and has received term %s%s.",
          Words.server(culprit), group.referee.server(culprit).campaignTerm, reply.term(), told(i));
    }
    String old = culprit < 0 ? "" : oldConfirmation(reply, i);
    return old.isEmpty() ? replyToOldRequest(reply, i) : old;
  }

  /** Returns whether a message has brought a former leader the term in which it acts wrongly. */
  private boolean deposes(Sent message) {
    if (culprit < 0 || !winsWrongly()) {
      return false;
    }
    WatchedServer server = group.referee.server(culprit);
    return message.term() == server.statedTerm
        && message.term() > server.campaignTerm
        && group.referee.term(server.campaignTerm).leader == culprit;
  }

  /** Describes a confirmation that is older than the term or the request that it may count for. */
  private String oldConfirmation(Sent reply, int i) {
    boolean isOfOldTerm = reply.term() < group.referee.server(culprit).campaignTerm;
    String what = "";
    if (reply.message() instanceof AppendEntriesReply appended && appended.success()) {
      int index = appended.prevLogIndex() + appended.count();
      boolean counts = index > group.referee.server(culprit).lastApplied || answersWrongly();
      what = counts && (commitsWrongly() || answersWrongly()) ? "confirmed index " + index : "";
    } else if (reply.message() instanceof Probe probe && probe.isReply() && answersWrongly()) {
      what = "confirmed round " + probe.round();
    } else if (reply.message() instanceof RequestVoteReply vote
        && vote.granted()
        && winsWrongly()) {
      what = "granted its vote";
    }
    if (what.isEmpty()) {
      return "";
    }
    String fact = Words.server(reply.from()) + " " + what + " in term " + reply.term();
    String doubt = "Does " + Words.server(culprit) + " count an old message? " + fact;
    int request = lastNewRequest();
    if (answersWrongly() && senderMove(reply) < request) {
      boolean proves = reply.message() instanceof Probe || i > request;
      return proves ? doubt + told(i) + ", before the request" + told(request) + "." : "";
    }
    return isOfOldTerm && !answersWrongly() ? doubt + told(i) + "." : "";
  }

  private boolean commitsWrongly() {
    return group.breaks(Rule.COMMIT_NEEDS_MAJORITY) || group.breaks(Rule.COMMIT_NEEDS_OWN_TERM);
  }

  private boolean winsWrongly() {
    return group.breaks(Rule.LEADER_HAS_MAJORITY)
        || group.breaks(Rule.LEADER_HAS_MAJORITY_OF_VOTERS);
  }

  private boolean answersWrongly() {
    Move.Submission last = lastNewRequest() < 0 ? null : moves.get(lastNewRequest()).submission();
    return group.breaks(Rule.ANSWER_NEEDS_MAJORITY)
        || (group.breaks(Rule.LINEARIZABLE)
            && last != null
            && last.request().method().equals("GET")
            && group.referee.terms.lastKey() > group.referee.server(culprit).statedTerm);
  }

  /** Returns the position of the last request at the culprit, or -1. */
  private int lastNewRequest() {
    int i = last();
    while (i >= 0
        && (moves.get(i).kind() != Move.Kind.REQUEST || moves.get(i).server() != culprit)) {
      i--;
    }
    return i;
  }

  /** Describes a refusal that has the receiver's term, but answers its request of an older one. */
  private String replyToOldRequest(Sent reply, int i) {
    int asked = senderMove(reply);
    if (reply.message() instanceof AppendEntriesReply appended
        && !appended.success()
        && asked >= 0
        && moves.get(asked).detail() instanceof Sent request
        && request.carriesLog()
        && request.term() < reply.term()
        && group.referee.term(reply.term()).leader == reply.to()) {
      return String.format(
          "The refusal of %s%s has the leader's term %s, but it answers an old request of term %s%s.",
          Words.server(reply.from()), told(i), reply.term(), request.term(), told(asked));
    }
    return "";
  }

  /** Describes a call of addVoter or removeServer that has led to no configuration. */
  private String ignoredCall(int i) {
    Move call = moves.get(i);
    boolean adds = call.kind() == Move.Kind.ADD;
    for (Term term : group.referee.terms.values()) {
      int before = group.referee.firstVoters;
      for (int voters : term.configurations.values()) {
        if (Group.contains(adds ? voters & ~before : before & ~voters, call.member())) {
          return "";
        }
        before = voters;
      }
    }
    return i == last()
        ? ""
        : String.format(
            "Does a call that %s ignores change its state? %s %s%s has added no configuration to its log.",
            Words.server(call.server()),
            adds ? "addVoter" : "removeServer",
            Words.server(call.member()),
            told(i));
  }

  /** Returns the position of the move that has sent a message, or -1. */
  private int senderMove(Sent message) {
    int i = last();
    while (i >= 0 && moves.get(i).id() != message.cause()) {
      i--;
    }
    return i;
  }

  private String told(int position) {
    return " (move " + numbers.get(position) + ")";
  }
}
