package io.raftlessons.cluster.s3;

import static io.raftlessons.cluster.s3.OddObjectStore.once;
import static io.raftlessons.cluster.s3.S3Snapshots.OPTIONS;
import static io.raftlessons.cluster.s3.S3Snapshots.OWNER;
import static io.raftlessons.cluster.s3.S3Snapshots.PREFIX;
import static io.raftlessons.cluster.s3.S3Snapshots.publish;
import static io.raftlessons.cluster.s3.S3Snapshots.read;
import static io.raftlessons.snapshots.TestSnapshots.content;
import static io.raftlessons.snapshots.TestSnapshots.meta;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests snapshots in stores that refuse some requests, or that answer one of them wrongly. */
class OddStoresTest {
  private static final SnapshotOwner OTHER = new SnapshotOwner("of-tests", 0xdefL);

  private final OddObjectStore objects = new OddObjectStore();
  private final S3SnapshotStore store = store(OWNER);

  private S3SnapshotStore store(SnapshotOwner owner) {
    return new S3SnapshotStore(objects, () -> 5, owner, OPTIONS);
  }

  private void upload(int... indexes) throws IOException {
    for (int index : indexes) {
      publish(store, meta(index), content(100, index));
    }
  }

  private void failToUpload(int... indexes) {
    for (int index : indexes) {
      assertThatIOException().isThrownBy(() -> upload(index));
    }
  }

  /** Returns the indexes of the states in the bucket, whether they are listed or not. */
  private List<Integer> states() {
    return objects.inner.list(PREFIX).stream()
        .filter(key -> key.endsWith("/state.bin"))
        .map(key -> Integer.valueOf(key.replaceFirst(".*lsn_(\\d+)-.*", "$1")))
        .toList();
  }

