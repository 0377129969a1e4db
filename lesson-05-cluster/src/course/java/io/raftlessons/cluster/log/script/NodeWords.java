package io.raftlessons.cluster.log.script;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.log.LogServer;
import io.raftlessons.cluster.log.PartitionLog;
import io.raftlessons.cluster.log.wire.Append;
import io.raftlessons.cluster.log.wire.CopyChange;
import io.raftlessons.core.Role;
import io.raftlessons.course.trace.SegmentMessageText;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Formats the state and the disk writes of a node as text for a trace. */
final class NodeWords {
  private NodeWords() {}

  /**
   * Returns the state with the names of Figure 2, so that a trace page can draw the log.
   *
   * @param segments the ids of all segments that the node has had a copy of, oldest first
   * @param applied how many records the node has applied
   * @param persisted the last record on its disk
   */
  static String state(
      PartitionLog log,
      LogServer copies,
      Collection<String> segments,
      int applied,
      long persisted) {
    Map<Long, Long> entries = new TreeMap<>();
    StringBuilder held = new StringBuilder();
    for (String segment : segments) {
      copies
          .copy(segment)
          .ifPresent(
              copy -> {
                for (long lsn = copy.base(); lsn < copy.tail(); lsn++) {
                  entries.put(lsn, Long.parseLong(segment, 16));
                }
                held.append(' ').append(SegmentMessageText.name(segment)).append('=');
                int count = (int) (copy.tail() - copy.base());
                held.append(count == 0 ? "empty" : SegmentMessageText.range(copy.base(), count));
                held.append(copy.sealed() ? ",sealed" : "");
              });
    }
    Role role =
        log.leads() ? Role.LEADER : log.openingSince().isPresent() ? Role.CANDIDATE : Role.FOLLOWER;
    return String.format(
        Locale.ROOT,
        "role=%s currentTerm=%d votedFor=- leader=%s commitIndex=%d lastApplied=%d log=%s persisted=%d%s",
        role,
        log.chain().last().map(ChainStore::number).orElse(0L),
        log.leader().orElse("-"),
        log.committed() - 1,
        applied,
        entries.entrySet().stream()
            .map(entry -> entry.getKey() + ":" + entry.getValue())
            .collect(Collectors.joining(" ", "[", "]")),
        persisted,
        held);
  }

  /** Returns what a write changes, such as "writes seg1: 2 (x)". */
  static String write(CopyChange change, LogServer copies) {
    String what =
        switch (change.getKindCase()) {
          case BEGIN -> "begins at record " + change.getBegin().getBase();
          case APPEND -> records(change.getAppend());
          case SEAL ->
              "sealed (tail " + copies.copy(change.getSegment()).orElseThrow().tail() + ")";
          case DELETE -> "deleted";
          case TRIM, KIND_NOT_SET -> throw new IllegalArgumentException("unexpected " + change);
        };
    return "writes " + SegmentMessageText.name(change.getSegment()) + ": " + what;
  }

  private static String records(Append append) {
    return append.getRecordsCount() == 0
        ? "no record"
        : "%s (%s)"
            .formatted(
                SegmentMessageText.range(append.getFirst(), append.getRecordsCount()),
                append.getRecordsList().stream()
                    .map(ByteString::toStringUtf8)
                    .collect(Collectors.joining(" ")));
  }
}
