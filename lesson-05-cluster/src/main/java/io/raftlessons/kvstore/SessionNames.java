package io.raftlessons.kvstore;

import io.raftlessons.emptypage.ingress.Ingress.Call;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Names the sessions of one ingress, so that the leader can give each of them a client id.
 *
 * <p>The ingress demands an id at once, but the log needs time to choose one. So the ingress gets a
 * <i>local id</i> as a placeholder, which never leaves this process.
 */
final class SessionNames {
  /** A random text that keeps the sessions of this process apart from all others. */
  private final String process;

  private final Map<String, Integer> idsOfOpenKeys = new TreeMap<>();

  /** The last even id. A session with an idempotency key has an odd id, any other an even one. */
  private int lastEvenId;

  SessionNames(RandomGenerator random) {
    process = Long.toHexString(random.nextLong());
  }

  int newLocalId() {
    lastEvenId += 2;
    return lastEvenId;
  }

  int localIdOf(String idempotencyKey) {
    return idsOfOpenKeys.computeIfAbsent(idempotencyKey, absent -> newLocalId() + 1);
  }

  /** Forgets the ids of the idempotency keys whose calls have ended. */
  void keepOnly(Set<String> openKeys) {
    idsOfOpenKeys.keySet().retainAll(openKeys);
  }

  /** Returns the name of the session that the ingress has chosen for a call. */
  String nameOf(int localId, Call call) {
    boolean belongsToKey = localId % 2 != 0;
    if (belongsToKey) {
      return "k" + call.idempotencyKey(); // all servers share this session
    }
    return "n" + process + "." + localId; // only this process uses the session
  }
}
