package io.raftlessons.cluster.archive;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Locale;
import java.util.Optional;

/**
 * The state of the archive, as far as this node knows it.
 *
 * @param destination where the snapshots are stored, as text for operators
 * @param newestIndex log index at which the newest archived snapshot ends; 0 if none is known
 * @param oldestIndex log index at which the oldest archived snapshot ends, apart from the history;
 *     0 if none is known. Nodes keep all log entries after that index
 * @param uploads number of snapshots that this node has uploaded since it started
 * @param failures number of failed uploads and failed reads of the archive since this node started
 * @param problem the reason why the last attempt failed, or that an upload is late; empty otherwise
 * @param lagSeconds age of the oldest write that the archive lacks; 0 only if it lacks none. Empty
 *     if the lag has not been measured
 * @param lagLimitSeconds the upload interval plus the time that an upload may take
 * @param pruneProblem the reason why this leader cannot delete old snapshots; empty if it can
 */
public record ArchiveStatus(
    @JsonProperty("place") String destination,
    long newestIndex,
    long oldestIndex,
    @JsonIgnore long uploads,
    @JsonIgnore long failures,
    Optional<String> problem,
    Optional<Long> lagSeconds,
    Optional<Long> lagLimitSeconds,
    Optional<String> pruneProblem) {
  /** Creates a status without a lag. */
  public ArchiveStatus(
      String destination,
      long newestIndex,
      long oldestIndex,
      long uploads,
      long failures,
      Optional<String> problem) {
    this(
        destination,
        newestIndex,
        oldestIndex,
        uploads,
        failures,
        problem,
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  ArchiveStatus withLag(long lag, long limit, boolean isLate) {
    Optional<String> reason = problem;
    if (isLate && problem.isEmpty()) {
      // The sentence names the limit, so that all nodes report the same one.
      reason =
          Optional.of(
              String.format(
                  Locale.ROOT,
                  "the bucket lacks writes that are older than %d s. Either the upload is slow, or the leader's /health says why it fails",
                  limit));
    }
    return new ArchiveStatus(
        destination,
        newestIndex,
        oldestIndex,
        uploads,
        failures,
        reason,
        Optional.of(lag),
        Optional.of(limit),
        pruneProblem);
  }

  /** Returns the lag as a sentence for operators; empty if it is unknown. */
  public Optional<String> describeLag() {
    return lagSeconds.map(
        lag ->
            lag == 0
                ? destination + " lacks no write"
                : String.format(
                    Locale.ROOT, "the oldest write that %s lacks is %d s old", destination, lag));
  }

  /** Returns a sentence for operators if old snapshots cannot be deleted. */
  public Optional<String> pruneWarning() {
    return pruneProblem.map(
        reason ->
            "cannot delete old snapshots in %s, so the bucket keeps growing: %s. Allow the key to delete objects below this prefix"
                .formatted(destination, reason));
  }

  /** Returns the problem as a sentence for operators; empty if there is none. */
  public Optional<String> warning() {
    return problem.map(
        reason ->
            "cannot upload snapshots to %s: %s. 'cluster snapshots --check' tests the store and its keys"
                .formatted(destination, reason));
  }
}
