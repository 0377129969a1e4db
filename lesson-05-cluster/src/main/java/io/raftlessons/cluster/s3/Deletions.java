package io.raftlessons.cluster.s3;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Deletes surplus objects in a store that may refuse some of them, as a bucket with a retention
 * period does. One locked object must not keep the others. Used by one thread at a time.
 */
final class Deletions {
  /** The most refusals in one round, because a bucket may have thousands of locked objects. */
  static final int MAX_REFUSALS = 20;

  private final ObjectStore objects;

  /** The key at which the last round has given up; empty if that round has tried all keys. */
  private String lastTried = "";

  Deletions(ObjectStore objects) {
    this.objects = objects;
  }

  /**
   * Deletes objects in this order. If the last round has given up, continues after its last key.
   *
   * @throws ObjectStoreException with the first refusal, or at once if the store is unavailable
   */
  void deleteAll(List<String> keys) throws ObjectStoreException {
    List<String> ordered = new ArrayList<>(keys);
    Collections.rotate(ordered, -(ordered.indexOf(lastTried) + 1));
    lastTried = "";
    ObjectStoreException first = null;
    int refusals = 0;
    for (String key : ordered) {
      try {
        objects.delete(key);
      } catch (ObjectStoreException e) {
        first = first == null ? e : first;
        if (e instanceof ObjectStoreException.Unavailable || ++refusals == MAX_REFUSALS) {
          lastTried = key;
          break;
        }
      }
    }
    if (first != null) {
      throw first;
    }
  }
}
