package io.raftlessons.cluster.partition;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import java.util.Locale;
import java.util.Optional;

/**
 * The progress of a node that is catching up, as operators see it.
 *
 * @param recordsBehind the committed records that the node knows of and has not applied
 * @param snapshot the snapshot that the node is receiving; empty if it only reads records
 */
public record CatchUpStatus(
    long recordsBehind, @JsonInclude(Include.NON_ABSENT) Optional<Snapshot> snapshot) {
  /**
   * A snapshot that is on its way.
   *
   * @param bytesTotal the size of the snapshot; 0 until the other node has sent it
   */
  public record Snapshot(String from, long bytesReceived, long bytesTotal) {}

  /** Returns the progress as a sentence for operators. */
  public String warning() {
    String progress =
        snapshot
            .map(CatchUpStatus::progress)
            .orElse(String.format(Locale.ROOT, "it has %d more records to apply", recordsBehind));
    return "this node is catching up: %s. Do not stop another node until it has caught up"
        .formatted(progress);
  }

  private static String progress(Snapshot snapshot) {
    double mebibyte = 1 << 20;
    return snapshot.bytesTotal() == 0
        ? "it waits for a snapshot of " + snapshot.from()
        : String.format(
            Locale.ROOT,
            "it has received %.1f of %.1f MiB of a snapshot of %s",
            snapshot.bytesReceived() / mebibyte,
            snapshot.bytesTotal() / mebibyte,
            snapshot.from());
  }
}
