package io.raftlessons.runtime;

import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.SegmentMessage;
import java.util.Optional;

/**
 * Decides what overtakes a backlog. On a thin link, a heartbeat would wait behind large messages
 * until the receiver starts an election. So a transport has a further connection to each peer, the
 * control lane, which carries only small messages. The transport uses the control lane only while
 * the ordinary lane has a backlog, or is stalled.
 *
 * <p>Data stays in the ordinary lane, and so do the empty messages that ask what has arrived. If
 * such a question overtook the data, the sender would take the data for lost and send it again.
 */
public final class ControlLane {
  /** A lane has a backlog if a new message would wait for longer than this, in nanoseconds. */
  public static final long BACKLOG_NANOS = 20_000_000;

  /**
   * The size of a frame that fits into one packet of any network. IPv6 guarantees packets of 1,280
   * bytes, and the headers of IP, TCP, TLS and HTTP/2 need less than the rest.
   */
  static final int PACKET_BYTES = 1 << 10;

  /** The size up to which a call of the Raft group, or its reply, may overtake. */
  private static final int SMALL_CALL_BYTES = 4 << 10;

  private ControlLane() {}

  /** Returns whether a message takes the control lane instead of waiting in a backlog. */
  public static boolean overtakes(Envelope message) {
    return switch (message.getBodyCase()) {
      case PRE_VOTE,
          PRE_VOTE_REPLY,
          REQUEST_VOTE,
          REQUEST_VOTE_REPLY,
          APPEND_ENTRIES_REPLY,
          INSTALL_SNAPSHOT_REPLY,
          READ_INDEX,
          READ_INDEX_REPLY ->
          true;
      // A partition needs calls of the Raft group in order to get a new leader.
      case FORWARD ->
          message.getForward().getGroup() == 0
              && !message.getForward().hasAsksUpTo()
              && message.getSerializedSize() <= SMALL_CALL_BYTES;
      case FORWARD_REPLY ->
          message.getForwardReply().getGroup() == 0
              && !message.getForwardReply().hasHeld()
              && message.getSerializedSize() <= SMALL_CALL_BYTES;
      case SEGMENT_MESSAGE ->
          switch (message.getSegmentMessage().getBodyCase()) {
            case STORED, SEAL, SEALED, TAKE_OVER -> true;
            default -> false;
          };
      default -> false;
    };
  }

  /**
   * Returns the heartbeat that takes the control lane while a message waits in a backlog; empty if
   * the message needs none. The heartbeat carries no data and claims nothing about the log, so the
   * receiver can neither find a gap nor fetch records that are still on their way.
   */
  public static Optional<Envelope> heartbeatFor(Envelope message) {
    SegmentMessage about = message.getSegmentMessage();
    if (!message.hasAppendEntries() && !about.hasStore() && !about.hasRecords()) {
      return Optional.empty();
    }
    Envelope.Builder heartbeat = message.toBuilder();
    if (message.hasAppendEntries()) {
      // With prevLogIndex 0, the follower skips the log check and keeps its commit index.
      heartbeat.getAppendEntriesBuilder().clearEntries().clearPrevLogIndex().clearPrevLogTerm();
      heartbeat.getAppendEntriesBuilder().clearLeaderCommit();
    } else if (about.hasStore()) {
      long base = about.getStore().getBase();
      heartbeat.getSegmentMessageBuilder().getStoreBuilder().clearRecords().setFirst(base);
      heartbeat.getSegmentMessageBuilder().getStoreBuilder().setCommit(base);
    } else {
      heartbeat.getSegmentMessageBuilder().getRecordsBuilder().clearRecords().setDelayed(true);
    }
    return Optional.of(heartbeat.build());
  }
}
