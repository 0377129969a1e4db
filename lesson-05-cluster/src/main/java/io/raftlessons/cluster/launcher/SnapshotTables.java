package io.raftlessons.cluster.launcher;

import io.raftlessons.cluster.s3.S3SnapshotStore;
import io.raftlessons.cluster.s3.StoredSnapshot;
import io.raftlessons.cluster.text.DurationText;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;

/** Shows an operator the snapshots in a bucket. */
final class SnapshotTables {
  private SnapshotTables() {}

  /** Returns the snapshots of the cluster that owns the destination. */
  static String ofOwner(S3SnapshotStore store) throws IOException {
    Table table = new Table("ID", "INDEX", "TERM", "BYTES", "LAST WRITE", "AGE", "KEPT AS");
    List<StoredSnapshot> all = store.ofOwner();
    Instant now = Instant.now();
    for (StoredSnapshot one : all) {
      table.row(
          one.id(),
          one.index(),
          one.term(),
          one.size(),
          lastWrite(store, one),
          age(one, all, now),
          one.reason());
    }
    return "snapshots of cluster %s in %s%n%n%s"
        .formatted(store.owner().clusterName(), store, table);
  }

  /** Returns the snapshots of former owners; an empty text if there are none. */
  static String ofFormerOwners(S3SnapshotStore store) throws IOException {
    Table table =
        new Table("ID", "INDEX", "LAST WRITE", "CLUSTER", "FINGERPRINT", "OBJECTS", "AGE");
    List<StoredSnapshot> all = store.ofFormerOwners();
    Instant now = Instant.now();
    for (StoredSnapshot one : all) {
      table.row(
          one.id(),
          one.index(),
          lastWrite(store, one),
          one.owner().clusterName(),
          "%016x".formatted(one.owner().fingerprint()),
          one.directory(),
          age(one, all, now));
    }
    return table.isEmpty()
        ? ""
        : "%nsnapshots of former owners and from before a recovery, which stay until you delete their objects%n%n%s"
            .formatted(table);
  }

  private static String age(StoredSnapshot snapshot, List<StoredSnapshot> all, Instant now) {
    List<Duration> earlier =
        all.stream()
            .filter(one -> one.owner().equals(snapshot.owner()) && one.index() < snapshot.index())
            .map(one -> Duration.between(one.taken(), now))
            .toList();
    return age(Duration.between(snapshot.taken(), now), earlier);
  }

  /**
   * Returns an age that exceeds none of the ages of the earlier snapshots. If the clocks contradict
   * the order of the snapshots, the result is only an upper limit, and begins with {@code <}.
   */
  static String age(Duration own, List<Duration> earlier) {
    return earlier.stream()
        .filter(other -> !other.isNegative() && other.compareTo(own) < 0)
        .min(Comparator.naturalOrder())
        .map(limit -> "<" + age(limit))
        .orElseGet(() -> age(own));
  }

  /** Returns an age that is rounded down, so that no snapshot seems to predate a mistake in it. */
  static String age(Duration age) {
    if (age.toSeconds() <= 0) {
      return age.toMinutes() < 0 ? "future" : "0s";
    }
    return DurationText.format(
        age.truncatedTo(age.toHours() > 0 ? ChronoUnit.MINUTES : ChronoUnit.SECONDS));
  }

  private static String lastWrite(S3SnapshotStore store, StoredSnapshot snapshot)
      throws IOException {
    return store
        .lastWrite(snapshot)
        .map(time -> time.truncatedTo(ChronoUnit.SECONDS).toString())
        .orElse("damaged");
  }
}
