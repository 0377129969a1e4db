package io.raftlessons.runtime;

import io.raftlessons.runtime.StreamHeader.Lane;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.SegmentMessage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections to one peer, one for each {@link Lane}. Chooses the lane of each message by the
 * rules of {@link ControlLane}. Thread-safe.
 *
 * <p>Only a backlog in the lane of messages counts. Chunks of snapshots have a connection of their
 * own, so they delay the control lane as much as the lane of messages.
 *
 * <p>A network that loses large packets stalls a lane, and with it the small messages behind the
 * large one. While a lane is stalled, its small messages take the control lane, and its large ones
 * are dropped. The sender then learns from the peer's answers that its data is lost, and not slow.
 */
final class PeerLanes {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLanes.class);

  private final String self;
  private final PeerLink messages;
  private final PeerLink snapshots;
  private final PeerLink control;

  /** Whether the latest line in the log about large messages says that they do not arrive. */
  private volatile boolean lossReported;

  /**
   * @param self the id of this server, for the log
   * @param links creates the link of a lane
   */
  PeerLanes(String self, Function<Lane, PeerLink> links) {
    this.self = self;
    messages = links.apply(Lane.MESSAGES);
    snapshots = links.apply(Lane.SNAPSHOTS);
    control = links.apply(Lane.CONTROL);
    // A handshake that began with the backlog could take longer than an election timeout.
    messages.whenPeerReports(() -> control.connectBeside(messages));
    control.relieve(messages);
    control.whenPeerReports(this::reportLoss);
  }

  /** Logs when large messages stop arriving, and when they arrive again. */
  private void reportLoss() {
    if (lossReported && !messages.isStalled() && !snapshots.isStalled()) {
      lossReported = false;
      LOG.info("large messages from {} arrive at {} again", self, messages.id());
    } else if (!lossReported
        && (messages.staysStalledBeside(control) || snapshots.staysStalledBeside(control))) {
      lossReported = true;
      LOG.warn(
          "large messages from {} do not arrive at {} ({}), although small ones do. Check the MTU"
              + " of the network between the two",
          self,
          messages.id(),
          messages.address());
    }
  }

  /** Returns whether small messages arrive at the peer, and large ones do not. */
  boolean losesLargeMessages() {
    return lossReported && control.isOpenBeside(messages);
  }

  /** Returns the servers at which the large messages of the peer do not arrive. */
  List<String> stalledAtPeer() {
    // The control lane stays open while the lane of messages is closed after each lost probe.
    return control.stalledAtPeer();
  }

  /** Returns the link for ordinary messages. Its state counts as the state of the peer. */
  PeerLink messages() {
    return messages;
  }

  List<PeerLink> links() {
    return List.of(messages, snapshots, control);
  }

  void send(Envelope envelope) {
    PeerLink lane = envelope.hasInstallSnapshot() ? snapshots : messages;
    if (lane.isStalled() && control.isOpenBeside(messages)) {
      if (envelope.getSerializedSize() <= ControlLane.PACKET_BYTES) {
        control.send(envelope);
      } else {
        lane.countDropped();
      }
    } else if (envelope.hasInstallSnapshot()) {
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
