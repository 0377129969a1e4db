package io.raftlessons.cluster.node;

import io.raftlessons.cluster.log.LinkRanking;
import io.raftlessons.cluster.log.Succession;
import io.raftlessons.cluster.raft.MemberNames;
import io.raftlessons.core.Role;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.runtime.NetworkTransport;
import io.raftlessons.runtime.Reasons;
import io.raftlessons.runtime.StalledLink;
import io.raftlessons.snapshots.Raft;
import java.util.Collection;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands the Raft group over if another voter has fewer stalled links. The group's entries are
 * mostly small, so Raft itself would keep such a leader. But its forwarded calls can be large, and
 * without them no partition gets a new leader. One event loop owns this object's state.
 */
final class StalledLinkWatch {
  private static final long PAUSE_NANOS = 500_000_000;

  /** The pause after a transfer, during which the leader accepts no commands. */
  private static final long RETRY_NANOS = 5_000_000_000L;

  private static final Logger log = LoggerFactory.getLogger(StalledLinkWatch.class);

  private final String self;
  private final Raft raft;
  private final NetworkTransport transport;
  private final EventLoop loop;
  private final Succession succession;

  StalledLinkWatch(String self, Raft raft, NetworkTransport transport, EventLoop loop) {
    this.self = self;
    this.raft = raft;
    this.transport = transport;
    this.loop = loop;
    succession = new Succession(self);
  }

  /** Returns a problem for operators if the large messages of a node do not arrive at others. */
  static List<String> problems(String node, List<StalledLink> stalled) {
    return stalled.stream()
        .filter(link -> link.from().equals(node))
        .map(StalledLink::to)
        .sorted()
        .map(
            "large messages do not arrive at %s, although small ones do. Check the MTU of the network between the two, as in a VPN or an overlay network. Stop no other node until that is repaired"
                ::formatted)
        .toList();
  }

  void start() {
    loop.schedule(PAUSE_NANOS, this::check);
  }

  private void check() {
    List<StalledLink> stalled = transport.stalledLinks();
    if (stalled.isEmpty() || raft.state() != Role.LEADER) {
      succession.reset();
      start();
      return;
    }
    Collection<String> voters = new MemberNames(raft).voters();
    LinkRanking ranking = new LinkRanking(stalled, voters);
    // A stalled link has a peer that answers, even while its lane of messages is closed.
    List<String> answering =
        voters.stream()
            .filter(
                voter ->
                    transport.answeringPeers().contains(voter)
                        || stalled.contains(new StalledLink(self, voter)))
            .toList();
    List<String> best = succession.successors(ranking, answering, loop.now());
    if (best.isEmpty()) {
      start();
    } else {
      handOver(best.get(0), ranking.cutOffFrom(self));
    }
  }

  private void handOver(String to, List<String> cutOff) {
    log.warn(
        "{} hands the Raft group over to {}, because large messages are lost between it and {}",
        self,
        to,
        String.join(", ", cutOff));
    var unused =
        raft.leadershipTransferToServer(to)
            .whenComplete(
                (done, failure) -> {
                  if (failure != null) {
                    log.info("{} has not taken over: {}", to, Reasons.of(failure));
                  }
                  loop.schedule(RETRY_NANOS, this::check);
                });
  }
}