  private void assertRestoreFinds(int index) throws IOException {
    S3SnapshotStore lost = S3SnapshotStore.ofLostCluster(objects, OPTIONS);
    assertThat(lost.owner()).isEqualTo(OWNER);
    assertThat(read(lost, lost.ids().get(0))).isEqualTo(content(100, index));
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET .*state.bin", "GET .*meta.json", "GET .*retained_.*"})
  void restoreFindsTheNewestSnapshotAfterOneWrong404(String request) throws IOException {
    upload(10, 20);
    objects.misses = once(request);
    assertRestoreFinds(20);
  }

  @ParameterizedTest
  @ValueSource(strings = {"READ .*state.bin", "GET .*meta.json", "GET .*retained_.*"})
  void restoreFindsTheNewestSnapshotAfterOneWrongContent(String request) throws IOException {
    upload(10);
    objects.refuses = sent -> sent.startsWith("REPLACE");
    upload(20);
    objects.tears = once(request);
    assertRestoreFinds(20);
  }

  @Test
  void restoreFindsTheNewestSnapshotAfterOneIncompleteListing() throws IOException {
    upload(10);
    objects.refuses = request -> request.startsWith("REPLACE");
    upload(20);
    S3SnapshotStore lost = S3SnapshotStore.ofLostCluster(objects, OPTIONS);
    objects.misses = once("LIST .*");
    assertThat(lost.ids()).first().isEqualTo("3-20-5");
  }

  @ParameterizedTest
  @ValueSource(strings = {"state.bin", "meta.json"})
  void objectThatIsListedButNotFoundDoesNotCountAsDamaged(String name) throws IOException {
    upload(10, 20);
    objects.misses = request -> request.matches("GET .*" + name);
    assertThatExceptionOfType(ObjectStoreException.Unavailable.class)
        .isThrownBy(() -> store.open("3-20-5"))
        .withMessageContaining("although the store lists this object");
  }

  @Test
  void refusedMirrorStopsNeitherPruningNorATakeover() throws IOException {
    objects.refuses = request -> request.startsWith("REPLACE");
    upload(10, 20, 30, 40);
    assertThat(states()).containsExactly(30, 40);
    store.claim(OTHER, "3-40-5");
    assertThat(store(OTHER).ids()).containsExactly("3-40-5", "3-30-5");
  }

  @Test
  void lockedObjectsKeepNoOtherObjectsAndAreReported() throws IOException {
    objects.refuses = request -> request.matches("DELETE .*(retained_|3-10-5).*");
    upload(10, 20, 30, 40);
    assertThat(states()).containsExactly(10, 30, 40);
    assertThat(store.prune()).get().asString().contains("403");

    objects.refuses = request -> false;
    assertThat(store.prune()).isEmpty();
    assertThat(states()).containsExactly(30, 40);
  }

  @Test
  void manyLockedObjectsCostFewRequestsInEachRoundAndOnlyDelayTheOthers() throws IOException {
    objects.refuses = request -> request.startsWith("DELETE");
    for (int index = 1; index <= 50; index++) {
      upload(index);
    }
    List<String> refused = new ArrayList<>();
    objects.refuses = request -> request.matches("DELETE .*retained_.*") && refused.add(request);
    for (int round = 0; round < 4; round++) {
      refused.clear();
      store.prune();
      assertThat(refused).hasSizeLessThanOrEqualTo(20);
    }
    assertThat(states()).containsExactly(49, 50);
  }

  @ParameterizedTest
  @ValueSource(strings = {"HEAD .*", "PUT .*meta.json", "PUT .*retained_.*"})
  void storeThatKeepsFailingHoldsAtMostTwoUnpublishedSnapshots(String request) throws IOException {
    upload(10);
    objects.refuses = sent -> sent.matches(request);
    failToUpload(20, 30, 40, 50);
    assertThatIOException().isThrownBy(() -> publish(store(OWNER), meta(60), content(100, 60)));
    assertThat(states()).hasSize(3).startsWith(10);

    objects.refuses = sent -> false;
    upload(70);
    assertRestoreFinds(70);
  }

  @ParameterizedTest
  @ValueSource(strings = {".*(retained_|latest).*", ".*retained_.*"})
  void failedUploadsDeleteNoSnapshotThatALostListHasNamed(String lost) throws IOException {
    upload(10);
    objects.refuses = request -> request.startsWith("REPLACE"); // latest.json stays outdated
    upload(20, 30);
    for (String key : objects.inner.list(PREFIX)) {
      if (key.matches(lost)) {
        objects.inner.delete(key);
      }
    }
    objects.refuses = request -> request.startsWith("HEAD");
    failToUpload(40, 50, 60, 70);
    assertThat(states()).containsExactly(20, 30, 60, 70);

    objects.refuses = request -> false;
    upload(80);
    assertRestoreFinds(80);
  }

  @Test
  void receiptThatIsStoredDespiteAnErrorDoesNotFailTheUpload() throws IOException {
    objects.tears = request -> request.matches("PUT .*receipt.json");
    upload(10, 20, 30, 40);
    assertThat(states()).containsExactly(30, 40);
    assertRestoreFinds(40);
  }

  @Test
  void takeoverWhoseLastAttemptLandsSaysThatItMayHaveTakenEffect() throws IOException {
    upload(10);
    AtomicInteger writes = new AtomicInteger();
    objects.drops =
        request ->
            request.matches("PUT .*retained_.*")
                && writes.incrementAndGet() < S3SnapshotOptions.ATTEMPTS;
    assertThatIOException()
        .isThrownBy(() -> store.claim(OTHER, "3-10-5"))
        .withMessageContaining("The takeover may have taken effect");
    assertThat(store(OTHER).ids()).containsExactly("3-10-5");
  }

  @Test
  void slowLeaderCannotPublishASnapshotThatItsSuccessorHasDeleted() throws IOException {
    upload(10);
    objects.refuses =
        request -> {
          if (request.matches("PUT .*3-20-5/receipt.json")) {
            objects.refuses = later -> later.startsWith("HEAD");
            failToUpload(30, 40);
          }
          return false;
        };
    assertThatExceptionOfType(SnapshotRefusedException.class)
        .isThrownBy(() -> publish(store(OWNER), meta(20), content(100, 20)));
    assertThat(states()).containsExactly(10, 30, 40);
    assertThat(store.ids()).containsExactly("3-10-5");
  }

  @Test
  void writerReplacesAListThatTheStoreHasTorn() throws IOException {
    upload(10);
    objects.tears = once("PUT .*retained_.*");
    upload(20);
    assertThat(store.ids()).containsExactly("3-20-5", "3-10-5");
    objects.tears = once("PUT .*retained_.*");
    store.claim(OTHER, "3-20-5");
    assertThat(store(OTHER).ids()).containsExactly("3-20-5", "3-10-5");
  }

  @Test
  void tornListOfAnotherWriterIsReportedWithARemedyThatWorks() throws IOException {
    upload(10);
    String torn = PREFIX + "retained_00000000000000000003.json";
    objects.inner.put(torn, new byte[] {'{', '"', 'f'});
    assertThatIOException()
        .isThrownBy(() -> upload(20))
        .withMessageContaining("it is incomplete, or is no JSON. Move that object out");
    objects.inner.delete(torn);
    upload(20);
    assertThat(store.ids()).containsExactly("3-20-5", "3-10-5");
  }

  @ParameterizedTest
  @ValueSource(strings = {"LIST", "PUT", "GET", "HEAD .*[.]bin", "RANGE", "REPLACE", "DELETE"})
  void checkFailsIfTheStoreRefusesOneKindOfRequest(String kind) {
    objects.refuses = request -> request.matches(kind + ".*");
    assertThatIOException()
        .isThrownBy(() -> StoreCheck.run(objects, PREFIX, passed -> {}))
        .withMessageContaining("403");
    if (!kind.equals("DELETE")) {
      assertThat(objects.inner.all()).isEmpty();
    }
  }
}
