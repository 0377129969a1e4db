package io.raftlessons.cluster.log.sim;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.log.Segment;
import io.raftlessons.cluster.log.wire.Begin;
import io.raftlessons.sim.Violation;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What the simulation has seen of a segment in messages and on disks. The checks compare the
 * answers and decisions of the nodes with these facts.
 */
final class ObservedSegment {
  /** A time before all runs, in nanoseconds. */
  static final long NEVER = Long.MIN_VALUE / 2;

  /** The copy on one disk. The copy keeps its values when it is deleted or its disk is lost. */
  static final class Copy {
    /** The synced change with which the copy began; null if the disk has none. */
    @Nullable Begin begin;

    /** The first LSN that no synced change has deleted. */
    long first;

    /** The first LSN that is not synced; 0 if the copy has not begun. */
    long tail;

    /** Whether a seal is synced. */
    boolean sealed;

    /** Whether a deletion is synced. */
    boolean deleted;

    /** When the open copy last received a message of its writer, in the world's time. */
    long openAt = NEVER;

    /** When the writer sent the newest message that the open copy received, by its own clock. */
    long receivedSentAt = NEVER;

    /** Like {@link #receivedSentAt}, for the messages whose answer has reached the writer. */
    long answeredSentAt = NEVER;
  }

  private final String id;
  private final Map<Long, ByteString> records = new TreeMap<>();

  /** The copies by the id of their disk. */
  private final Map<Long, Copy> copies = new TreeMap<>();

  /** The segment as Raft has stored it; null if no chain has contained it. */
  private @Nullable Segment stored;

  ObservedSegment(String id) {
    this.id = id;
  }

  Copy on(long disk) {
    return copies.computeIfAbsent(disk, unknown -> new Copy());
  }

  void joinedChain(Segment segment) {
    stored = segment;
  }

  /** Returns whether a chain contains the segment, or has contained it. */
  boolean hasJoinedChain() {
    return stored != null;
  }

  /** Checks that all messages and all disks agree on the records of the segment (LS-4). */
  void sawRecords(String node, long first, List<ByteString> seen) {
    long lsn = first;
    for (ByteString record : seen) {
      ByteString known = records.putIfAbsent(lsn, record);
      if (known != null && !known.equals(record)) {
        throw new Violation(
            "CopiesAreEqual",
            String.format(
                Locale.ROOT,
                "record %d of segment %s is %s, but %s has %s (LS-4)",
                lsn,
                id,
                known.toStringUtf8(),
                node,
                record.toStringUtf8()));
      }
      lsn++;
    }
  }

  /** Returns a record; null if no message and no disk has had it. */
  @Nullable ByteString record(long lsn) {
    return records.get(lsn);
  }

  /** Returns the first LSN that too few disks have for a commit; 0 if no chain had the segment. */
  long committable() {
    return Math.max(0, reachedByQuorum(copy -> copy.tail));
  }

  /**
   * Returns the highest value that as many copies have reached as a commit needs. Only the disks
   * that the chain names count. Returns {@link #NEVER} if no chain has contained the segment.
   */
  long reachedByQuorum(ToLongFunction<Copy> value) {
    return stored == null ? NEVER : reachedByQuorum(stored, value);
  }

  /** Like the other method, for the disks that a proposed chain names. */
  long reachedByQuorum(Segment named, ToLongFunction<Copy> value) {
    long[] values = new long[named.disks().size()];
    int count = 0;
    for (long disk : named.disks().values()) {
      values[count++] = value.applyAsLong(on(disk));
    }
    Arrays.sort(values);
    return values[count - named.copiesToCommit()];
  }
}
