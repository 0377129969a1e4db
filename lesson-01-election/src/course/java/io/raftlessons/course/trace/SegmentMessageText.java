package io.raftlessons.course.trace;

import com.google.protobuf.ByteString;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Sealed;
import io.raftlessons.wire.SegmentMessage;
import io.raftlessons.wire.Store;
import io.raftlessons.wire.Stored;

/**
 * Formats the messages about the log of a partition (lesson 5). A tail and a commit are the LSN
 * after a record, as in the code. A range names its first and its last record.
 */
public final class SegmentMessageText {
  /** The participant of a script that stands for the Raft group with the chain. */
  public static final String RAFT = "raft";

  private static final int SHORT_ID = 4;

  private SegmentMessageText() {}

  /** Returns whether this class formats a message. Other forwarded calls are binary. */
  static boolean covers(Envelope message) {
    return message.hasSegmentMessage()
        || (message.hasForward() && message.getTo().equals(RAFT))
        || (message.hasForwardReply() && message.getFrom().equals(RAFT));
  }

  /**
   * Returns the name of a segment in a trace. Scripts number the segments, so their names are seg1,
   * seg2 and so on. Of a random id, only the first digits are shown.
   */
  public static String name(String segment) {
    return segment.matches("0{12}[0-9a-f]{4}")
        ? "seg" + Integer.parseInt(segment, 16)
        : segment.substring(0, Math.min(SHORT_ID, segment.length()));
  }

  /** Returns a range of records, such as {@code 7..8}, or {@code 7} for a single one. */
  public static String range(long first, int count) {
    return count == 1 ? Long.toString(first) : first + ".." + (first + count - 1);
  }

  /** Returns the type of a message, such as Store. */
  static String type(Envelope message) {
    return label(message).split(" ")[0];
  }

  /** Returns a message in a few words. */
  public static String label(Envelope message) {
    return switch (message.getBodyCase()) {
      case SEGMENT_MESSAGE -> label(message.getSegmentMessage());
      case FORWARD ->
          firstLine(
              message.getForward().hasQuery()
                  ? message.getForward().getQuery()
                  : message.getForward().getCommand());
      case FORWARD_REPLY -> firstLine(message.getForwardReply().getResult());
      default -> throw new IllegalArgumentException("no text for " + message.getBodyCase());
    };
  }

  /** Returns the first line, which is for the reader. The data follows it. */
  private static String firstLine(ByteString text) {
    return text.toStringUtf8().lines().findFirst().orElse("");
  }

  private static String label(SegmentMessage message) {
    String segment = name(message.getSegment());
    return switch (message.getBodyCase()) {
      case STORE -> store(message.getStore(), segment);
      case STORED -> stored(message.getStored(), segment);
      case SEAL -> "Seal " + segment;
      case SEALED -> sealed(message.getSealed(), segment);
      case READ_RECORDS -> {
        long first = message.getReadRecords().getFirst();
        int count = (int) (message.getReadRecords().getEnd() - first);
        yield "Read " + range(first, count) + " of " + segment;
      }
      case RECORDS -> {
        int count = message.getRecords().getRecordsCount();
        yield count == 0
            ? "Records of " + segment + " not found"
            : "Records " + range(message.getRecords().getFirst(), count) + " of " + segment;
      }
      case TAKE_OVER -> "TakeOver";
      case BODY_NOT_SET -> "empty message";
    };
  }

  private static String store(Store store, String segment) {
    int count = store.getRecordsCount();
    String what =
        count == 0
            ? segment + " without records"
            : range(store.getFirst(), count) + " of " + segment;
    return "Store " + what + " (commit " + store.getCommit() + ")";
  }

  private static String stored(Stored stored, String segment) {
    return switch (stored.getState()) {
      case OPEN ->
          "Stored "
              + segment
              + " (tail "
              + stored.getTail()
              + ")"
              + (stored.getGap() ? ", and records are missing" : "");
      case SEALED -> "Refused, " + segment + " is sealed";
      case UNKNOWN, UNRECOGNIZED -> "Refused, no copy of " + segment;
    };
  }

  private static String sealed(Sealed sealed, String segment) {
    return sealed.getSealed()
        ? "Sealed "
            + segment
            + " (tail "
            + sealed.getTail()
            + ", commit "
            + sealed.getCommit()
            + ")"
        : "Refused, " + segment + " still hears its writer";
  }

  /** Returns the CSS class that determines how a message is drawn. */
  static String style(SegmentMessage message) {
    return switch (message.getBodyCase()) {
      case STORE -> message.getStore().getRecordsCount() == 0 ? "hb" : "app";
      case STORED -> message.getStored().getState() == Stored.State.OPEN ? "ok" : "no";
      case SEAL, TAKE_OVER -> "vote";
      case SEALED -> message.getSealed().getSealed() ? "yes" : "no";
      case READ_RECORDS -> "pre";
      case RECORDS -> "snap";
      case BODY_NOT_SET -> "oth";
    };
  }
}
