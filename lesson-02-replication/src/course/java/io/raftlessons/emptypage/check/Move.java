package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.store.Store.Request;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One step of a walk.
 *
 * @param id unique in a walk, and unchanged when other moves are removed
 * @param server the server that acts; for a long move other than {@code DISTURB} and {@code BURST},
 *     the stopped servers as bits
 * @param detail what the kind of move needs besides; null if it needs nothing
 */
record Move(int id, Kind kind, int server, @Nullable Detail detail) {
  /** Ticks of a {@code WAIT}: one less than the shortest election timeout. */
  static final int WAIT_TICKS = 14;

  enum Kind {
    /** Ticks until the server sends a message. */
    TIMER,
    TICK,
    WAIT,
    DELIVER,
    PROPOSE,
    RESTART,
    /** Runs {@link Calm#requireProgress}. */
    CALM,
    /** Runs {@link Calm#requireEarlyProgress}. */
    SHORT_CALM,
    /** Runs {@link Calm#disturb}. */
    DISTURB,
    ADD,
    REMOVE,
    COMPACT,
    REQUEST,
    /** Runs {@link Calm#requireChange}. */
    AWAIT_CHANGE,
    /** Runs {@link Calm#requireSnapshots}. */
    AWAIT_SNAPSHOTS,
    /** Runs {@link Calm#requireAnswers}. */
    AWAIT_ANSWERS,
    /** Restarts a new server in a term that it could have reached by campaigning alone. */
    LARGE_TERM,
    /** Runs {@link Calm#requireManyCommands}. */
    BUSY,
    /** Gives many commands to a leader, and loses its messages. */
    BURST,
    /** Sends the saved snapshot of a leader in its name, as another right design could. */
    SEND_SNAPSHOT
  }

  /** The argument of a move. A group adapts it if earlier moves were removed. */
  interface Detail {}

  /**
   * The server that {@code ADD}, {@code REMOVE} or {@code AWAIT_CHANGE} adds or removes, or the
   * receiver of a snapshot.
   */
  record Member(int server) implements Detail {}

  /** The command of {@code PROPOSE}. The group chooses it when the move is played. */
  record Proposal(String command) implements Detail {}

  /** The term of {@code LARGE_TERM}, or the number of commands of {@code BURST}. */
  record Count(int value) implements Detail {}

  /** The argument of {@code BUSY}. The load and its first client count only in stage 6. */
  record Workload(int commands, Load load, int client) implements Detail {}

  /**
   * The argument of {@code COMPACT}.
   *
   * @param delay by how many steps of the state machine the call is late
   * @param index the index that results from the delay; 0 until the move is played
   */
  record Compaction(int delay, int index) implements Detail {}

  /**
   * The argument of {@code REQUEST}.
   *
   * @param request until the move is played, its number does not count, and its value may be {@link
   *     Clients#NEW_VALUE}
   */
  record Submission(Request request, Choice choice, boolean answerIsLost) implements Detail {}

  /** Which of its requests a client sends. A client without an answered one sends the current. */
  enum Choice {
    /** The request that the client waits for, or else a new one. */
    CURRENT,
    /** A late copy of the last answered request. */
    LAST_ANSWERED,
    /** A late copy of the first request. */
    FIRST
  }

  Sent delivered() {
    return (Sent) Objects.requireNonNull(detail);
  }

  int member() {
    return ((Member) Objects.requireNonNull(detail)).server();
  }

  String command() {
    return ((Proposal) Objects.requireNonNull(detail)).command();
  }

  int count() {
    return ((Count) Objects.requireNonNull(detail)).value();
  }

  Workload workload() {
    return (Workload) Objects.requireNonNull(detail);
  }

  /** Returns whether this move only makes terms, indexes or request numbers large. */
  boolean enlarges() {
    return kind == Kind.LARGE_TERM || kind == Kind.BURST || kind == Kind.BUSY;
  }

  Compaction compaction() {
    return (Compaction) Objects.requireNonNull(detail);
  }

  Submission submission() {
    return (Submission) Objects.requireNonNull(detail);
  }

  /** Returns whether this move is a call of a client or an operator. */
  boolean isCall() {
    return kind == Kind.PROPOSE || kind == Kind.ADD || kind == Kind.REMOVE || kind == Kind.REQUEST;
  }

  /** Returns the client that sends requests in this move, or -1. */
  int client() {
    return kind == Kind.REQUEST
        ? submission().request().client()
        : kind == Kind.BUSY ? workload().client() : -1;
  }

  /** Returns this move with another client, if it has one. */
  Move by(int client) {
    if (detail instanceof Submission old) {
      Request like = old.request();
      Request request = new Request(client, 0, like.method(), like.key(), like.value());
      return with(new Submission(request, old.choice(), old.answerIsLost()));
    }
    return detail instanceof Workload old
        ? with(new Workload(old.commands(), old.load(), client))
        : this;
  }

  Move with(Detail adapted) {
    return new Move(id, kind, server, adapted);
  }

  /** Returns whether this move delivers what the previous move has sent, or ticks its server. */
  boolean continues(Move previous) {
    return kind == Kind.DELIVER
        ? delivered().cause() == previous.id
        : kind == Kind.TICK && server == previous.server;
  }

  /** Returns this move with the kind {@code to} if it has the kind {@code from}. */
  Move replacing(Kind from, Kind to) {
    return kind == from ? new Move(id, to, server, detail) : this;
  }

  /** Returns whether this move stands for many ticks of all servers. */
  boolean isLong() {
    return kind == Kind.CALM
        || kind == Kind.SHORT_CALM
        || kind == Kind.DISTURB
        || kind == Kind.AWAIT_CHANGE
        || kind == Kind.AWAIT_SNAPSHOTS
        || kind == Kind.AWAIT_ANSWERS
        || kind == Kind.BUSY
        || kind == Kind.BURST;
  }
}
