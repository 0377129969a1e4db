package io.raftlessons.cluster.log;

import io.raftlessons.wire.ReadRecords;
import io.raftlessons.wire.SegmentMessage;

/**
 * A request for records that has no answer yet. The answer may be large, and a thin link may need
 * seconds for it. So no timer repeats the request. This node asks for an empty range instead: the
 * answer to that question arrives first only if the request or its answer was lost.
 */
final class RecordRequest {
  private final String source;
  private final SegmentMessage request;

  /** When the request or the last empty question was sent. */
  private long askedAt;

  /** The {@link LogStep#runningTime} of the request, or of the last announcement of its answer. */
  private long heardAt;

  /** Sends a request for the records from {@code first} (inclusive) to {@code end} (exclusive). */
  RecordRequest(LogStep step, String source, int partition, String segment, long first, long end) {
    this.source = source;
    request =
        SegmentMessage.newBuilder()
            .setPartition(partition)
            .setSegment(segment)
            .setReadRecords(ReadRecords.newBuilder().setFirst(first).setEnd(end))
            .build();
    askedAt = step.now();
    heardAt = step.runningTime();
    step.send(source, request);
  }

  boolean isFor(String segment, long first) {
    return request.getSegment().equals(segment) && request.getReadRecords().getFirst() == first;
  }

  boolean wasSentTo(String node) {
    return source.equals(node);
  }

  /** Notes that the source has announced the answer, which waits behind other data. */
  void announced(LogStep step) {
    heardAt = step.runningTime();
  }

  /**
   * Asks from time to time what has become of the request.
   *
   * @return false if the source has been silent for an election timeout, so that the caller must
   *     send another request
   */
  boolean keepWaiting(LogStep step, LogConfig config) {
    if (step.runningTime() - heardAt >= config.electionTimeoutNanos()) {
      return false;
    }
    if (step.now() - askedAt >= config.heartbeatNanos()) {
      askedAt = step.now();
      SegmentMessage.Builder question = request.toBuilder();
      question.getReadRecordsBuilder().setEnd(request.getReadRecords().getFirst());
      step.send(source, question.build());
    }
    return true;
  }
}
