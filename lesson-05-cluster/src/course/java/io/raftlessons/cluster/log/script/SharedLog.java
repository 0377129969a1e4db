package io.raftlessons.cluster.log.script;

import com.google.protobuf.ByteString;
import io.raftlessons.sim.Violation;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Stores the records that the nodes of a script have applied, and checks that each node applies the
 * same ones. Also gives each new segment its number.
 */
final class SharedLog {
  /** The records that a node has applied, by LSN. */
  private final Map<Long, ByteString> applied = new TreeMap<>();

  private long segments;

  /** Returns the number of the next segment that a node opens. */
  long nextSegment() {
    return ++segments;
  }

  /**
   * Notes that a node applies committed records.
   *
   * @throws Violation if another node has applied a different record with the same LSN
   */
  void applied(String node, long first, List<ByteString> records) {
    for (int i = 0; i < records.size(); i++) {
      ByteString known = applied.putIfAbsent(first + i, records.get(i));
      if (known != null && !known.equals(records.get(i))) {
        throw new Violation(
            "OneRecordPerLsn",
            String.format(
                Locale.ROOT,
                "record %d is %s, but %s applies %s",
                first + i,
                known.toStringUtf8(),
                node,
                records.get(i).toStringUtf8()));
      }
    }
  }
}
