package io.raftlessons.core;

import io.raftlessons.runtime.EventLoop;
import io.raftlessons.runtime.OwnThreads;
import io.raftlessons.runtime.Transport;
import io.raftlessons.wire.Envelope;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends messages through a transport that may throw. An exception counts as a lost message, because
 * one unreachable peer would otherwise stop all servers that send to it. An {@link Error} passes,
 * and stops the server. Used on the raft loop.
 */
final class SendGuard {
  private static final Logger LOG = LoggerFactory.getLogger(SendGuard.class);
  private static final long WARNING_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

  private final Transport transport;
  private final EventLoop raft;

  /** The number of messages that exceptions have cost since the start. */
  private long lost;

  /** When the last warning was logged, in nanoseconds of the raft loop; 0 before the first loss. */
  private long warnedAt;

  SendGuard(Transport transport, EventLoop raft) {
    this.transport = transport;
    this.raft = raft;
  }

  void send(Envelope envelope) {
    try {
      transport.send(envelope);
    } catch (Exception e) { // Kotlin and Lombok also throw checked exceptions here.
      noteLoss(envelope, e);
    }
    OwnThreads.clearInterrupt();
  }

  private void noteLoss(Envelope envelope, Exception cause) {
    lost++;
    if (lost == 1 || raft.now() - warnedAt >= WARNING_INTERVAL_NANOS) {
      warnedAt = raft.now();
      LOG.warn(
          "{} has lost a message to {}, because Transport.send has thrown an exception ({} so far)."
              + " The server continues. Check that peer, and let the transport drop a message that"
              + " it cannot deliver. This warning appears at most once a minute",
          envelope.getFrom(),
          envelope.getTo(),
          lost,
          cause);
    }
  }
}
