package io.raftlessons.cluster.s3;

import static io.raftlessons.cluster.s3.S3Snapshots.OPTIONS;
import static io.raftlessons.cluster.s3.S3Snapshots.OWNER;
import static io.raftlessons.cluster.s3.S3Snapshots.publish;
import static io.raftlessons.cluster.s3.S3Snapshots.read;
import static io.raftlessons.snapshots.TestSnapshots.content;
import static io.raftlessons.snapshots.TestSnapshots.meta;
import static io.raftlessons.snapshots.TestSnapshots.received;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftlessons.cluster.archive.Archive;
import io.raftlessons.cluster.archive.Coverage;
import io.raftlessons.cluster.archive.SnapshotsLostException;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MembershipNode;
import io.raftlessons.replication.InmemLogStore;
import io.raftlessons.runtime.InmemStableStore;
import io.raftlessons.runtime.UnknownFormatException;
import io.raftlessons.snapshots.SnapshotDamagedException;
import io.raftlessons.snapshots.SnapshotSource;
import io.raftlessons.wire.SnapshotMeta;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class S3SnapshotStoreTest {
  private static final String GROUP = S3Snapshots.PREFIX;
  private static final SnapshotOwner OTHER = new SnapshotOwner("of-tests", 0xdefL);

  private final InmemObjectStore objects = new InmemObjectStore();
  private final S3SnapshotStore store = store(OWNER);

  private S3SnapshotStore store(SnapshotOwner owner) {
    return new S3SnapshotStore(objects, () -> 5, owner, OPTIONS);
  }

  private String text(String key) {
    return new String(objects.bytes(GROUP + key), StandardCharsets.UTF_8);
  }

  private void change(String key, String from, String to) {
    assertThat(text(key)).contains(from);
    objects.put(GROUP + key, text(key).replace(from, to).getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void publishedSnapshotHasTheDocumentedObjects() throws IOException {
    publish(store, meta(7), content(3000, 1));
    String key = "lsn_00000000000000000007-snap_3-7-5";
    assertThat(objects.all())
        .containsOnlyKeys(
            GROUP + "latest.json",
            GROUP + key + "/meta.json",
            GROUP + key + "/receipt.json",
            GROUP + key + "/state.bin",
            GROUP + "retained_00000000000000000002.json");
    assertThat(objects.bytes(GROUP + key + "/state.bin")).isEqualTo(content(3000, 1));
    assertThat(text(key + "/meta.json")).contains("\"index\": 7");
    assertThat(text("latest.json"))
        .isEqualTo(text("retained_00000000000000000002.json"))
        .contains("\"clusterName\" : \"of-tests\"", "\"clusterFingerprint\" : \"0000000000000abc\"")
        .contains("\"index\" : 7", "\"size\" : 3000", "\"key\" : \"" + key + "\"");
  }

  @Test
  void inspectionLeavesOutAStateThatWasReplacedTruncatedOrDeleted() throws IOException {
    SnapshotMeta meta = publish(store, meta(7), content(3000, 1));
    String state = GROUP + Retained.Entry.key(meta) + "/state.bin";
    objects.put(state, content(3000, 2));
    assertThat(store.inspect().newest()).isEmpty();
    objects.put(state, content(10, 1));
    assertThat(store.inspect().newest()).isEmpty();
    objects.delete(state);
    assertThat(store.inspect().newest()).isEmpty();
    objects.put(state, content(3000, 1));
    assertThat(store.inspect().newest()).contains(new Archive.Stored(meta, S3Snapshots.COVERAGE));
  }

  @Test
  void snapshotWithoutAReceiptHasAnEstimatedCoverage() throws IOException {
    SnapshotMeta meta = publish(store, meta(7), content(3000, 1));
    objects.delete(GROUP + Retained.Entry.key(meta) + "/receipt.json");
    assertThat(store.inspect().newest())
        .contains(new Archive.Stored(meta, Coverage.estimate(meta)));
  }

  @Test
  void afterATakeoverNeitherClusterTrustsTheOldPositions() throws IOException {
    SnapshotMeta meta = publish(store, meta(7), content(3000, 1));
    store.claim(OTHER, meta.getId());
    assertThatIOException().isThrownBy(store::inspect).isInstanceOf(SnapshotsLostException.class);
    assertThat(store(OTHER).inspect().newest())
        .contains(new Archive.Stored(meta, Coverage.estimate(meta)));
  }

  @Test
  void repeatedUploadIsListedOnce() throws IOException {
    SnapshotMeta meta = publish(store, meta(7), content(300_000, 1));
    assertThat(publish(store, meta(7), content(300_000, 1))).isEqualTo(meta);
    assertThat(store.list()).containsExactly(meta);
    assertThat(read(store, meta.getId())).isEqualTo(content(300_000, 1));
  }

  @Test
  void newestSnapshotIsListedFirst() throws IOException {
    publish(store, received("9-50-8", 50, content(1, 1)), content(1, 1));
    publish(store, meta(100), content(1, 1));
    assertThat(store.ids()).containsExactly("3-100-5", "9-50-8");
    assertThat(store.list()).extracting(SnapshotMeta::getId).isEqualTo(store.ids());
  }

  @Test
  void olderSnapshotAndOtherSnapshotOfTheSameIndexAreRefused() throws IOException {
    publish(store, meta(90), content(1, 1));
    publish(store, meta(100), content(1, 2));
    assertThatExceptionOfType(SnapshotRefusedException.class)
        .isThrownBy(() -> publish(store, meta(95), content(1, 3)))
        .withMessageContaining("3-95-5 ends at index 95")
        .withMessageContaining("ends at 100");
    assertThatExceptionOfType(SnapshotRefusedException.class)
        .isThrownBy(() -> publish(store, received("9-100-8", 100, content(1, 3)), content(1, 3)));
    assertThatIOException()
        .isThrownBy(() -> publish(store, meta(100), content(1, 3)))
        .withMessageContaining("another snapshot is called 3-100-5");
    assertThat(store.ids()).containsExactly("3-100-5", "3-90-5");
  }

  @Test
  void snapshotThatIsDamagedAfterItsUploadIsNotListed() throws IOException {
    String key = GROUP + "lsn_00000000000000000007-snap_9-7-1/state.bin";
    SnapshotMeta meta = received("9-7-1", 7, content(3000, 1));
    for (byte[] other : List.of(content(2999, 1), content(3000, 2), content(3001, 1))) {
      objects.put(key, other);
      assertThatExceptionOfType(SnapshotDamagedException.class)
          .isThrownBy(() -> publish(store, meta, content(3000, 1)))
          .withMessageContaining(key);
      assertThat(store.list()).isEmpty();
    }
    // The content is right if the failed request was executed, or another server uploaded the same
    // snapshot.
    objects.put(key, content(3000, 1));
    publish(store, meta, content(3000, 1));
    assertThat(store.list()).containsExactly(meta);
  }

  @Test
  void damagedSnapshotCannotBeOpened() throws IOException {
    publish(store, meta(7), content(3000, 1));
    String key = GROUP + "lsn_00000000000000000007-snap_3-7-5/";
    for (byte[] other : List.of(content(2999, 1), content(3000, 2), content(3001, 1))) {
      objects.put(key + "state.bin", other);
      assertThatExceptionOfType(SnapshotDamagedException.class)
          .isThrownBy(() -> store.open("3-7-5"));
    }
    objects.delete(key + "state.bin");
    assertThatExceptionOfType(ObjectStoreException.NotFound.class)
        .isThrownBy(() -> store.open("3-7-5"));
    assertThat(store.list()).hasSize(1);
    objects.put(key + "meta.json", new byte[9]);
    assertThat(store.list()).isEmpty();
    assertThatExceptionOfType(SnapshotDamagedException.class).isThrownBy(() -> store.open("3-7-5"));
    objects.delete(key + "meta.json");
    assertThatExceptionOfType(SnapshotDamagedException.class).isThrownBy(() -> store.open("3-7-5"));
    assertThat(store.ids()).containsExactly("3-7-5");
  }

  @Test
  void leftoversAreDeletedOnceAllRetainedSnapshotsAreNewer() throws IOException {
    String old = GROUP + "lsn_00000000000000000015-snap_9-15-1/state.bin";
    String young = GROUP + "lsn_00000000000000000025-snap_9-25-1/state.bin";
    objects.put(old, new byte[3]);
    objects.put(young, new byte[3]);
    for (int index = 10; index <= 20; index += 10) {
      publish(store, meta(index), content(1, index));
      assertThat(objects.all()).containsKeys(old, young);
    }
    publish(store, meta(30), content(1, 30));
    assertThat(objects.all()).doesNotContainKey(old).containsKey(young);
    publish(store, meta(40), content(1, 40));
    publish(store, meta(50), content(1, 50));
    assertThat(objects.all()).doesNotContainKey(young).hasSize(8);
  }

  @Test
  void snapshotsOfAnotherClusterAreNeitherReadNorChanged() throws IOException {
    SnapshotMeta meta = publish(store, meta(7), content(30, 1));
    var before = objects.all();
    S3SnapshotStore others = store(OTHER);
    for (S3SnapshotStore stranger :
        List.of(others, store(new SnapshotOwner("another", OWNER.fingerprint())))) {
      assertRefused(() -> publish(stranger, meta(8), content(30, 1)));
      assertRefused(stranger::list);
      assertRefused(stranger::ids);
      assertRefused(() -> stranger.open(meta.getId()));
      assertRefused(() -> stranger.claim(new SnapshotOwner("third", 3), meta.getId()));
    }
    assertThat(objects.all()).isEqualTo(before);
    assertThat(S3SnapshotStore.ofLostCluster(objects, OPTIONS).owner()).isEqualTo(OWNER);
  }

  private static void assertRefused(Call call) {
    assertThatExceptionOfType(SnapshotRefusedException.class)
        .isThrownBy(call::run)
        .withMessageContaining("belong to " + OWNER)
        .withMessageContaining("nothing is read or written");
  }

  private record Uploaded(SnapshotMeta meta, Supplier<InputStream> content)
      implements SnapshotSource {
    @Override
    public InputStream stream() {
      return content.get();
    }

    @Override
    public void close() {}
  }

  private interface Call {
    void run() throws Exception;
  }

  /** The cluster must own the destination before it uploads gigabytes. */
  @Test
  void clusterClaimsItsPlaceBeforeItWritesTheFirstSnapshot() throws IOException {
    assertThatIOException()
        .isThrownBy(() -> S3SnapshotStore.ofLostCluster(objects, OPTIONS))
        .withMessageContaining("no snapshots");
    assertThat(store.list()).isEmpty();
    assertThat(objects.all()).isEmpty();
    SnapshotMeta meta = received("9-7-1", 7, content(1, 1));
    store.upload(
        new Uploaded(
            meta,
            () -> {
              assertRefused(() -> publish(store(OTHER), meta(7), content(1, 1)));
              return new ByteArrayInputStream(content(1, 1));
            }));
    assertThat(store.list()).containsExactly(meta);
  }

  @Test
  void oldClusterIsRefusedAfterARestoredClusterClaimedTheDestination() throws IOException {
    publish(store, meta(10), content(30, 1));
    publish(store, meta(20), content(30, 2));
    store.claim(OTHER, "3-10-5");
    store.claim(OTHER, "3-10-5");

    assertThat(S3SnapshotStore.ofLostCluster(objects, OPTIONS).owner()).isEqualTo(OTHER);
    assertThat(text("latest.json")).contains("0000000000000def").doesNotContain("3-20-5");
    assertThatExceptionOfType(SnapshotRefusedException.class)
        .isThrownBy(() -> publish(store, meta(30), content(30, 3)));
    assertThatExceptionOfType(SnapshotRefusedException.class).isThrownBy(store::list);
    S3SnapshotStore restored = store(OTHER);
    assertThat(restored.list()).extracting(SnapshotMeta::getId).containsExactly("3-10-5");
    // The history of the restored cluster continues after that snapshot.
    publish(restored, received("4-15-1", 15, content(30, 4)), content(30, 4));
    assertThat(restored.list()).extracting(SnapshotMeta::getId).containsExactly("4-15-1", "3-10-5");
  }

  @Test
  void lastSnapshotsOfFormerOwnersSurviveRepeatedTakeovers() throws IOException {
    publish(store, meta(10), content(30, 1));
    publish(store, meta(20), content(30, 2));
    store.claim(OTHER, "3-10-5");
    S3SnapshotStore second = store(OTHER);
    for (int index = 30; index <= 50; index += 10) {
      publish(second, meta(index), content(30, index));
    }
    SnapshotOwner last = new SnapshotOwner("third", 3);
    second.claim(last, "3-20-5");
    S3SnapshotStore third = store(last);
    assertThat(third.ids()).containsExactly("3-20-5");
    for (int index = 60; index <= 80; index += 10) {
      publish(third, meta(index), content(30, index));
    }

    assertThat(objects.all().keySet()).noneMatch(key -> key.matches(".*3-[36]0-5.*"));
    List<StoredSnapshot> kept = third.ofFormerOwners();
    assertThat(kept).extracting(StoredSnapshot::index).containsExactly(50L, 40L, 20L, 10L);
    assertThat(kept).extracting(StoredSnapshot::owner).containsExactly(OTHER, OTHER, OWNER, OWNER);
    try (SnapshotSource oldest = third.open("3-10-5")) {
      assertThat(oldest.stream()).hasBinaryContent(content(30, 1));
    }
    assertThatIOException().isThrownBy(store::list).withMessageContaining("A restore has taken");
  }

  @Test
  void snapshotsFromBeforeARecoveryStayAndLaterOnesDoNot() throws IOException {
    publish(store, meta(10), content(30, 1));
    publish(store, meta(20), content(30, 2));
    InmemStableStore stable = new InmemStableStore();
    InmemLogStore log = new InmemLogStore();
    MembershipNode.bootstrapCluster(stable, log, Configurations.ofVoters(List.of("a", "b", "c")));
    MembershipNode.recoverCluster(stable, log, Configurations.ofVoters(List.of("a")));
    long term = stable.load().getCurrentTerm();
    for (int index = 30; index <= 60; index += 10) {
      publish(store, meta(index).toBuilder().setTerm(term + index).build(), content(30, index));
    }

    assertThat(store.ofFormerOwners()).extracting(StoredSnapshot::index).containsExactly(20L, 10L);
    assertThat(read(store, "3-20-5")).isEqualTo(content(30, 2));
    assertThat(objects.all().keySet()).filteredOn(key -> key.endsWith("state.bin")).hasSize(4);
  }

  /** A snapshot that is not in the list could be deleted at any moment. */
  @Test
  void claimFailsIfTheSnapshotIsNotRetained() throws IOException {
    assertThatIOException().isThrownBy(() -> store.claim(OTHER, "3-10-5"));
    for (int index = 10; index <= 30; index += 10) {
      publish(store, meta(index), content(1, index));
    }
    assertThatIOException()
        .isThrownBy(() -> store.claim(OTHER, "3-10-5"))
        .withMessageContaining("3-10-5 is no longer retained");
    assertThat(S3SnapshotStore.ofLostCluster(objects, OPTIONS).owner()).isEqualTo(OWNER);
  }

  @Test
  void damagedOrStaleCopyIsReplacedWithTheNextSnapshot() throws IOException {
    publish(store, meta(10), content(1, 1));
    String behind = text("latest.json");
    publish(store, meta(20), content(1, 2));
    objects.put(GROUP + "latest.json", behind.getBytes(StandardCharsets.UTF_8));
    assertThat(store.list()).hasSize(2);
    publish(store, meta(30), content(1, 3));
    assertThat(text("latest.json")).isEqualTo(text("retained_00000000000000000004.json"));
    objects.put(GROUP + "latest.json", "{".getBytes(StandardCharsets.UTF_8));
    publish(store, meta(40), content(1, 4));
    assertThat(text("latest.json")).isEqualTo(text("retained_00000000000000000005.json"));
  }

  @Test
  void incompleteUploadsOfTheListAreIgnored() throws IOException {
    publish(store, meta(10), content(1, 1));
    objects.put(GROUP + "retained_00000000000000000003.json-0a1b", new byte[3]);
    objects.put(GROUP + "retained_00000000000000000009", new byte[3]);
    assertThat(store.list()).hasSize(1);
    publish(store, meta(20), content(1, 2));
    assertThat(store.list()).hasSize(2);
  }

  /** Somebody may have copied only the objects that {@code latest.json} names to another bucket. */
  @Test
  void copyIsUsedIfTheListItselfIsMissing() throws IOException {
    publish(store, meta(10), content(1, 1));
    objects.delete(GROUP + "retained_00000000000000000002.json");
    assertRefused(() -> store(OTHER).list());
    assertThat(store.list()).hasSize(1);
    publish(store, meta(20), content(1, 2));
    assertThat(objects.all()).containsKey(GROUP + "retained_00000000000000000003.json");
    assertThat(store.list()).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({
    "damaged,intact",
    "damaged,stale",
    "damaged,damaged",
    "damaged,deleted",
    "deleted,damaged",
    "deleted,deleted"
  })
  void restoreFindsTheSnapshotsWithoutTheirList(String list, String mirror) throws IOException {
    publish(store, meta(10), content(1, 1));
    byte[] stale = objects.bytes(GROUP + "latest.json");
    publish(store, meta(20), content(1, 2));
    List<String> ids = store.ids();
    for (var fault :
        Map.of("retained_00000000000000000003.json", list, "latest.json", mirror).entrySet()) {
      String key = GROUP + fault.getKey();
      switch (fault.getValue()) {
        case "damaged" -> objects.put(key, new byte[3]);
        case "stale" -> objects.put(key, stale);
        case "deleted" -> objects.delete(key);
        default -> {}
      }
    }

    S3SnapshotStore lost = S3SnapshotStore.ofLostCluster(objects, OPTIONS);
    assertThat(lost.ids()).hasSize(2).isEqualTo(ids);
    lost.open(ids.get(0)).close();
    lost.claim(OTHER, ids.get(0));
    assertThat(store(OTHER).ids()).isEqualTo(ids);
    assertThatExceptionOfType(SnapshotRefusedException.class)
        .isThrownBy(store::list)
        .withMessageContaining("belong to " + OTHER);
  }

  @Test
  void changedListIsReportedAsDamaged() throws IOException {
    publish(store, meta(10), content(1, 1));
    String key = "retained_00000000000000000002.json";
    String written = text(key);
    for (String[] edit :
        new String[][] {
          {"\"index\" : 10", "\"index\" : 11"},
          {"\"snapshots\"", "\"snapshot\""},
          {"0abc", "0abd"},
          {"{", "["},
          {"\"term\" : 3,", ""},
          {"lsn_", "../"}
        }) {
      objects.put(GROUP + key, written.getBytes(StandardCharsets.UTF_8));
      change(key, edit[0], edit[1]);
      assertThatIOException().isThrownBy(store::list).withMessageContaining("is damaged");
      assertThatIOException().isThrownBy(() -> publish(store, meta(20), content(1, 1)));
    }
    objects.put(GROUP + key, new byte[0]);
    assertThatIOException().isThrownBy(store::list).withMessageContaining("is damaged");
    objects.put(GROUP + key, new byte[Retained.MAX_BYTES + 1]);
    assertThatIOException().isThrownBy(store::list).withMessageContaining("more than");
  }

  @Test
  void listInANewerFormatIsNotReportedAsDamaged() throws Exception {
    Retained retained = new Retained(1, OWNER, List.of());
    String text = new String(retained.encode(), StandardCharsets.UTF_8);
    byte[] newer = RetainedTest.sealed(text.replace("\"format\" : 1", "\"format\" : 2"));
    objects.put(GROUP + "retained_00000000000000000001.json", newer);
    assertThatExceptionOfType(UnknownFormatException.class)
        .isThrownBy(() -> publish(store, meta(1), content(1, 1)))
        .withMessageContaining("has format 2");
  }

  @Test
  void snapshotLargerThanTheUploadLimitIsRefused() throws IOException {
    assertThat(S3SnapshotStore.MAX_BYTES).isEqualTo(5_368_709_120L);
    SnapshotMeta large =
        received("9-7-1", 7, new byte[0]).toBuilder()
            .setSize(S3SnapshotStore.MAX_BYTES + 1)
            .build();
    assertThatIOException()
        .isThrownBy(() -> store.upload(new Uploaded(large, InputStream::nullInputStream)))
        .withMessageContaining("9-7-1 is larger than the 5368709120 bytes");
  }

  @Test
  void ownerHasANameAndAFingerprint() {
    assertThatIllegalArgumentException().isThrownBy(() -> new SnapshotOwner("a", 0));
    assertThatIllegalArgumentException().isThrownBy(() -> new SnapshotOwner("", 1));
  }
}
