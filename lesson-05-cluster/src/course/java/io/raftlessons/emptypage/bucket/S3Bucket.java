package io.raftlessons.emptypage.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.cluster.s3.EmbeddedS3;
import io.raftlessons.cluster.s3.ObjectStore;
import io.raftlessons.cluster.s3.ObjectStoreException;
import io.raftlessons.emptypage.run.SnapshotBucket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import software.amazon.awssdk.core.sync.RequestBody;

/**
 * A bucket in the S3 server that {@code cluster up} also uses. The key of a snapshot contains its
 * index, so an older snapshot never replaces a newer one.
 */
public final class S3Bucket implements SnapshotBucket {
  private static final String BUCKET = "my-raft";
  private static final String PREFIX = "snapshot-";
  private static final int MAX_BYTES = 32 << 20;

  /** Starts the server on a free port. */
  public static final class Starter implements Provider {
    @Override
    public SnapshotBucket start(Path directory) throws IOException {
      return new S3Bucket(EmbeddedS3.start(directory, 0, Optional.empty(), List.of(BUCKET)));
    }
  }

  private final EmbeddedS3 server;
  private final ObjectStore objects;

  private S3Bucket(EmbeddedS3 server) {
    this.server = server;
    objects = server.connect(BUCKET);
  }

  @Override
  public String location() {
    return "s3://" + BUCKET + " at " + server.endpoint();
  }

  @Override
  public void put(int index, String snapshot) throws IOException {
    try {
      String key = String.format(Locale.ROOT, "%s%010d", PREFIX, index);
      objects.putIfAbsent(key, RequestBody.fromString(snapshot));
    } catch (ObjectStoreException.PreconditionFailed stored) {
      // An earlier attempt has stored the snapshot of this index.
    }
    List<String> keys = objects.list(PREFIX);
    for (String older : keys.subList(0, Math.max(0, keys.size() - 1))) {
      objects.delete(older);
    }
  }

  @Override
  public Optional<String> newest() throws IOException {
    List<String> keys = objects.list(PREFIX);
    if (keys.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new String(objects.get(keys.get(keys.size() - 1), MAX_BYTES).bytes(), UTF_8));
  }

  @Override
  public void clear() throws IOException {
    for (String key : objects.list(PREFIX)) {
      objects.delete(key);
    }
  }

  @Override
  public void close() throws IOException {
    try (server) {
      objects.close();
    }
  }
}
