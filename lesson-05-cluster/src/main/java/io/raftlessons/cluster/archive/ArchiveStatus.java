package io.raftlessons.cluster.archive;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Optional;

/**
 * The state of the archive, as far as this node knows it.
 *
 * @param destination where the snapshots are stored, as text for operators
 * @param newestIndex log index at which the newest archived snapshot ends; 0 if none is known
 * @param oldestIndex log index at which the oldest archived snapshot ends; 0 if none is known.
 *     Nodes keep all log entries after that index
 * @param uploads number of snapshots that this node has uploaded since it started
 * @param failures number of failed uploads and failed reads of the archive since this node started
 * @param problem the reason why the last attempt failed; empty if it succeeded
 */
public record ArchiveStatus(
    @JsonProperty("place") String destination,
    long newestIndex,
    long oldestIndex,
    @JsonIgnore long uploads,
    @JsonIgnore long failures,
    Optional<String> problem) {
  /** Returns the problem as a sentence for operators; empty if there is none. */
  public Optional<String> warning() {
    return problem.map(
        reason ->
            "cannot upload snapshots to %s: %s. 'cluster snapshots --check' tests the store and its keys"
                .formatted(destination, reason));
  }
}
