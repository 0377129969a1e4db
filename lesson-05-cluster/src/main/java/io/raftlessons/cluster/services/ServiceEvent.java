package io.raftlessons.cluster.services;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.services.protocol.Frame;
import java.util.List;

/**
 * A change of the services' state that this node may have to act on. The state machine reports
 * events on the apply loop, in the order of the log, after the batch that has caused them.
 */
public sealed interface ServiceEvent {
  /**
   * A leader of this epoch has begun. If it is this node, it starts an attempt for each invocation
   * that can run.
   *
   * @param ready the ids of the invocations that can run. Those that wait for their next attempt
   *     are reported in {@link Ready} when the delay has passed
   */
  record Led(long epoch, List<String> ready) implements ServiceEvent {}

  /**
   * This invocation can run: it is new, what it has waited for is there, or the delay after a
   * failed attempt has passed. The leader starts an attempt. If an older attempt is still open, the
   * leader aborts it, because the machine drops everything that it says.
   */
  record Ready(String id) implements ServiceEvent {}

  /** An operator has stopped this invocation. The leader aborts its attempt. */
  record Stopped(String id) implements ServiceEvent {}

  /**
   * New entries are in the journal that the running attempt has not been sent.
   *
   * @param journalSize the number of entries, including the new ones
   */
  record Notified(String id, List<Frame> entries, int journalSize) implements ServiceEvent {}

  /**
   * The invocation has ended, and its caller gets the output.
   *
   * @param output a serialized OutputCommand of the service protocol
   */
  record Ended(String id, String service, String handler, ByteString output)
      implements ServiceEvent {}

  /**
   * A step has brought an invocation or its object above 80 % of a limit. A journal is reported
   * again with each further step.
   *
   * @param usage for example "40001 of 50000 entries"
   */
  record NearLimit(String id, CallLimit limit, String usage) implements ServiceEvent {}

  /** A limit ends this invocation with an error. The event {@link Ended} follows. */
  record OverLimit(
      String id, String service, String handler, CallLimit limit, String error, long logTimeMillis)
      implements ServiceEvent {}

  /** The quorum time of the next timer has changed; Long.MAX_VALUE if there is no timer. */
  record NextDue(long quorumTimeMillis) implements ServiceEvent {}

  /** An outbox has a new message. The leader of its receiver must learn that it is committed. */
  record Sent() implements ServiceEvent {}

  /** The whole state was replaced by a snapshot. Results that a caller waits for may be in it. */
  record Restored() implements ServiceEvent {}
}
