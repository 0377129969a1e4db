package io.raftlessons.emptypage.bucket;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.raftlessons.cluster.s3.EmbeddedS3;
import io.raftlessons.cluster.s3.ObjectStore;
import io.raftlessons.cluster.s3.ObjectStore.Found;
import io.raftlessons.cluster.s3.ObjectStoreException;
import io.raftlessons.emptypage.run.SnapshotBucket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.sync.RequestBody;

/** A bucket in the S3 server that {@code cluster up} also uses. */
public final class S3Bucket implements SnapshotBucket {
  private static final String BUCKET = "my-raft";
  private static final int MAX_BYTES = 32 << 20;
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-9a-f]{4})");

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
  public int maxLength() {
    return MAX_BYTES / 5; // an escaped character has five bytes
  }

  @Override
  public void put(String name, String content) throws IOException {
    if (!putIfAbsent(name, content) && !replace(name, find(name), content)) {
      throw new IOException(name + " was changed by another writer");
    }
  }

  @Override
  public boolean putIfAbsent(String name, String content) throws IOException {
    try {
      objects.putIfAbsent(key(name), encode(content));
      return true;
    } catch (ObjectStoreException.PreconditionFailed exists) {
      return false;
    }
  }

  @Override
  public boolean replace(String name, String expected, String content) throws IOException {
    return replace(name, find(name).filter(found -> decode(found).equals(expected)), content);
  }

  private boolean replace(String name, Optional<Found> old, String content) throws IOException {
    try {
      if (old.isPresent()) {
        objects.putIfMatch(key(name), old.get().etag(), encode(content));
      }
      return old.isPresent();
    } catch (ObjectStoreException.PreconditionFailed changed) {
      return false;
    }
  }

  @Override
  public Optional<String> get(String name) throws IOException {
    return find(name).map(S3Bucket::decode);
  }

  private Optional<Found> find(String name) throws IOException {
    try {
      return Optional.of(objects.get(key(name), MAX_BYTES));
    } catch (ObjectStoreException.NotFound missing) {
      return Optional.empty();
    }
  }

  @Override
  public List<String> list(String prefix, String after) throws IOException {
    return objects.list(key(prefix)).stream()
        .map(key -> key.replace('~', '/'))
        .filter(name -> name.compareTo(after) > 0)
        .sorted()
        .toList();
  }

  @Override
  public void delete(String name) throws IOException {
    objects.delete(key(name));
  }

  /** Returns a key without slashes. The server keeps files, so "a" and "a/b" would collide. */
  private static String key(String name) {
    return name.replace('/', '~');
  }

  /** Escapes all but ASCII, because UTF-8 would lose a character that an archive has cut in two. */
  private static RequestBody encode(String content) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < content.length(); i++) {
      char c = content.charAt(i);
      text.append(c > '~' || c == '\\' ? "\\" + HexFormat.of().toHexDigits(c) : c);
    }
    return RequestBody.fromString(text.toString());
  }

  private static String decode(Found found) {
    return ESCAPE
        .matcher(new String(found.bytes(), ISO_8859_1))
        .replaceAll(
            escape ->
                Matcher.quoteReplacement(
                    Character.toString(HexFormat.fromHexDigits(escape.group(1)))));
  }

  @Override
  public void close() throws IOException {
    try (server) {
      objects.close();
    }
  }
}
