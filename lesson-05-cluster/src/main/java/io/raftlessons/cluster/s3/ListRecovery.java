package io.raftlessons.cluster.s3;

import io.raftlessons.runtime.Reasons;
import io.raftlessons.snapshots.SnapshotDamagedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the snapshots for a restore if their list is damaged or deleted. Only reads. Running nodes
 * never use a recovered list, because the lost one may have named another owner.
 */
final class ListRecovery {
  private static final SnapshotOwner UNKNOWN = new SnapshotOwner("unknown", -1);
  private static final Logger LOG = LoggerFactory.getLogger(ListRecovery.class);

  private final ObjectStore objects;
  private final String prefix;
  private boolean hasWarned;

  ListRecovery(ObjectStore objects, String prefix) {
    this.objects = objects;
    this.prefix = prefix;
  }

  /**
   * Returns a substitute for a lost list; empty if there is no trace of a list or a snapshot.
   *
   * @param version the number of the damaged list; 0 if there is no numbered list
   */
  Optional<Retained> recover(long version) throws IOException {
    String key = prefix + RetainedObjects.LATEST;
    try {
      Retained mirror = Retained.decode(key, objects.get(key, Retained.MAX_BYTES).bytes());
      if (mirror.version() >= version) {
        warn("using its copy " + key);
        return Optional.of(mirror);
      }
    } catch (Retained.BrokenException | ObjectStoreException.NotFound e) {
      LOG.debug("{} cannot replace the list", key, e);
    }
    return scan(version);
  }

  private Optional<Retained> scan(long version) throws IOException {
    List<String> keys = objects.list(prefix + "lsn_");
    if (keys.isEmpty() && version == 0) {
      return Optional.empty();
    }
    warn("using the snapshots' own metadata. Check their times with 'cluster snapshots'");
    SnapshotObjects snapshots = new SnapshotObjects(objects, prefix);
    FormerSnapshots former = new FormerSnapshots(objects, prefix);
    List<Retained.Entry> found = new ArrayList<>();
    for (String key : keys) {
      String name = key.substring(prefix.length()).replaceFirst("/.*", "");
      // A former owner's snapshot may have a higher index, but belongs to an abandoned history.
      if (key.equals(prefix + name + "/" + SnapshotObjects.STATE) && !former.isKept(name, keys)) {
        try {
          found.add(Retained.Entry.of(snapshots.readMeta(name, name)));
        } catch (SnapshotDamagedException | ObjectStoreException.NotFound e) {
          LOG.warn("skipping {} in {}: {}", name, objects, Reasons.of(e));
        }
      }
    }
    found.sort(Comparator.comparingLong(Retained.Entry::index).reversed());
    return Optional.of(new Retained(version, UNKNOWN, found));
  }

  private void warn(String remedy) {
    if (!hasWarned) {
      LOG.warn(
          "the list of snapshots in {} of {} is damaged or missing: {}", prefix, objects, remedy);
      hasWarned = true;
    }
  }
}
