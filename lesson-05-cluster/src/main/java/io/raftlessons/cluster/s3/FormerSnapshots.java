package io.raftlessons.cluster.s3;

import io.raftlessons.runtime.Reasons;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.sync.RequestBody;

/**
 * Keeps the last snapshots of the former owners of a destination, so that an operator can undo a
 * takeover. A cluster before a manual recovery counts as a former owner, too.
 *
 * <p>Each such snapshot has a marker, {@code former-owner.json}, beside its other objects. The
 * marker is a {@link Retained} list with this one snapshot. Retention looks only at the key of a
 * marker, so a damaged marker still protects its snapshot. Only operators delete marked snapshots.
 */
final class FormerSnapshots {
  private static final String MARKER = "/former-owner.json";
  private static final Logger LOG = LoggerFactory.getLogger(FormerSnapshots.class);

  private final ObjectStore objects;
  private final String prefix;

  /**
   * @param prefix prefix of all keys, with a slash at the end
   */
  FormerSnapshots(ObjectStore objects, String prefix) {
    this.objects = objects;
    this.prefix = prefix;
  }

  /** Marks all snapshots of a list. A snapshot that has a marker keeps its first owner. */
  void keep(Retained last) throws IOException {
    for (Retained.Entry entry : last.snapshots()) {
      String key = prefix + entry.key() + MARKER;
      Retained marker = new Retained(last.version(), last.owner(), List.of(entry));
      try {
        objects.putIfAbsent(key, RequestBody.fromBytes(marker.encode()));
      } catch (ObjectStoreException.PreconditionFailed | ObjectStoreException.Unavailable e) {
        if (!objects.list(key).contains(key)) {
          throw e;
        }
      }
    }
  }

  /**
   * Returns whether a snapshot has a marker.
   *
   * @param snapshot the {@link Retained.Entry#key} of the snapshot
   * @param keys all keys of the group
   */
  boolean isKept(String snapshot, List<String> keys) {
    return keys.contains(prefix + snapshot + MARKER);
  }

  Optional<Retained.Entry> find(String id) throws IOException {
    return markers().stream().flatMap(marker -> marker.find(id).stream()).findFirst();
  }

  /** Returns the readable markers: the latest owner first, and its newest snapshot first. */
  List<Retained> markers() throws IOException {
    List<Retained> markers = new ArrayList<>();
    for (String key : objects.list(prefix)) {
      if (key.endsWith(MARKER)) {
        try {
          markers.add(Retained.decode(key, objects.get(key, Retained.MAX_BYTES).bytes()));
        } catch (Retained.BrokenException | ObjectStoreException.NotFound e) {
          LOG.warn("skipping {} in {}: {}", key, objects, Reasons.of(e));
        }
      }
    }
    markers.sort(
        Comparator.comparingLong(Retained::version)
            .thenComparingLong(Retained::newestIndex)
            .reversed());
    return markers;
  }
}
