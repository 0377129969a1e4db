package io.raftlessons.cluster.s3;

import io.raftlessons.runtime.Reasons;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.sync.RequestBody;

/** Tests whether a store can keep snapshots, with small objects that are deleted afterwards. */
final class StoreCheck {
  /** Name of the test object, which exists only during a test or after an interrupted one. */
  static final String NAME = "conditional-write-check";

  /**
   * Number of test rounds. Another node may delete the object between this node's two writes. In
   * that case the second write succeeds in any store, so a single round could refuse a good store.
   */
  private static final int ROUNDS = 3;

  private static final byte[] TEXT =
      "A test object, to find out whether this store can keep snapshots.\n"
          .getBytes(StandardCharsets.US_ASCII);

  private static final Logger LOG = LoggerFactory.getLogger(StoreCheck.class);

  private StoreCheck() {}

  /**
   * Tests whether a store honours {@code If-None-Match} by writing an object twice. The store must
   * refuse the second write. Without this guarantee, two clusters could change the list of retained
   * snapshots at the same time and both succeed. The leader of a dead cluster could then take the
   * snapshots back from a restored one.
   *
   * <p>The test cannot show that the store is atomic if two writers write at the same moment.
   *
   * @param prefix prefix of the object's key, with a slash at the end
   * @throws SnapshotRefusedException if the store replaces the object
   * @throws IOException if the store cannot be used at the moment
   */
  static void requireConditionalWrites(ObjectStore objects, String prefix) throws IOException {
    for (int round = 0; round < ROUNDS; round++) {
      if (refusesSecondWrite(objects, prefix + NAME)) {
        return;
      }
    }
    throw new SnapshotRefusedException(
        objects
            + " replaces objects although the request forbids it (If-None-Match). A node of an old"
            + " cluster could take the snapshots back from a restored one, so nothing is written"
            + " there. Use another store; or accept the risk with"
            + " RAFT_WORKER__SNAPSHOTS__REQUIRE_CONDITIONAL_WRITES=false, see docs/operate/snapshots.md");
  }

  private static boolean refusesSecondWrite(ObjectStore objects, String key) throws IOException {
    try {
      objects.putIfAbsent(key, RequestBody.fromBytes(TEXT));
    } catch (ObjectStoreException.PreconditionFailed e) {
      return true; // The object belongs to another node, or to an interrupted test.
    }
    try {
      objects.putIfAbsent(key, RequestBody.fromBytes(TEXT));
      return false;
    } catch (ObjectStoreException.PreconditionFailed e) {
      return true;
    } finally {
      delete(objects, key);
    }
  }

  /**
   * Deletes the test object. Only logs a failure, because a user without the permission to delete
   * can still archive snapshots.
   */
  private static void delete(ObjectStore objects, String key) {
    try {
      objects.delete(key);
    } catch (ObjectStoreException e) {
      LOG.warn("could not delete the test object {}: {}", key, Reasons.of(e));
    }
  }

  /**
   * Tests every feature that snapshots need, for operators who choose a store.
   *
   * @param passed receives one line for each test that the store passes
   * @throws IOException at the first test that fails; the message says which
   */
  static void run(ObjectStore objects, String prefix, Consumer<String> passed) throws IOException {
    objects.list(prefix);
    passed.accept("it lists objects");
    requireConditionalWrites(objects, prefix);
    passed.accept("it refuses to replace an object (If-None-Match)");
    // A proxy may treat objects differently by the ends of their names.
    String name = prefix + NAME + "-" + Long.toHexString(System.nanoTime()) + "-";
    String state = name + SnapshotObjects.STATE;
    String mirror = name + RetainedObjects.LATEST;
    try {
      testReads(objects, prefix, state, passed);
      testReplacement(objects, mirror);
      passed.accept("it replaces an unchanged object (If-Match)");
    } catch (IOException e) {
      delete(objects, state);
      delete(objects, mirror);
      throw e;
    }
    new Deletions(objects).deleteAll(List.of(state, mirror));
    passed.accept("it deletes objects");
  }

  private static void testReads(
      ObjectStore objects, String prefix, String key, Consumer<String> passed) throws IOException {
    objects.putIfAbsent(key, RequestBody.fromBytes(TEXT));
    if (!Arrays.equals(TEXT, objects.get(key, TEXT.length).bytes())) {
      throw new IOException(objects + " returns other content than was written");
    }
    passed.accept("it returns what was written");
    if (!objects.list(prefix).contains(key)) {
      throw new IOException(objects + " does not list an object that was just written");
    }
    passed.accept("it lists an object as soon as it is written");
    objects.revision(key);
    passed.accept("it describes an object (HEAD)");
    int half = TEXT.length / 2;
    try (InputStream rest = objects.read(key, half)) {
      if (!Arrays.equals(
          Arrays.copyOfRange(TEXT, half, TEXT.length), rest.readNBytes(TEXT.length))) {
        throw new IOException(objects + " returns the wrong part of an object (Range)");
      }
    }
    passed.accept("a download can continue in the middle of an object (Range)");
  }

  private static void testReplacement(ObjectStore objects, String key) throws IOException {
    objects.putIfAbsent(key, RequestBody.fromBytes(TEXT));
    String etag = objects.get(key, TEXT.length).etag();
    byte[] next = Arrays.copyOf(TEXT, TEXT.length / 2);
    try {
      objects.putIfMatch(key, etag, RequestBody.fromBytes(next));
    } catch (ObjectStoreException e) {
      throw new IOException(
          "it does not replace an object (If-Match), so %s would be outdated: %s"
              .formatted(RetainedObjects.LATEST, Reasons.of(e)),
          e);
    }
    if (!Arrays.equals(next, objects.get(key, TEXT.length).bytes())) {
      throw new IOException(objects + " returns the old content of an object that was replaced");
    }
  }
}
