package io.raftlessons.kvstore;

import io.raftlessons.emptypage.ingress.Ingress.Call;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Turns the client ids of one ingress into names of sessions, which all servers understand. The
 * ingress needs an id at once, but only the log can choose the id that the store sees.
 */
final class SessionNames {
  /** The ids from this one on belong to idempotency keys. */
  private static final int FIRST_KEY_ID = 1_000_000_000;

  /** A random text that keeps the sessions of this process apart from all others. */
  private final String process;

  private final Map<String, Integer> idsOfOpenKeys = new TreeMap<>();
  private int nextId = 1;
  private int nextKeyId = FIRST_KEY_ID;

  SessionNames(RandomGenerator random) {
    process = Long.toHexString(random.nextLong());
  }

  int newId() {
    return nextId++;
  }

  int idOfKey(String idempotencyKey) {
    return idsOfOpenKeys.computeIfAbsent(idempotencyKey, absent -> nextKeyId++);
  }

  /** Forgets the ids of the idempotency keys whose calls have ended. */
  void keepOnly(Set<String> openKeys) {
    idsOfOpenKeys.keySet().retainAll(openKeys);
  }

  /** Returns the name of the session that the ingress has chosen for a call. */
  String nameOf(int id, Call call) {
    if (id >= FIRST_KEY_ID) {
      return "k" + call.idempotencyKey(); // from clientOf: all servers share this session
    }
    return "n" + process + "." + id; // from newClient: only this process uses the session
  }
}
