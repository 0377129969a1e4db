package io.raftlessons.cluster.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.raftlessons.cluster.archive.ArchiveStatus;
import io.raftlessons.cluster.partition.CatchUpStatus;
import io.raftlessons.cluster.services.monitor.JournalReport;
import java.util.List;
import java.util.Optional;

/**
 * The state of a node's program and disk: the answer to {@code GET /health}.
 *
 * @param status {@code ok}, or the reason why this node cannot serve clients
 * @param timeMs the node's wall clock
 * @param lastSnapshotIndex log index at which the newest snapshot ends; 0 if there is none
 * @param version the version of the program
 * @param disk empty if the space is unknown
 * @param archive state of the archive to which snapshots are uploaded; empty if none is configured
 * @param problems one sentence for each problem that an operator should fix. The node keeps working
 *     despite these problems
 * @param notes one sentence for each fact that an operator should know, but need not fix
 * @param catchingUp the progress of this node; empty unless it is catching up
 * @param journals the room that the calls of registered services use; empty if the node has an
 *     older version
 * @param numRetained the value of {@code worker.snapshots.num-retained}, or {@code unset}; empty if
 *     the node has no archive or an older version
 */
public record Health(
    String status,
    String node,
    long timeMs,
    long lastSnapshotIndex,
    String version,
    @JsonInclude(Include.NON_ABSENT) Optional<Disk> disk,
    @JsonInclude(Include.NON_ABSENT) Optional<ArchiveStatus> archive,
    List<String> problems,
    @JsonInclude(Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY) List<String> notes,
    @JsonInclude(Include.NON_ABSENT) Optional<CatchUpStatus> catchingUp,
    @JsonInclude(Include.NON_ABSENT) Optional<JournalReport> journals,
    @JsonInclude(Include.NON_ABSENT) Optional<String> numRetained) {
  /**
   * Space on the disk with the node's data.
   *
   * @param freeBytes the space that the node may still use
   */
  public record Disk(long freeBytes, long totalBytes) {}
}
