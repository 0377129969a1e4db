package io.raftlessons.cluster.partition;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.util.StdConverter;

/**
 * The state of a partition on one node, as operators see it. An LSN here is that of the last
 * record; 0 if there is none.
 *
 * @param status what the node does in the partition, for users
 * @param epoch the number of the leadership; it rises with each new segment
 * @param committedLsn the last record that this node knows to be committed
 * @param appliedLsn the last record that the state machine has applied
 * @param persistedLsn the last record in the newest durable snapshot of this node
 * @param archivedLsn the last record in the newest archived snapshot; empty if there is none, or if
 *     this node has not taken that snapshot since its start
 * @param atMillis when this state was current, by this machine's wall clock
 * @param segments the segments of the log, oldest first
 * @param attempts how often this node has run a handler of a registered service since its start
 * @param openings how many segments this node has opened since its start
 * @param waitingMillis how long this node has been trying to open a segment; 0 if it is not trying
 */
public record PartitionStatus(
    int id,
    Mode mode,
    String status,
    Optional<String> leader,
    long epoch,
    long committedLsn,
    long appliedLsn,
    long persistedLsn,
    @JsonInclude(Include.NON_ABSENT) Optional<Long> archivedLsn,
    @JsonProperty("updated_ms_ago")
        @JsonSerialize(converter = Age.class)
        @JsonDeserialize(converter = Age.class)
        long atMillis,
    List<SegmentStatus> segments,
    long attempts,
    @JsonIgnore long openings,
    @JsonIgnore long waitingMillis) {
  /** What this node does in the partition. */
  public enum Mode {
    LEADER,
    FOLLOWER,
    /** This node tries to open a segment in order to lead. */
    OPENING;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * A segment of the log.
   *
   * @param firstLsn the first record
   * @param leader the node that writes the segment
   * @param nodes the nodes with a copy that counts
   * @param copy this node's copy; empty if there is none
   */
  public record SegmentStatus(
      String id,
      long epoch,
      long firstLsn,
      String leader,
      List<String> nodes,
      @JsonInclude(Include.NON_ABSENT) Optional<Copy> copy) {
    public boolean sealed() {
      return copy.filter(Copy::sealed).isPresent();
    }

    /** Returns the LSN from which on this node can have a copy of the segment's records. */
    long firstOwnLsn() {
      return Math.max(firstLsn, copy.map(Copy::firstLsn).orElse(0L));
    }
  }

  /**
   * This node's copy of a segment.
   *
   * @param firstLsn the first record that the copy has received. Only the copy of a nonvoter may
   *     begin after its segment
   */
  public record Copy(long firstLsn, long lastLsn, boolean sealed) {}

  /** Converts a time to the milliseconds that have passed since then, and back. */
  static final class Age extends StdConverter<Long, Long> {
    @Override
    public Long convert(Long millis) {
      return Math.max(0, System.currentTimeMillis() - millis);
    }
  }

  /** Returns this state for a node that knows no leader of the partition or of the Raft group. */
  public PartitionStatus withoutContact() {
    return new PartitionStatus(
        id,
        mode,
        mode == Mode.OPENING ? status : "no leader known",
        leader,
        epoch,
        committedLsn,
        appliedLsn,
        persistedLsn,
        archivedLsn,
        atMillis,
        segments,
        attempts,
        openings,
        waitingMillis);
  }

  public long ageMillis() {
    return new Age().convert(atMillis);
  }

  public long lag() {
    return Math.max(0, committedLsn - appliedLsn);
  }

  /**
   * Returns whether records before this node's copy of the last segment are neither in a snapshot
   * of this node nor in its copies. Other nodes may be removed, so these records could get too few
   * copies. A recovery from this node alone would also lose all records behind the gap.
   *
   * @param persisted the last record in the newest snapshot of this node
   */
  public boolean lacksCopies(long persisted) {
    if (segments.isEmpty()) {
      return false;
    }
    for (int i = 0; i + 1 < segments.size(); i++) {
      SegmentStatus segment = segments.get(i);
      long end = segments.get(i + 1).firstLsn() - 1;
      boolean isEmpty = end < segment.firstLsn();
      boolean isHere = segment.copy().filter(own -> own.lastLsn() >= end).isPresent();
      if (persisted < end && !isEmpty && !isHere) {
        return true;
      }
    }
    for (SegmentStatus segment : segments) {
      if (segment.firstOwnLsn() > Math.max(segment.firstLsn(), persisted + 1)) {
        return true;
      }
    }
    // Only snapshots contain the records before the chain.
    return persisted < segments.get(0).firstLsn() - 1;
  }

  /** Returns the last segment; empty if there is none. */
  public Optional<SegmentStatus> last() {
    return segments.isEmpty() ? Optional.empty() : Optional.of(segments.get(segments.size() - 1));
  }
}
