package io.raftlessons.emptypage.bucket;

import io.raftlessons.cluster.s3.EmbeddedS3;
import io.raftlessons.emptypage.run.SnapshotBucket;
import io.raftlessons.kvstore.PlainBucket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Wraps a {@link PlainBucket} for the runner: starts its S3 server, and allows any name and text.
 */
public final class S3Bucket implements SnapshotBucket {
  private static final String BUCKET = PlainBucket.NAME;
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
  private final PlainBucket objects;

  private S3Bucket(EmbeddedS3 server) {
    this.server = server;
    objects =
        new PlainBucket(
            server.endpoint(),
            server.credentials().accessKeyId(),
            server.credentials().secretAccessKey());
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
    objects.put(key(name), encode(content));
  }

  @Override
  public boolean putIfAbsent(String name, String content) throws IOException {
    return objects.putIfAbsent(key(name), encode(content));
  }

  @Override
  public boolean replace(String name, String expected, String content) throws IOException {
    return objects.replace(key(name), encode(expected), encode(content));
  }

  @Override
  public Optional<String> get(String name) throws IOException {
    return objects.get(key(name)).map(S3Bucket::decode);
  }

  @Override
  public List<String> list(String prefix, String after) throws IOException {
    List<String> keys = new ArrayList<>();
    List<String> page = objects.list(key(prefix), "");
    while (keys.addAll(page)) {
      page = objects.list(key(prefix), keys.get(keys.size() - 1));
    }
    return keys.stream()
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
  private static String encode(String content) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < content.length(); i++) {
      char c = content.charAt(i);
      text.append(c > '~' || c == '\\' ? "\\" + HexFormat.of().toHexDigits(c) : c);
    }
    return text.toString();
  }

  private static String decode(String text) {
    return ESCAPE
        .matcher(text)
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
