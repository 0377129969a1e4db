package io.raftlessons.cluster.log.driver;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.log.wire.Append;
import io.raftlessons.cluster.log.wire.Begin;
import io.raftlessons.cluster.log.wire.CopyChange;
import io.raftlessons.cluster.log.wire.TrimCopy;
import io.raftlessons.replication.InmemLogStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The copy store contains the segment "busy", and the segment "idle" with a single record. */
class CopyStoreTest {
  private final InmemLogStore store = new InmemLogStore();
  private CopyStore copyStore = new CopyStore(store);

  CopyStoreTest() throws IOException {
    copyStore.open(change -> {});
    copyStore.write(List.of(begin("idle"), append("idle", 1, "i")));
    copyStore.write(List.of(begin("busy"), append("busy", 1, "x"), append("busy", 2, "y")));
  }

  private static List<ByteString> records(String... texts) {
    return Stream.of(texts).map(ByteString::copyFromUtf8).toList();
  }

  private static CopyChange begin(String segment) {
    return CopyChange.newBuilder()
        .setSegment(segment)
        .setBegin(Begin.newBuilder().setBase(1))
        .build();
  }

  private static CopyChange append(String segment, long first, String record) {
    return CopyChange.newBuilder()
        .setSegment(segment)
        .setAppend(Append.newBuilder().setFirst(first).addAllRecords(records(record)))
        .build();
  }

  private static CopyChange trim(String segment, long first) {
    return CopyChange.newBuilder()
        .setSegment(segment)
        .setTrim(TrimCopy.newBuilder().setFirst(first))
        .build();
  }

  private List<CopyChange> reopened() throws IOException {
    copyStore = new CopyStore(store);
    List<CopyChange> changes = new ArrayList<>();
    copyStore.open(changes::add);
    return changes;
  }

  @Test
  void recordsAreReadAcrossEntries() throws IOException {
    assertThat(copyStore.read("busy", 1, 3, 100)).isEqualTo(records("x", "y"));
    assertThat(copyStore.read("busy", 2, 3, 100)).isEqualTo(records("y"));
  }

  @Test
  void copyStoreKeepsOnlyWhatIsNotInSnapshots() throws IOException {
    copyStore.write(List.of(trim("idle", 2), trim("busy", 2)));
    assertThat(store.firstIndex()).as("the entry with y").isEqualTo(5);
    assertThat(reopened())
        .containsExactly(trim("idle", 2), trim("busy", 2), append("busy", 2, "y"));
    assertThat(copyStore.read("busy", 2, 3, 100)).isEqualTo(records("y"));
  }

  /** A partition without new records must not keep the records of the others on the disk. */
  @Test
  void idleSegmentDoesNotKeepOldEntries() throws IOException {
    copyStore.write(List.of(trim("idle", 2), trim("busy", 3)));
    long before = store.firstIndex();
    copyStore.write(List.of(append("busy", 3, "z"), trim("idle", 2), trim("busy", 4)));
    assertThat(store.firstIndex()).isGreaterThan(before);
  }
}
