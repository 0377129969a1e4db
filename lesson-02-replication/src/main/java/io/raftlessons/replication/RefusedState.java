package io.raftlessons.replication;

import io.raftlessons.replication.DurableStateMachine.Checkpoint;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The checkpoint of a durable machine with which a server refuses to start.
 *
 * <p>The field {@code refused} of the hard state holds the reason for the operator, followed by a
 * tag such as {@code [checkpoint=7/2]}. A refusal of the directory has no tag. The checkpoint has
 * no field of its own, because a user's stable store may keep only the fields that it knows.
 */
record RefusedState(long index, long term) {
  private static final Pattern TAG = Pattern.compile("\\[checkpoint=(\\d+)/(\\d+)\\]$");

  /** The format of versions up to 0.19, which has the checkpoint only in its first sentence. */
  private static final Pattern WITHOUT_TAG =
      Pattern.compile("^the state machine has stored its state up to index (\\d+) of term (\\d+),");

  static RefusedState at(Checkpoint checkpoint) {
    return new RefusedState(checkpoint.index(), checkpoint.term());
  }

  /** Returns the state that a stored refusal names; empty if the refusal names no state. */
  static Optional<RefusedState> parse(String refusal) {
    return find(TAG, refusal).or(() -> find(WITHOUT_TAG, refusal));
  }

  private static Optional<RefusedState> find(Pattern format, String refusal) {
    Matcher found = format.matcher(refusal);
    if (!found.find()) {
      return Optional.empty();
    }
    long index = Long.parseLong(found.group(1));
    long term = Long.parseLong(found.group(2));
    return Optional.of(new RefusedState(index, term));
  }

  /** Returns the refusal to store for this state. */
  String refusal(String reason) {
    return reason + " [checkpoint=" + index + "/" + term + "]";
  }
}
