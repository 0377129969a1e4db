package io.raftlessons.core;

import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.HardState;

/**
 * An action that the core requests from the outside world. Lessons add their own records. {@link
 * Driver} carries out the effects after each turn: it sends the messages, collects the writes, and
 * passes every other effect to its handler. An effect without a handler stops the server.
 */
public interface Effect {
  /**
   * A write to one store. Writes to the same store keep their order. {@link GroupCommit} batches
   * the writes, and runs each batch on the I/O loop.
   */
  interface Write extends Effect {}

  /**
   * An effect that completes a caller's future. The core puts it behind all other effects of its
   * turn. So the role and the configuration of that turn are published before the caller wakes up.
   */
  interface Answer extends Effect {}

  /**
   * A message that may leave before anything is on disk, such as a leader's AppendEntries. {@link
   * Driver} passes it to the transport.
   */
  record SendNow(Envelope envelope) implements Effect {}

  /**
   * A message that acknowledges something. {@link GroupCommit} holds it until all earlier writes
   * are durable, and {@link Driver} then sends it. So no crash can take back a vote or an entry
   * that another server has counted.
   */
  record SendAfterSync(Envelope envelope) implements Effect {}

  /**
   * A write of the hard state. A step has at most one, and it comes before all other effects, so
   * that the hard state reaches the disk before the log. {@link HardStateWriter} writes it, and
   * {@code Election.persisted} is called when it is durable.
   */
  record SaveHardState(HardState state) implements Write {}

  /**
   * Reports that the role, the term or the known leader changed in this step. {@code leader} is ""
   * if unknown. {@link Standing} publishes the change to other threads and to observers. From
   * lesson 2 on, {@code Replica} also fails the uncommitted calls of a former leader.
   */
  record RoleChanged(Role role, long term, String leader) implements Effect {}
}
