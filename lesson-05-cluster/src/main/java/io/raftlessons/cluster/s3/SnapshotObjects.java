package io.raftlessons.cluster.s3;

import io.raftlessons.runtime.Reasons;
import io.raftlessons.snapshots.MetaJson;
import io.raftlessons.snapshots.SnapshotChecksum;
import io.raftlessons.snapshots.SnapshotDamagedException;
import io.raftlessons.snapshots.SnapshotSource;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.sync.RequestBody;

/**
 * Reads and writes the two objects of each snapshot, {@code state.bin} and {@code meta.json}.
 * Stored objects never change.
 */
final class SnapshotObjects {
  static final String STATE = "state.bin";
  private static final String META = "meta.json";
  private static final int MAX_META_BYTES = 1 << 20;
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotObjects.class);

  private final ObjectStore objects;
  private final String prefix;

  /**
   * @param prefix prefix of all keys, with a slash at the end
   */
  SnapshotObjects(ObjectStore objects, String prefix) {
    this.objects = objects;
    this.prefix = prefix;
  }

  private String key(String snapshot, String name) {
    return prefix + snapshot + "/" + name;
  }

  /**
   * Uploads both objects and reads them back completely.
   *
   * @throws SnapshotDamagedException if the content that was read back differs from the source
   */
  void write(SnapshotSource source) throws IOException {
    SnapshotMeta meta = source.meta();
    String snapshot = Retained.Entry.key(meta);
    byte[] text = MetaJson.encode(meta);
    if (text.length > MAX_META_BYTES) {
      throw new IOException(
          "the metadata of snapshot " + meta.getId() + " is too large: " + text.length + " bytes");
    }
    write(
        key(snapshot, STATE),
        RequestBody.fromContentProvider(
            () -> stream(source), meta.getSize(), "application/octet-stream"),
        () -> download(snapshot, meta, (position, bytes) -> {}));
    write(
        key(snapshot, META),
        RequestBody.fromBytes(text),
        () -> {
          if (!meta.equals(readMeta(snapshot, meta.getId()))) {
            throw new IOException("another snapshot is called " + meta.getId());
          }
        });
  }

  private static InputStream stream(SnapshotSource source) {
    try {
      return source.stream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private interface Verification {
    void run() throws IOException;
  }

  /**
   * Uploads an object and verifies it. Only the verification decides whether the upload succeeded,
   * not the answer of the store.
   */
  private void write(String key, RequestBody content, Verification verification)
      throws IOException {
    Optional<IOException> doubt = Optional.empty();
    try {
      objects.putIfAbsent(key, content);
    } catch (ObjectStoreException.PreconditionFailed | ObjectStoreException.Unavailable e) {
      doubt = Optional.of(e);
    }
    try {
      verification.run();
    } catch (ObjectStoreException.NotFound e) {
      throw doubt.orElse(e);
    } catch (IOException e) {
      doubt.ifPresent(e::addSuppressed);
      throw e;
    }
  }

  interface Target {
    void write(long position, ByteBuffer bytes) throws IOException;
  }

  /**
   * Downloads the content of a snapshot, and verifies its size and checksum. If a connection ends
   * early, the download continues where it stopped, as long as it makes progress.
   *
   * <p>A restore skips a damaged snapshot, so one wrong answer must not decide. The snapshot counts
   * as damaged only if a second download is wrong too, and no connection has broken in that one.
   *
   * @throws SnapshotDamagedException if the object's size or checksum differs from the metadata
   * @throws ObjectStoreException if the object does not exist or cannot be read
   */
  void download(String snapshot, SnapshotMeta meta, Target target) throws IOException {
    String key = key(snapshot, STATE);
    try {
      downloadOnce(key, meta, target, broken -> {});
    } catch (SnapshotDamagedException | ObjectStoreException.NotFound first) {
      LOG.debug("downloading {} again", key, first);
      AtomicReference<IOException> broken = new AtomicReference<>();
      try {
        downloadOnce(key, meta, target, broken::set);
      } catch (ObjectStoreException.NotFound e) {
        throw confirmed(key, e);
      } catch (SnapshotDamagedException e) {
        if (broken.get() == null) {
          throw e;
        }
        throw new ObjectStoreException.Unavailable(
            "%s. The store may have continued the download wrongly after this failure: %s"
                .formatted(Reasons.of(e), Reasons.of(broken.get())),
            e);
      }
    }
  }

  /** Returns the exception, unless a listing shows that the object exists. */
  private ObjectStoreException confirmed(String key, ObjectStoreException.NotFound missing)
      throws ObjectStoreException {
    return objects.list(key).contains(key)
        ? new ObjectStoreException.Unavailable(
            Reasons.of(missing) + ", although the store lists this object", missing)
        : missing;
  }

  /**
   * @param broken receives each failure after which the download continues
   */
  private void downloadOnce(
      String key, SnapshotMeta meta, Target target, Consumer<IOException> broken)
      throws IOException {
    SnapshotChecksum checksum = new SnapshotChecksum();
    byte[] buffer = new byte[64 << 10];
    long at = 0;
    int fruitless = 0;
    IOException failure;
    do {
      fruitless++;
      failure = null;
      try (InputStream in = objects.read(key, at)) {
        // After the last byte, tries to read one more, to find out whether the object is too long.
        for (int count = in.read(buffer, 0, wanted(buffer, meta, at));
            count > 0;
            count = in.read(buffer, 0, wanted(buffer, meta, at))) {
          if (at == meta.getSize()) {
            throw damaged(key, meta, "has more than " + at + " bytes");
          }
          checksum.update(ByteBuffer.wrap(buffer, 0, count));
          target.write(at, ByteBuffer.wrap(buffer, 0, count));
          at += count;
          fruitless = 0;
        }
      } catch (ObjectStoreException.Unavailable e) {
        failure = e;
        broken.accept(e);
      }
    } while (at < meta.getSize() && fruitless < S3SnapshotOptions.ATTEMPTS);
    if (at < meta.getSize()) {
      throw failure != null ? failure : damaged(key, meta, "ends after " + at + " bytes");
    }
    long found = checksum.value();
    if (found != meta.getChecksum()) {
      throw damaged(key, meta, "has checksum %016x".formatted(found));
    }
  }

  private static int wanted(byte[] buffer, SnapshotMeta meta, long at) {
    return (int) Math.min(buffer.length, Math.max(1, meta.getSize() - at));
  }

  private SnapshotDamagedException damaged(String key, SnapshotMeta meta, String how) {
    return new SnapshotDamagedException(
        meta.getId(),
        String.format(
            Locale.ROOT,
            "%s in %s %s; it should have %d bytes with checksum %016x",
            key,
            objects,
            how,
            meta.getSize(),
            meta.getChecksum()));
  }

  /**
   * Reads the metadata of a retained snapshot.
   *
   * @throws SnapshotDamagedException if it is missing, damaged, or belongs to another snapshot
   */
  SnapshotMeta readMeta(Retained.Entry entry) throws IOException {
    SnapshotMeta meta;
    try {
      meta = readMeta(entry.key(), entry.id());
    } catch (ObjectStoreException.NotFound e) {
      throw new SnapshotDamagedException(entry.id(), Reasons.of(e));
    }
    if (!Retained.Entry.of(meta).equals(entry)) {
      throw new SnapshotDamagedException(
          entry.id(), key(entry.key(), META) + " belongs to another snapshot");
    }
    return meta;
  }

  SnapshotMeta readMeta(String snapshot, String id) throws IOException {
    String key = key(snapshot, META);
    String reason = "";
    for (int attempt = 0; attempt < S3SnapshotOptions.ATTEMPTS; attempt++) {
      try {
        return MetaJson.decode(key, objects.get(key, MAX_META_BYTES).bytes());
      } catch (MetaJson.BrokenException e) {
        reason = key + ": " + Reasons.of(e);
      } catch (ObjectStoreException.NotFound e) {
        if (attempt > 0) {
          throw confirmed(key, e);
        }
      }
    }
    throw new SnapshotDamagedException(id, reason);
  }
}
