package io.raftlessons.cluster.log.sim;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.log.Chain;
import io.raftlessons.cluster.log.LogServer;
import io.raftlessons.cluster.log.LogStep;
import io.raftlessons.cluster.log.wire.CopyChange;
import io.raftlessons.wire.SegmentMessage;
import java.util.List;
import java.util.Optional;

/**
 * Shows the checks which messages a log server handles, and when. The network cannot tell that: a
 * node also sends messages to itself, and a paused node handles a message long after its arrival.
 */
record ObservedLogServer(LogServer server, CopyChecks copies, List<TimerChecks> timers)
    implements LogServer {
  @Override
  public void load(CopyChange change, long now) {
    copies.loaded(change.getSegment(), now);
    server.load(change, now);
  }

  @Override
  public void onMessage(LogStep step, String from, SegmentMessage message) {
    timers.get(message.getPartition()).heard(from, message);
    Optional<Copy> before = server.copy(message.getSegment());
    copies.handles(message, before);
    server.onMessage(step, from, message);
    copies.handled(step.now(), from, message, before, server.copy(message.getSegment()));
  }

  @Override
  public void storeCommitted(LogStep step, String segment, long first, List<ByteString> records) {
    server.storeCommitted(step, segment, first, records);
  }

  @Override
  public boolean awaitsSync(String segment, long lsn) {
    return server.awaitsSync(segment, lsn);
  }

  @Override
  public void persisted(LogStep step, CopyChange change) {
    server.persisted(step, change);
  }

  @Override
  public void chainChanged(LogStep step, int partition, Chain chain) {
    server.chainChanged(step, partition, chain);
  }

  @Override
  public void trim(LogStep step, int partition, long lsn) {
    server.trim(step, partition, lsn);
  }

  @Override
  public List<ByteString> recent(String segment, long first, long end) {
    return server.recent(segment, first, end);
  }

  @Override
  public Optional<Copy> copy(String segment) {
    return server.copy(segment);
  }
}
