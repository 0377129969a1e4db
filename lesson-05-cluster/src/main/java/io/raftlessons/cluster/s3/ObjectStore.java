package io.raftlessons.cluster.s3;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import software.amazon.awssdk.core.sync.RequestBody;

/**
 * The operations on a bucket that snapshots need. Readers see an object either completely or not at
 * all. After a write was acknowledged, every reader sees the object, also in lists.
 *
 * <p>{@link #putIfAbsent} must be atomic: if several writers write the same key, only one succeeds.
 * {@link #putIfMatch} need not be atomic, because some stores first compare and then write.
 *
 * <p>The methods block; implementations are thread-safe. Each request ends after a limited time.
 * Requests that fail with {@link ObjectStoreException.Unavailable} have already been retried a few
 * times.
 */
public interface ObjectStore extends Closeable {
  /** A small object, and an opaque tag that identifies its content. */
  record Found(byte[] bytes, String etag) {}

  /**
   * Stores an object if its key does not exist yet.
   *
   * @throws ObjectStoreException.PreconditionFailed if the key exists
   */
  void putIfAbsent(String key, RequestBody content) throws ObjectStoreException;

  /**
   * Replaces an object if it has not changed.
   *
   * @param etag tag of the object that is to be replaced
   * @throws ObjectStoreException.PreconditionFailed if the object has another tag or does not exist
   */
  void putIfMatch(String key, String etag, RequestBody content) throws ObjectStoreException;

  /**
   * Reads a small object.
   *
   * @throws ObjectStoreException.NotFound if the object does not exist
   * @throws IOException also if the object is larger than {@code maxBytes}
   */
  Found get(String key, int maxBytes) throws IOException;

  /**
   * Reads an object from a byte offset on. At or behind the object's end, the stream is empty. The
   * stream may end early if the connection breaks, so the reader must know the length of the
   * object.
   *
   * @throws ObjectStoreException.NotFound if the object does not exist
   */
  InputStream read(String key, long from) throws IOException;

  /**
   * Returns a text that changes with the content of an object.
   *
   * @throws ObjectStoreException.NotFound if the object does not exist
   */
  default String revision(String key) throws IOException {
    return get(key, Integer.MAX_VALUE - 1).etag();
  }

  /** Returns all keys with this prefix, sorted. */
  List<String> list(String prefix) throws ObjectStoreException;

  /** Deletes an object. Does nothing if the object does not exist. */
  void delete(String key) throws ObjectStoreException;
}
