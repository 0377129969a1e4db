package io.raftlessons.cluster.s3;

import static io.raftlessons.snapshots.TestSnapshots.content;
import static io.raftlessons.snapshots.TestSnapshots.meta;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.collect.Iterables;
import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ConfigLoader;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the history in a bucket. Each upload comes from a node that has just restarted. */
class SnapshotHistoryTest {
  private InmemObjectStore objects = new InmemObjectStore();
  private Map<String, String> settings = Map.of();
  private SnapshotOwner owner = S3Snapshots.OWNER;
  private int requests;
  private int index;

  /** The number of the request before which a restored cluster takes over; 0 if none does. */
  private int takeoverAt;

  private void beforeRequest() {
    if (++requests == takeoverAt) {
      assertThatCode(this::restoreTheOldestSnapshotAndUpload).doesNotThrowAnyException();
    }
  }

  private void restoreTheOldestSnapshotAndUpload() throws IOException {
    SnapshotOwner next = new SnapshotOwner("next", 3);
    store().claim(next, Iterables.getLast(store().ids()));
    owner = next;
    index = 1;
    upload(3);
  }

  private S3SnapshotStore store() {
    // The launcher passes the settings to its nodes in their environment.
    ClusterConfig config =
        ConfigLoader.load(Map.of(), ConfigLoader.load(settings, Map.of()).environment());
    ObjectStore counted =
        new BrokenObjectStore(objects, this::beforeRequest, new SplittableRandom(1), 0, false);
    return new S3SnapshotStore(counted, () -> 5, owner, S3SnapshotOptions.of(config));
  }

  /** Uploads snapshots a minute apart, and returns the id of the last one. */
  private String upload(int count) throws IOException {
    String id = "";
    for (int i = 0; i < count; i++) {
      index++;
      SnapshotMeta meta = meta(index + 10).toBuilder().setTime(index * 60_000L).build();
      id = S3Snapshots.publish(store(), meta, content(9, index)).getId();
    }
    return id;
  }

  @Test
  void historyKeepsAManualSnapshotButHoldsBackNoLogAndNoOtherObjects() throws IOException {
    String manual = upload(3);
    store().markManual(manual);
    upload(30);
    assertThat(store().ids()).contains(manual);
    assertThat(S3Snapshots.read(store(), manual)).isEqualTo(content(9, 3));
    List<StoredSnapshot> listed = store().ofOwner();
    assertThat(listed)
        .extracting(StoredSnapshot::reason)
        .startsWith("newest", "spare", "recent")
        .endsWith("ten-minute", "manual", "first");
    assertThat(store().inspect().oldestIndex()).isEqualTo(listed.get(1).index());
    assertThat(objects.all().keySet()).filteredOn(key -> key.endsWith("state.bin")).hasSize(15);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 5})
  void numRetainedKeepsExactlyTheNewestSnapshotsAndTheirLog(int count) throws IOException {
    settings = Map.of("worker.snapshots.num-retained", "" + count);
    store().markManual(upload(1));
    upload(8);
    assertThat(store().ids()).hasSize(count);
    assertThat(store().inspect().oldestIndex()).isEqualTo(store().list().get(count - 1).getIndex());
  }

  private int requestsOfAnUploadAndACheck() throws IOException {
    requests = 0;
    upload(1);
    store().inspect();
    return requests;
  }

  @Test
  void requestsDoNotGrowWithTheNumberOfSnapshots() throws IOException {
    upload(1);
    int withTwo = requestsOfAnUploadAndACheck();
    upload(12);
    assertThat(requestsOfAnUploadAndACheck()).isEqualTo(withTwo);
  }

  /** Returns the requests of a last upload, which reads the bucket before and after it writes. */
  private int requestsOfAStop() throws IOException {
    requests = 0;
    store().inspect();
    upload(1);
    store().inspect();
    store().prune();
    return requests;
  }

  @Test
  void stopNeedsNoMoreRequestsWithAHundredRetainedSnapshotsThanWithTwo() throws IOException {
    settings = Map.of("worker.snapshots.num-retained", "2");
    upload(2);
    int withTwo = requestsOfAStop();
    settings = Map.of("worker.snapshots.num-retained", "100");
    upload(98);
    assertThat(requestsOfAStop()).isEqualTo(withTwo);
    assertThat(store().ids()).hasSize(100);
  }

  @Test
  void lossOfTheNewestSnapshotIsNoticedByTheNextCheckAndTheListing() throws IOException {
    String second = upload(5);
    upload(1);
    StoredSnapshot newest = store().ofOwner().get(0);
    objects.delete(newest.directory() + "state.bin");
    assertThat(store().inspect().newest().orElseThrow().meta().getId()).isEqualTo(second);
    assertThat(store().inspect().highestIndex()).isEqualTo(newest.index());
    assertThat(store().lastWrite(newest)).isEmpty();
  }

  @Test
  void takeoverKeepsTheLaterSnapshotsForeverAndInheritsTheEarlierOnes() throws IOException {
    store().markManual(upload(2));
    String restored = upload(1);
    upload(3);
    SnapshotOwner next = new SnapshotOwner("next", 3);
    store().claim(next, restored);
    owner = next;
    upload(20);
    assertThat(store().ofFormerOwners()).hasSize(4);
    assertThat(store().ofOwner()).extracting(StoredSnapshot::reason).endsWith("manual", "first");
  }

  @Test
  void fourthManualSnapshotNamesTheOneThatLosesItsProtection() throws IOException {
    String first = upload(1);
    assertThat(store().markManual(first)).isEmpty();
    assertThat(store().markManual(upload(1))).isEmpty();
    assertThat(store().markManual(upload(1))).isEmpty();
    assertThat(store().markManual(upload(1))).containsExactly(first);
  }

  /** Fills a new bucket with a history whose first snapshot is far below the others. */
  private void beginHistoryWithAGap() throws IOException {
    objects = new InmemObjectStore();
    owner = S3Snapshots.OWNER;
    takeoverAt = 0;
    index = 0;
    upload(1);
    index = 100;
    upload(2);
    requests = 0;
  }

  @Test
  void leaderThatWakesAfterATakeoverDeletesNothingOfTheNewOwner() throws IOException {
    beginHistoryWithAGap();
    upload(1);
    int requestsOfAnUpload = requests;
    for (int request = 1; request <= requestsOfAnUpload; request++) {
      beginHistoryWithAGap();
      takeoverAt = request;
      Throwable failure = catchThrowable(() -> upload(1));
      if (failure != null) {
        assertThat(failure).isInstanceOf(IOException.class);
      }
      assertThat(store().ofOwner())
          .as("snapshots after a takeover before request %s", request)
          .hasSize(4)
          .allSatisfy(snapshot -> assertThat(store().lastWrite(snapshot)).isPresent());
    }
  }
}
