package io.raftlessons.course.play;

import io.raftlessons.course.trace.SegmentMessageText;
import io.raftlessons.wire.SegmentMessage;
import io.raftlessons.wire.Store;
import io.raftlessons.wire.Stored;

/** Says what a message about the log of a partition means (lesson 5). */
final class SegmentWords {
  private SegmentWords() {}

  /** Returns the meaning of a message, as its sender would say it. */
  static String of(SegmentMessage message) {
    return switch (message.getBodyCase()) {
      case STORE -> store(message.getStore());
      case STORED ->
          message.getStored().getState() == Stored.State.OPEN
              ? "I have everything up to record " + (message.getStored().getTail() - 1)
              : "No, I cannot store this";
      case SEAL -> "Accept no more records of this segment";
      case SEALED ->
          message.getSealed().getSealed()
              ? "Done. My copy ends with record " + (message.getSealed().getTail() - 1)
              : "No, I still hear the leader";
      case READ_RECORDS -> "Send me records that I lack";
      case RECORDS -> "Here they are";
      case TAKE_OVER -> "Take over";
      case BODY_NOT_SET -> "";
    };
  }

  private static String store(Store store) {
    int count = store.getRecordsCount();
    return count == 0
        ? "I write this segment"
        : (count == 1 ? "Store record " : "Store records ")
            + SegmentMessageText.range(store.getFirst(), count);
  }
}
