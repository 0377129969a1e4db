package io.raftlessons.kvstore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.emptypage.archive.Bucket;
import io.raftlessons.emptypage.lesson5.PlainArchive;
import io.raftlessons.emptypage.lesson5.PlainStore;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.storage.SavedState;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.StoreOutside;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class BackupReaderTest {
  private static final String OUR_STATE = "color blue;7 1 blue;";
  private static final String STUDENTS_STATE = "size=big,color=blue";

  private final Bucket bucket = new MemoryBucket(new TreeMap<>());
  private final ByteArrayOutputStream warnings = new ByteArrayOutputStream();
  private int lastIndex;

  @Test
  void onlyAnEmptyBucketGivesAnEmptyState() throws IOException {
    assertThat(readWith(PlainStore::new)).isEqualTo(SavedState.NO_SNAPSHOT);
    upload(OUR_STATE);
    bucket.put("0000000001/0", "rot");
    assertThatThrownBy(() -> readWith(PlainStore::new)).hasMessageContaining("damaged");
  }

  @Test
  void bucketOfAnotherArchiveIsRefused() throws IOException {
    bucket.put("newest/manifest", "1");
    assertThatThrownBy(() -> readWith(PlainStore::new)).hasMessageContaining("-Dmine");
  }

  @Test
  void eachStoreGetsItsOwnBackupButNotThatOfTheOther() throws IOException {
    upload(OUR_STATE);
    assertThat(readWith(PlainStore::new).state()).isEqualTo(OUR_STATE);
    assertThatThrownBy(() -> readWith(outside -> new PairStore())).hasMessageContaining("-Dmine");

    upload(STUDENTS_STATE);
    assertThat(readWith(outside -> new PairStore()).state()).isEqualTo(STUDENTS_STATE);
    assertThatThrownBy(() -> readWith(PlainStore::new)).hasMessageContaining("-Dmine");
    assertThat(warnings.toString(UTF_8)).isEmpty();
  }

  @Test
  void compatibleBackupOfAnotherStoreIsRestoredWithAWarning() throws IOException {
    upload("size big;color blue;");
    assertThat(readWith(PlainStore::new).index()).isEqualTo(1);
    assertThat(warnings.toString(UTF_8)).contains("another store");
  }

  @Test
  void studentsStoreThatDropsAPartOfItsBackupGetsAWarning() throws IOException {
    upload(STUDENTS_STATE + ",shape:round");
    assertThat(readWith(outside -> new PairStore()).index()).isEqualTo(1);
    assertThat(warnings.toString(UTF_8)).contains("format may have changed");
  }

  private void upload(String state) {
    Uploader uploader = new Uploader(new PlainArchive(bucket), System.err);
    uploader.offer(new Snapshot(++lastIndex, 1, Set.of(0, 1, 2), state));
    uploader.publishNewest();
  }

  private Snapshot readWith(Function<StoreOutside, Store> newStore) throws IOException {
    PrintStream out = new PrintStream(warnings, true, UTF_8);
    return new BackupReader(PlainArchive::new, newStore, out).read(bucket);
  }

  /** Sorts the pairs "KEY=VALUE" of a snapshot, and skips all other text. */
  private static final class PairStore implements Store {
    private List<String> pairs = List.of();

    @Override
    public void request(Request request) {}

    @Override
    public void apply(String command) {}

    @Override
    public String snapshot() {
      return String.join(",", pairs);
    }

    @Override
    public void restore(String snapshot) {
      List<String> parts = List.of(snapshot.split(",", -1));
      pairs = parts.stream().filter(part -> part.contains("=")).sorted().toList();
    }
  }

  private record MemoryBucket(NavigableMap<String, String> objects) implements Bucket {
    @Override
    public int maxLength() {
      return 200;
    }

    @Override
    public void put(String name, String content) {
      objects.put(name, content);
    }

    @Override
    public boolean putIfAbsent(String name, String content) {
      return objects.putIfAbsent(name, content) == null;
    }

    @Override
    public boolean replace(String name, String expected, String content) {
      return objects.replace(name, expected, content);
    }

    @Override
    public Optional<String> get(String name) {
      return Optional.ofNullable(objects.get(name));
    }

    @Override
    public List<String> list(String prefix, String after) {
      Set<String> later = objects.tailMap(after, false).keySet();
      return later.stream().filter(name -> name.startsWith(prefix)).toList();
    }

    @Override
    public void delete(String name) {
      objects.remove(name);
    }
  }
}
