package io.raftlessons.emptypage.run.ingress;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.emptypage.store.Store.Request;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.UUID;

/**
 * Gives each session of an ingress its client id in the store (RegisterClient, thesis 6.3). The
 * table is replicated state, so it agrees with the store's sessions after any restart or restore.
 *
 * <p>A session has the name {@code OWNER/DIGEST}. The owner is an idempotency key or a random name.
 * The digest identifies the request of a key, and each owner keeps its first digest.
 */
final class SessionTable {
  /** The id of the first session. HTTP clients, and the directories of 0.8, use lower ids. */
  static final int FIRST_ID = 2_000_000_000;

  /** The start of a snapshot that has a table. Other snapshots contain only the store. */
  private static final String MARK = "\0sessions-1 ";

  /** The names of the sessions, in the order of their ids. */
  private final List<String> names = new ArrayList<>();

  /** The position in {@link #names} of each owner's session. */
  private final Map<String, Integer> positions = new HashMap<>();

  /** Returns a caller's key with a digest of its request, so equal results mean equal requests. */
  static String withDigest(String idempotencyKey, Request request) {
    String text = String.join(" ", request.method(), request.key(), request.value());
    return idempotencyKey + "/" + UUID.nameUUIDFromBytes(text.getBytes(UTF_8));
  }

  /** Returns the name of the session for a result of {@link #withDigest}. */
  static String nameOfKey(String keyWithDigest) {
    return "k" + URLEncoder.encode(keyWithDigest, UTF_8).replace("%2F", "/");
  }

  /** Returns the name of a session without a key. The number is random for each start of a node. */
  static String nameOfClient(long start, int count) {
    return "n" + Long.toHexString(start) + "." + count + "/";
  }

  private static String owner(String name) {
    return name.substring(0, name.contains("/") ? name.lastIndexOf('/') : name.length());
  }

  /** Adds a session, unless its owner has one. */
  void register(String name) {
    if (positions.putIfAbsent(owner(name), names.size()) == null) {
      names.add(name);
    }
  }

  /** Returns the client id of the session's owner; empty if the owner is not registered. */
  OptionalInt id(String name) {
    Integer position = positions.get(owner(name));
    return position == null ? OptionalInt.empty() : OptionalInt.of(FIRST_ID + position);
  }

  /** Returns the number of sessions that belong to no idempotency key. */
  long countWithoutKey() {
    return names.stream().filter(name -> name.startsWith("n")).count();
  }

  /** Returns true if the session's key is registered for another request. */
  boolean conflicts(String name) {
    Integer position = positions.get(owner(name));
    return position != null && !names.get(position).equals(name);
  }

  /** Returns the table, followed by the snapshot of the store. */
  String snapshot(String store) {
    return names.isEmpty() ? store : MARK + String.join(" ", names) + "\n" + store;
  }

  /** Replaces the table by that of a snapshot, and returns the snapshot of the store. */
  String restore(String snapshot) {
    names.clear();
    positions.clear();
    if (!snapshot.startsWith(MARK)) {
      return snapshot;
    }
    int end = snapshot.indexOf('\n');
    List.of(snapshot.substring(MARK.length(), end).split(" ", -1)).forEach(this::register);
    return snapshot.substring(end + 1);
  }
}
