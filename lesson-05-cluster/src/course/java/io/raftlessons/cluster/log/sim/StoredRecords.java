package io.raftlessons.cluster.log.sim;

import io.raftlessons.cluster.log.wire.Append;
import io.raftlessons.cluster.log.wire.CopyChange;
import io.raftlessons.wire.Records;
import io.raftlessons.wire.SegmentMessage;
import java.util.List;

/** Reads records from a simulated disk. */
public final class StoredRecords {
  private StoredRecords() {}

  /**
   * Returns the records that a message asks for.
   *
   * @param disk all changes that a node has written
   * @param request a {@code ReadRecords} message
   */
  public static Records read(List<CopyChange> disk, SegmentMessage request) {
    long first = request.getReadRecords().getFirst();
    Records.Builder records = Records.newBuilder().setFirst(first);
    for (CopyChange change : disk) {
      Append append = change.getAppend();
      for (int i = 0; i < append.getRecordsCount(); i++) {
        long lsn = append.getFirst() + i;
        if (change.getSegment().equals(request.getSegment())
            && lsn >= first
            && lsn < request.getReadRecords().getEnd()) {
          records.addRecords(append.getRecords(i));
        }
      }
    }
    return records.build();
  }
}
