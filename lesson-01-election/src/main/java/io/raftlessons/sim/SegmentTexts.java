package io.raftlessons.sim;

import io.raftlessons.wire.SegmentMessage;
import io.raftlessons.wire.Store;
import io.raftlessons.wire.Stored;

/** Returns short texts for the messages about a partition's log (lesson 5), for diagrams. */
final class SegmentTexts {
  private SegmentTexts() {}

  static String brief(SegmentMessage m) {
    String segment = m.getSegment().substring(0, Math.min(3, m.getSegment().length()));
    return switch (m.getBodyCase()) {
      case STORE -> "Store " + segment + records(m.getStore());
      case STORED -> "Stored " + segment + outcome(m.getStored());
      case SEAL -> "Seal " + segment;
      case SEALED -> "Sealed " + segment + (m.getSealed().getSealed() ? tail(m) : " no");
      case READ_RECORDS -> "Read " + segment + " " + m.getReadRecords().getFirst();
      case RECORDS ->
          "Records "
              + segment
              + " "
              + m.getRecords().getFirst()
              + "+"
              + m.getRecords().getRecordsCount();
      case TAKE_OVER -> "TakeOver";
      case BODY_NOT_SET -> "?";
    };
  }

  private static String records(Store m) {
    return " " + m.getFirst() + "+" + m.getRecordsCount() + " c" + m.getCommit();
  }

  private static String outcome(Stored m) {
    return " " + m.getState() + " " + m.getTail() + (m.getGap() ? " gap" : "");
  }

  private static String tail(SegmentMessage m) {
    return " " + m.getSealed().getTail() + " c" + m.getSealed().getCommit();
  }
}
