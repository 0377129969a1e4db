package io.raftlessons.emptypage.check;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One step of a walk.
 *
 * @param id unique in a walk, and unchanged when other moves are removed
 * @param server the server that acts; for a calm, the stopped servers as bits
 * @param sent the message of a {@code DELIVER}; otherwise null
 */
record Move(int id, Kind kind, int server, @Nullable Sent sent) {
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
    DISTURB
  }

  Sent delivered() {
    return Objects.requireNonNull(sent);
  }

  /** Returns whether this move delivers what the previous move has sent, or ticks its server. */
  boolean continues(Move previous) {
    return kind == Kind.DELIVER
        ? delivered().cause() == previous.id
        : kind == Kind.TICK && server == previous.server;
  }

  /** Returns this move with the kind {@code to} if it has the kind {@code from}. */
  Move replacing(Kind from, Kind to) {
    return kind == from ? new Move(id, to, server, sent) : this;
  }

  /** Returns whether this move stands for many ticks of all servers. */
  boolean isLong() {
    return kind == Kind.CALM || kind == Kind.SHORT_CALM || kind == Kind.DISTURB;
  }
}
