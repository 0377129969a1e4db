package io.raftlessons.cluster.log;

import com.google.protobuf.ByteString;
import io.raftlessons.wire.Seal;
import io.raftlessons.wire.SegmentMessage;
import io.raftlessons.wire.Store;
import io.raftlessons.wire.Stored;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Builds messages and chains for tests. Node a has the disk 1, and so on. */
final class LogMessages {
  /** Timeouts of 300 and 60, and messages with one record. */
  static final LogConfig CONFIG = new LogConfig(300, 60, 50, 3, 1_000, 1, 1);

  private LogMessages() {}

  static List<ByteString> records(String... texts) {
    return Stream.of(texts).map(ByteString::copyFromUtf8).toList();
  }

  /** Returns a message that stores records in a segment that begins at 1. */
  static SegmentMessage store(String segment, long first, long commit, String... records) {
    Store store =
        Store.newBuilder()
            .setBase(1)
            .setFirst(first)
            .setCommit(commit)
            .addAllRecords(records(records))
            .build();
    return SegmentMessage.newBuilder().setSegment(segment).setStore(store).build();
  }

  static SegmentMessage seal(String segment) {
    return SegmentMessage.newBuilder()
        .setSegment(segment)
        .setSeal(Seal.getDefaultInstance())
        .build();
  }

  static Stored stored(Stored.State state, long tail, long sentAt) {
    return Stored.newBuilder().setState(state).setTail(tail).setSentAt(sentAt).build();
  }

  /** Returns a segment with two copies of each record, on these nodes. */
  static Segment segment(String id, long base, String writer, String... on) {
    SortedMap<String, Long> disks = new TreeMap<>();
    for (String node : on) {
      disks.put(node, diskOf(node));
    }
    return new Segment(id, base, base, writer, Math.min(2, on.length), disks);
  }

  /** Returns a segment of the writer a, with a copy on each of these nodes. */
  static Segment segment(String id, long base, int copiesToCommit, List<String> on) {
    SortedMap<String, Long> disks = new TreeMap<>();
    on.forEach(node -> disks.put(node, diskOf(node)));
    return new Segment(id, base, base, "a", copiesToCommit, disks);
  }

  /** Returns the names of up to five nodes, beginning with a. */
  static List<String> nodes(int count) {
    return List.of("a", "b", "c", "d", "e").subList(0, count);
  }

  static long diskOf(String node) {
    return node.charAt(0) - 'a' + 1;
  }

  static Chain chain(long version, Segment... segments) {
    return new Chain(version, List.of(segments));
  }
}
