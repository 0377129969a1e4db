package io.raftlessons.core;

import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import java.util.Set;

/**
 * The part of the protocol that one lesson adds. The core calls it on the raft loop, one method at
 * a time, and passes the {@link Step} that is running.
 */
public interface Part extends RoleListener {
  /** Returns the kinds of message that only this part handles. */
  Set<BodyCase> handles();

  /**
   * Returns whether this server may process a message. If any part refuses it, the core drops the
   * message before the term rule. Then nothing changes except what this method itself did.
   */
  default boolean admits(Step step, Envelope message) {
    return true;
  }

  /**
   * Adds the fields that this part puts into every message. Called for each message that this
   * server sends, after its sender, receiver and body are set.
   */
  default void complete(Envelope.Builder message) {}

  /**
   * Handles a message that passed the term rule: it is of the current term, or it belongs to a
   * pre-vote. The core has already adopted a higher term and recorded the leader and the contact
   * with the sender.
   */
  void onMessage(Step step, Envelope message);

  /**
   * Answers a request that the term rule refused. Sends the negative reply of this kind, with the
   * fields that the reply echoes, and changes nothing.
   */
  default void refuse(Step step, Envelope request) {
    throw new IllegalStateException(
        getClass().getSimpleName() + " has no refusal for " + request.getBodyCase());
  }

  /** Called when time has passed, even if {@link #wakeAt} is not reached yet. */
  default void onTime(Step step) {}

  /**
   * Called after the input and its events have been processed, and again until no part queues an
   * event. So this method must do nothing when there is nothing left to do. Parts send and decide
   * here what follows from the state alone, once per step.
   */
  default void endOfStep(Step step) {}

  /**
   * Returns when this part needs its next {@link #onTime}; {@code Long.MAX_VALUE} for never. Only
   * the passing of time may move this deadline: if every input pushed it back, it would never be
   * reached.
   */
  default long wakeAt(Step step) {
    return Long.MAX_VALUE;
  }

  /**
   * Returns whether this leader must refuse commands only because of its own disk, so that another
   * leader could accept them.
   */
  default boolean refusesBecauseOfDisk() {
    return false;
  }

  /** Returns whether the proposals of clients must wait for this leader's next commit. */
  default boolean delaysProposals(Step step) {
    return false;
  }

  /** Called on a leader whose disk hangs, just before it steps down. */
  default void beforeResigning(Step step) {}

  /** Appends this part's state as canonical text: equal states produce equal text. */
  default void describe(StringBuilder text) {}
}
