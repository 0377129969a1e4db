package io.raftlessons.core;

import io.raftlessons.wire.Envelope;
import java.util.function.Consumer;

/**
 * One input while the core processes it. A part reads and changes the core only through its step,
 * and must not keep a reference to it.
 *
 * <p>All times are in nanoseconds of the raft loop.
 */
public interface Step {
  /** Returns the time of this step, in nanoseconds of the raft loop. */
  long now();

  /** Returns this server's id. */
  String self();

  /** Returns whether this server is a follower, a candidate or the leader. */
  Role role();

  /** Returns the latest term that this server has seen (Figure 2). */
  long currentTerm();

  /** Returns the server that got this server's vote in the current term; "" if none did. */
  String votedFor();

  /** Returns the leader of the current term; "" if unknown. */
  String leader();

  /**
   * Returns when this server last heard a leader; at first its own start time. A new term does not
   * reset this time, because the rule of thesis 4.2.3 depends on it: a server that heard a leader
   * recently grants no vote.
   */
  long leaderHeardAt();

  /**
   * Returns whether this server heard a leader within the minimum election timeout. Always true on
   * a leader. A restarted server behaves as if it had just heard a leader, because it may have
   * heard one before the restart (§6, thesis 4.2.3).
   */
  boolean leaderHeardRecently();

  /**
   * Returns when this leader last heard the follower; the start of the term if it has not heard it
   * in this term.
   */
  long heardAt(String follower);

  /** Steps down or stops campaigning, without a change of term. */
  void becomeFollower();

  /** Starts a new term as a candidate that has voted for itself (§5.2). */
  void becomeCandidate();

  /** Makes this candidate the leader of the current term. */
  void becomeLeader();

  /**
   * Votes for a candidate in the current term.
   *
   * @throws IllegalStateException if this server has already voted for another one
   */
  void voteFor(String candidate);

  /** Clears {@link #leader}, because the leader has not been heard for too long. */
  void forgetLeader();

  /**
   * Sends a message with the current term, without waiting for the disk.
   *
   * @param body an envelope with only its body set
   */
  void sendNow(String to, Envelope.Builder body);

  /** Sends like {@link #sendNow(String, Envelope.Builder)}, but with the given term. */
  void sendNow(String to, long term, Envelope.Builder body);

  /** Sends a message when everything that this server has decided so far is durable. */
  void sendAfterSync(String to, Envelope.Builder body);

  /**
   * Asks the {@link Driver} for an effect after this turn. The declaration of each effect names the
   * class that acts on it.
   */
  void emit(Effect effect);

  /**
   * Queues an event for every part that implements {@code listener}. The event is delivered after
   * the running method has returned, so the state does not change in the middle of that method. The
   * declaration of each event names the parts that act on it.
   */
  <L> void tell(Class<L> listener, Consumer<L> event);

  /**
   * Enters a later term that did not come from a message: the term in the record of a bootstrap
   * (lesson 3). This server becomes a follower that has not voted.
   */
  void enterTerm(long term);

  /**
   * Marks this server's disk as unusable (lesson 3). The server stops when the mark is on disk;
   * without the mark it would use the disk again after a restart. Acknowledgements that this server
   * makes after this call are never sent.
   */
  void refuseDisk(String why);

  /**
   * Saves the log index at which this server was added to a running group (lesson 3). Earlier
   * configurations may mean a former server with the same id.
   */
  void joined(long index);

  /**
   * Saves the id of this server's group (lesson 3). Every message carries that id, so that servers
   * of two groups can refuse each other.
   */
  default void joinedGroup(long id) {}
}
