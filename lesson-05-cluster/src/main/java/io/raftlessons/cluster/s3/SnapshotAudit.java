package io.raftlessons.cluster.s3;

import io.raftlessons.cluster.archive.Archive;
import io.raftlessons.cluster.archive.Coverage;
import io.raftlessons.runtime.Reasons;
import io.raftlessons.snapshots.SnapshotDamagedException;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.sync.RequestBody;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Finds the newest listed snapshot that is still intact, and which writes it contains. The uploader
 * stores a receipt beside each snapshot. A node downloads a snapshot only if the object differs
 * from its receipt or has none, and then only once. Used by one thread at a time.
 */
final class SnapshotAudit {
  /** How many snapshots a check tries. The limit keeps a long list from delaying uploads. */
  private static final int MAX_CHECKED = 2;

  private static final String RECEIPT = "receipt.json";
  private static final int MAX_RECEIPT_BYTES = 1 << 20;
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotAudit.class);
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES).build();

  /**
   * @param cluster the fingerprint of the cluster to whose logs the coverage refers
   * @param snapshot the id of the snapshot
   * @param revision the {@link ObjectStore#revision} of the state that was read back
   */
  private record Receipt(long cluster, String snapshot, String revision, Coverage coverage) {}

  private record Verdict(String revision, boolean isIntact) {}

  private final ObjectStore objects;
  private final String prefix;
  private final SnapshotObjects snapshots;
  private final long cluster;

  /** The result of the last download of each listed snapshot. */
  private final Map<Retained.Entry, Verdict> verdicts = new HashMap<>();

  SnapshotAudit(ObjectStore objects, String prefix, long cluster) {
    this.objects = objects;
    this.prefix = prefix;
    this.cluster = cluster;
    snapshots = new SnapshotObjects(objects, prefix);
  }

  private String key(Retained.Entry entry, String name) {
    return prefix + entry.key() + "/" + name;
  }

  /** Stores the receipt of a snapshot that has just been read back. */
  void writeReceipt(SnapshotMeta meta, Coverage coverage) throws IOException {
    Retained.Entry entry = Retained.Entry.of(meta);
    String revision = objects.revision(key(entry, SnapshotObjects.STATE));
    byte[] text = JSON.writeValueAsBytes(new Receipt(cluster, entry.id(), revision, coverage));
    try {
      objects.putIfAbsent(key(entry, RECEIPT), RequestBody.fromBytes(text));
    } catch (ObjectStoreException.PreconditionFailed e) {
      LOG.debug("an earlier attempt has stored the receipt", e);
    } catch (ObjectStoreException.Unavailable e) {
      // A failed upload with a receipt would stay, so such uploads could fill the store.
      if (!hasReceipt(entry.key(), objects.list(key(entry, RECEIPT)))) {
        throw e;
      }
    }
  }

  /** Returns whether the keys include the receipt of the snapshot with this key. */
  boolean hasReceipt(String snapshot, List<String> keys) {
    return keys.contains(prefix + snapshot + "/" + RECEIPT);
  }

  /** Returns the first intact one of the newest listed snapshots. */
  Optional<Archive.Stored> newestIntact(List<Retained.Entry> listed) throws IOException {
    verdicts.keySet().retainAll(listed);
    for (Retained.Entry entry : listed.stream().limit(MAX_CHECKED).toList()) {
      try {
        SnapshotMeta meta = snapshots.readMeta(entry);
        String revision = objects.revision(key(entry, SnapshotObjects.STATE));
        Optional<Receipt> receipt = readReceipt(entry);
        if (receipt.filter(one -> one.revision().equals(revision)).isPresent()
            || verify(entry, meta, revision)) {
          Optional<Coverage> own =
              receipt.filter(one -> one.cluster() == cluster).map(Receipt::coverage);
          return Optional.of(new Archive.Stored(meta, own.orElse(Coverage.estimate(meta))));
        }
      } catch (SnapshotDamagedException | ObjectStoreException.NotFound e) {
        LOG.debug("snapshot {} is incomplete", entry.id(), e);
      }
    }
    return Optional.empty();
  }

  private Optional<Receipt> readReceipt(Retained.Entry entry) throws IOException {
    try {
      byte[] text = objects.get(key(entry, RECEIPT), MAX_RECEIPT_BYTES).bytes();
      return Optional.ofNullable(JSON.readValue(text, Receipt.class))
          .filter(receipt -> receipt.snapshot().equals(entry.id()));
    } catch (ObjectStoreException.NotFound | JacksonException e) {
      LOG.debug("snapshot {} has no readable receipt", entry.id(), e);
      return Optional.empty();
    }
  }

  private boolean verify(Retained.Entry entry, SnapshotMeta meta, String revision)
      throws IOException {
    Verdict verdict = verdicts.get(entry);
    if (verdict == null || !verdict.revision().equals(revision)) {
      try {
        snapshots.download(entry.key(), meta, (position, bytes) -> {});
        verdict = new Verdict(revision, true);
      } catch (SnapshotDamagedException e) {
        LOG.warn("{}", Reasons.of(e));
        verdict = new Verdict(revision, false);
      }
      verdicts.put(entry, verdict);
    }
    return verdict.isIntact();
  }
}
