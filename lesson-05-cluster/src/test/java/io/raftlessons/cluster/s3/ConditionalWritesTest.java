package io.raftlessons.cluster.s3;

import static io.raftlessons.cluster.s3.S3Snapshots.OPTIONS;
import static io.raftlessons.cluster.s3.S3Snapshots.OWNER;
import static io.raftlessons.cluster.s3.S3Snapshots.publish;
import static io.raftlessons.cluster.s3.S3Snapshots.read;
import static io.raftlessons.snapshots.TestSnapshots.content;
import static io.raftlessons.snapshots.TestSnapshots.meta;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** Tests snapshots in stores that ignore {@code If-None-Match}. */
class ConditionalWritesTest {
  private static final SnapshotOwner RESTORED = new SnapshotOwner("of-tests", 0xdefL);
  private static final String CHECK = S3Snapshots.PREFIX + StoreCheck.NAME;

  /** Options with {@code worker.snapshots.require-conditional-writes = false}. */
  private static final S3SnapshotOptions RISK_ACCEPTED = S3Snapshots.options("snapshots", false);

  private static S3SnapshotStore open(
      ObjectStore objects, SnapshotOwner owner, S3SnapshotOptions options) {
    return new S3SnapshotStore(objects, () -> 5, owner, options);
  }

  @Test
  void storeThatIgnoresConditionsIsRefusedAndLeftEmpty() throws IOException {
    InmemObjectStore objects = new InmemObjectStore(true);
    S3SnapshotStore store = open(objects, OWNER, OPTIONS);
    for (int i = 0; i < 2; i++) {
      assertThatExceptionOfType(SnapshotRefusedException.class)
          .isThrownBy(() -> publish(store, meta(7), content(30, 1)))
          .withMessageContaining("If-None-Match")
          .withMessageContaining("RAFT_WORKER__SNAPSHOTS__REQUIRE_CONDITIONAL_WRITES=false");
    }
    assertThat(objects.all()).isEmpty();
  }

  /**
   * A node wants to use the store every few seconds, but each check costs requests, and stores bill
   * them.
   */
  @Test
  void refusedStoreIsTestedAgainAfterTenMinutes() throws IOException {
    InmemObjectStore objects = new InmemObjectStore(true);
    AtomicLong clock = new AtomicLong();
    S3SnapshotStore store = new S3SnapshotStore(objects, clock::get, OWNER, OPTIONS);
    assertThatExceptionOfType(SnapshotRefusedException.class).isThrownBy(store::check);
    long changes = objects.changes();
    clock.set(599_999);
    assertThatExceptionOfType(SnapshotRefusedException.class).isThrownBy(store::check);
    assertThat(objects.changes()).isEqualTo(changes);
    clock.set(600_000);
    assertThatExceptionOfType(SnapshotRefusedException.class).isThrownBy(store::check);
    assertThat(objects.changes()).isGreaterThan(changes);
  }

  /** Operators who already have snapshots in such a store must be able to read them. */
  @Test
  void storeThatIgnoresConditionsCanBeReadButNotClaimedUnlessTheRiskIsAccepted()
      throws IOException {
    InmemObjectStore objects = new InmemObjectStore(true);
    publish(open(objects, OWNER, RISK_ACCEPTED), meta(7), content(30, 1));
    S3SnapshotStore store = open(objects, OWNER, OPTIONS);
    assertThat(store.list()).hasSize(1);
    assertThat(read(store, "3-7-5")).isEqualTo(content(30, 1));
    var before = objects.all().keySet();
    assertThatExceptionOfType(SnapshotRefusedException.class)
        .isThrownBy(() -> store.claim(RESTORED, "3-7-5"));
    assertThat(objects.all().keySet()).isEqualTo(before);
    assertThat(S3SnapshotStore.ofLostCluster(objects, OPTIONS).owner()).isEqualTo(OWNER);
    open(objects, OWNER, RISK_ACCEPTED).claim(RESTORED, "3-7-5");
    assertThat(S3SnapshotStore.ofLostCluster(objects, OPTIONS).owner()).isEqualTo(RESTORED);
  }

  /**
   * The restored cluster claims the destination at every possible moment of the old cluster's
   * upload.
   */
  @Test
  void onlyAStoreThatHonoursConditionsKeepsTheOldClusterOut() throws IOException {
    assertThat(takenBackByTheOldCluster(false)).isZero();
    assertThat(takenBackByTheOldCluster(true)).isPositive();
  }

  private int takenBackByTheOldCluster(boolean ignoresConditions) throws IOException {
    int takenBack = 0;
    for (int moment = 1; moment <= 20; moment++) {
      InmemObjectStore objects = new InmemObjectStore(ignoresConditions);
      publish(open(objects, OWNER, RISK_ACCEPTED), meta(10), content(30, 1));
      S3SnapshotStore restoring = open(objects, OWNER, RISK_ACCEPTED);
      int[] untilClaim = {moment};
      Runnable step =
          () -> {
            if (--untilClaim[0] == 0) {
              claim(restoring);
            }
          };
      ObjectStore watched = new BrokenObjectStore(objects, step, new SplittableRandom(1), 0, false);
      try {
        publish(open(watched, OWNER, RISK_ACCEPTED), meta(20), content(30, 2));
      } catch (SnapshotRefusedException e) {
        // The old cluster has noticed the new owner.
      }
      if (untilClaim[0] <= 0
          && S3SnapshotStore.ofLostCluster(objects, OPTIONS).owner().equals(OWNER)) {
        takenBack++;
      }
    }
    return takenBack;
  }

  private static void claim(S3SnapshotStore store) {
    try {
      store.claim(RESTORED, "3-10-5");
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void unreachableStoreIsNeitherAcceptedNorRefused() throws IOException {
    InmemObjectStore objects = new InmemObjectStore();
    boolean[] down = {true};
    // With 0, nextDouble() returns its smallest value, and with -1 its largest one.
    RandomGenerator faults = () -> down[0] ? 0 : -1;
    S3SnapshotStore store =
        open(new BrokenObjectStore(objects, () -> {}, faults, 0.5, false), OWNER, OPTIONS);
    assertThatExceptionOfType(IOException.class)
        .isThrownBy(store::check)
        .withMessageContaining("503");
    assertThat(objects.all()).isEmpty();
    down[0] = false;
    store.check();
    assertThat(objects.all()).isEmpty();
  }

  @Test
  void objectOfAnInterruptedCheckIsDeletedWithTheNextSnapshot() throws IOException {
    InmemObjectStore objects = new InmemObjectStore();
    objects.put(CHECK, new byte[1]);
    S3SnapshotStore store = open(objects, OWNER, OPTIONS);
    publish(store, meta(7), content(30, 1));
    assertThat(objects.all()).doesNotContainKey(CHECK).hasSize(5);
  }
}
