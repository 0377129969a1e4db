package io.raftlessons.replication.sim;

import io.raftlessons.replication.keyvalue.KeyValueCommands;
import io.raftlessons.replication.keyvalue.wire.Reply;
import io.raftlessons.replication.keyvalue.wire.Request;
import io.raftlessons.sim.SimRandom;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Generates the operations of simulated clients. They append to lists, add to sums, and put,
 * compare-and-set and delete values. All of these are also read. After a while the workload uses
 * new keys and returns to old ones only sometimes. So no key gets a history that is too long to be
 * checked quickly.
 */
public final class Workload {
  private static final int CALLS_ON_A_GENERATION = 100;
  private static final int LONGEST_PADDING = 200;

  private final SimRandom random;
  private final Set<String> keys = new TreeSet<>();
  private final Map<String, String> lastSeen = new TreeMap<>();
  private long calls;

  public Workload(SimRandom random) {
    this.random = random;
  }

  /** Returns all keys that were used so far. */
  public Set<String> keys() {
    return keys;
  }

  /** Returns the next operation. Each written value or element is unique. */
  public Request next() {
    long generation = calls++ / CALLS_ON_A_GENERATION;
    if (random.chance(0.1)) {
      generation = random.between(0, generation);
    }
    return switch (random.nextInt(3)) {
      case 0 -> list(key("list-" + generation));
      case 1 -> sum(key("sum-" + generation));
      default -> value(key("value-" + generation));
    };
  }

  private String key(String key) {
    keys.add(key);
    return key;
  }

  private Request list(String key) {
    return random.chance(0.4)
        ? KeyValueCommands.get(key)
        : KeyValueCommands.append(key, Long.toString(calls));
  }

  /**
   * Adds always the same number to the same key. Otherwise, after many calls of unknown outcome,
   * the checker would have to find out which of them make up the sum that a read has returned. No
   * budget is large enough for that.
   */
  private Request sum(String key) {
    return random.chance(0.3)
        ? KeyValueCommands.get(key)
        : KeyValueCommands.add(key, 1 + key.length());
  }

  private Request value(String key) {
    int dice = random.nextInt(10);
    if (dice < 4) {
      return KeyValueCommands.get(key);
    }
    if (dice < 5) {
      return KeyValueCommands.delete(key);
    }
    String fresh = "\"" + calls + "x".repeat(random.nextInt(LONGEST_PADDING)) + "\"";
    if (dice < 7) {
      return KeyValueCommands.put(key, fresh);
    }
    return KeyValueCommands.compareAndSet(key, lastSeen.get(key), fresh);
  }

  /** Notes the answer to an operation, so that later compare-and-sets expect the current value. */
  public void answered(Request request, Reply reply) {
    switch (request.getOperationCase()) {
      case GET -> seen(request.getGet().getKey(), reply.getText());
      case PUT -> seen(request.getPut().getKey(), request.getPut().getValue());
      case DELETE -> seen(request.getDelete().getKey(), "");
      case COMPARE_AND_SET -> {
        if (reply.getSwapped()) {
          seen(request.getCompareAndSet().getKey(), request.getCompareAndSet().getValue());
        }
      }
      default -> {}
    }
  }

  private void seen(String key, String value) {
    if (value.isEmpty()) {
      lastSeen.remove(key);
    } else {
      lastSeen.put(key, value);
    }
  }
}
