package io.raftlessons.runtime;

import io.raftlessons.runtime.StreamHeader.Lane;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.SegmentMessage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The connections to one peer, one for each {@link Lane}. Chooses the lane of each message by the
 * rules of {@link ControlLane}. Thread-safe.
 *
 * <p>Only a backlog in the lane of messages counts. Chunks of snapshots have a connection of their
 * own, so they delay the control lane as much as the lane of messages.
 */
final class PeerLanes {
  private final PeerLink messages;
  private final PeerLink snapshots;
  private final PeerLink control;

  /**
   * @param links creates the link of a lane
   */
  PeerLanes(Function<Lane, PeerLink> links) {
    messages = links.apply(Lane.MESSAGES);
    snapshots = links.apply(Lane.SNAPSHOTS);
    control = links.apply(Lane.CONTROL);
    // A handshake that began with the backlog could take longer than an election timeout.
    messages.whenControlLaneOffered(() -> control.connectBeside(messages));
  }

  /** Returns the link for ordinary messages. Its state counts as the state of the peer. */
  PeerLink messages() {
    return messages;
  }

  List<PeerLink> links() {
    return List.of(messages, snapshots, control);
  }

  void send(Envelope envelope) {
    if (envelope.hasInstallSnapshot()) {
      snapshots.send(envelope);
    } else if (!messages.hasBacklog() || !control.isOpenBeside(messages)) {
      messages.send(envelope);
    } else if (ControlLane.overtakes(envelope)) {
      control.send(envelope);
    } else {
      Optional<Envelope> heartbeat = ControlLane.heartbeatFor(envelope);
      heartbeat.ifPresent(control::send);
      // Each read makes the leader send an empty message. In a long backlog, those would fill the
      // queue and displace entries, and the leader would send all entries after the gap again.
      if (!isEmptyAppend(envelope) || !messages.isHalfFull()) {
        messages.send(envelope);
      }
    }
  }

  private static boolean isEmptyAppend(Envelope envelope) {
    SegmentMessage about = envelope.getSegmentMessage();
    return (envelope.hasAppendEntries() && envelope.getAppendEntries().getEntriesCount() == 0)
        || (about.hasStore() && about.getStore().getRecordsCount() == 0);
  }

  boolean isAt(Address address) {
    return messages.address().equals(address);
  }

  /** Returns whether the address of any lane matches a test. */
  boolean uses(Predicate<Address> which) {
    return links().stream().anyMatch(link -> link.uses(which));
  }

  /** Adds the counters that {@link NetworkTransport#stats} describes for a peer. */
  void stats(Map<String, Long> stats) {
    String prefix = "peer." + messages.id() + ".";
    messages.stats(prefix, stats);
    snapshots.stats(prefix + "snapshots.", stats);
    control.stats(prefix + "control.", stats);
  }

  void close() {
    links().forEach(PeerLink::close);
  }
}
