package io.raftlessons.cluster.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import software.amazon.awssdk.core.sync.RequestBody;

/**
 * A bucket in memory with the faults that a test chooses. A request is described by its kind and
 * its key, such as {@code DELETE snapshots/main/latest.json}.
 */
final class OddObjectStore implements ObjectStore {
  final InmemObjectStore inner = new InmemObjectStore();

  /** Selects the requests that fail with status 403. */
  Predicate<String> refuses = request -> false;

  /** Selects the requests that fail with status 503, and have no effect. */
  Predicate<String> drops = request -> false;

  /** Selects the reads that find no object, and the listings that lack their last key. */
  Predicate<String> misses = request -> false;

  /**
   * Selects the GETs and PUTs that transfer half of the content, and the READs that return zeros.
   */
  Predicate<String> tears = request -> false;

  /** Returns a condition that holds for the first request that matches a regular expression. */
  static Predicate<String> once(String pattern) {
    boolean[] used = {false};
    return request -> {
      boolean isFirst = !used[0] && request.matches(pattern);
      used[0] |= isFirst;
      return isFirst;
    };
  }

  private void arrive(String request) throws ObjectStoreException {
    if (refuses.test(request)) {
      throw new ObjectStoreException("403 for " + request, null);
    }
    if (drops.test(request)) {
      throw new ObjectStoreException.Unavailable("503 for " + request, null);
    }
  }

  @Override
  public void putIfAbsent(String key, RequestBody content) throws ObjectStoreException {
    arrive("PUT " + key);
    if (tears.test("PUT " + key)) {
      inner.put(key, half(InmemObjectStore.bytes(content)));
      throw new ObjectStoreException.Unavailable("500 for " + key, null);
    }
    inner.putIfAbsent(key, content);
  }

  private static byte[] half(byte[] bytes) {
    return Arrays.copyOf(bytes, bytes.length / 2);
  }

  @Override
  public void putIfMatch(String key, String etag, RequestBody content) throws ObjectStoreException {
    arrive("REPLACE " + key);
    inner.putIfMatch(key, etag, content);
  }

  @Override
  public Found get(String key, int maxBytes) throws IOException {
    arrive("GET " + key);
    if (misses.test("GET " + key)) {
      throw new ObjectStoreException.NotFound("404 for " + key, null);
    }
    Found found = inner.get(key, maxBytes);
    return tears.test("GET " + key) ? new Found(half(found.bytes()), found.etag()) : found;
  }

  @Override
  public InputStream read(String key, long from) throws IOException {
    if (from > 0) {
      arrive("RANGE " + key);
    }
    byte[] bytes = get(key, Integer.MAX_VALUE).bytes();
    if (tears.test("READ " + key)) {
      bytes = new byte[bytes.length];
    }
    int at = (int) Math.min(from, bytes.length);
    return new ByteArrayInputStream(bytes, at, bytes.length - at);
  }

  @Override
  public String revision(String key) throws IOException {
    arrive("HEAD " + key);
    return inner.revision(key);
  }

  @Override
  public List<String> list(String prefix) throws ObjectStoreException {
    arrive("LIST " + prefix);
    List<String> keys = inner.list(prefix);
    return misses.test("LIST " + prefix) ? keys.subList(0, keys.size() - 1) : keys;
  }

  @Override
  public void delete(String key) throws ObjectStoreException {
    arrive("DELETE " + key);
    inner.delete(key);
  }

  @Override
  public void close() {}

  @Override
  public String toString() {
    return "an odd store";
  }
}
