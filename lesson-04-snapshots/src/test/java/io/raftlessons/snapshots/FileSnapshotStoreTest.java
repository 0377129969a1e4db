package io.raftlessons.snapshots;

import static io.raftlessons.snapshots.KeepingStoreContract.ids;
import static io.raftlessons.snapshots.TestSnapshots.content;
import static io.raftlessons.snapshots.TestSnapshots.meta;
import static io.raftlessons.snapshots.TestSnapshots.publish;
import static io.raftlessons.snapshots.TestSnapshots.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftlessons.runtime.RealDisk;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link FileSnapshotStore} on a real disk. */
class FileSnapshotStoreTest implements KeepingStoreContract {
  @TempDir Path directory;

  @Override
  public FileSnapshotStore create(LongSupplier millis) throws IOException {
    return FileSnapshotStore.open(
        new RealDisk(directory), millis, FileSnapshotStore.Options.defaults("server"));
  }

  @Test
  void snapshotFilesHaveDocumentedNames() throws IOException {
    FileSnapshotStore store = create(() -> 5);
    byte[] content = content(3 << 20, 1);
    publish(store, meta(7), content);
    Path snapshot = directory.resolve("server/snapshots/3-7-5");
    assertThat(snapshot).isDirectoryContaining("glob:**meta.json");
    assertThat(snapshot.resolve("state.bin")).hasBinaryContent(content);
    assertThat(snapshot.resolve("meta.json")).content().contains("\"index\": 7");
    try (SnapshotSink unfinished = store.create(meta(8))) {
      assertThat(unfinished.id()).isEqualTo("3-8-5");
      assertThat(directory.resolve("server/snapshots/3-8-5.tmp")).isDirectory();
    }
    assertThat(snapshot.getParent()).isDirectoryNotContaining("glob:**3-8-5*");
  }

  @Test
  void nextProcessFindsSnapshots() throws IOException {
    SnapshotMeta first = publish(create(() -> 5), meta(7), content(100, 1));
    FileSnapshotStore again = create(() -> 6);
    assertThat(again.list()).containsExactly(first);
    assertThat(read(again, "3-7-5")).isEqualTo(content(100, 1));
    publish(again, meta(8), content(100, 2));
    publish(again, meta(9), content(100, 3));
    assertThat(ids(create(() -> 7))).containsExactly("3-9-6", "3-8-6");
  }

  @Test
  void unfinishedSnapshotIsRemovedAtNextStart() throws IOException {
    FileSnapshotStore store = create(() -> 5);
    store.create(meta(7)).write(content(100, 1));
    Path snapshots = directory.resolve("server/snapshots");
    Files.createDirectories(snapshots.resolve("3-1-5.old.tmp"));
    Files.writeString(snapshots.resolve("3-1-5.old.tmp/state.bin"), "x");
    assertThat(create(() -> 6).list()).isEmpty();
    assertThat(snapshots).isEmptyDirectory();
  }

  @Test
  void snapshotThatCannotBeRemovedDoesNotKeepOlderOnes() throws IOException {
    var options = new FileSnapshotStore.Options("server", 3, 64, 64);
    FileSnapshotStore roomy = FileSnapshotStore.open(new RealDisk(directory), () -> 5, options);
    for (int index = 6; index <= 8; index++) {
      publish(roomy, meta(index), content(100, index));
    }
    FileSnapshotStore store = create(() -> 5);
    // This file makes the rename fail, as a reader of the snapshot does on Windows.
    Files.createFile(directory.resolve("server/snapshots/3-7-5.old.tmp"));
    publish(store, meta(9), content(100, 9));
    assertThat(ids(store)).containsExactly("3-9-5", "3-8-5", "3-7-5");
  }

  @Test
  void optionsBelowOneAreRefused() {
    assertThat(FileSnapshotStore.Options.defaults("d").retain()).isEqualTo(2);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new FileSnapshotStore.Options("d", 0, 1, 1));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new FileSnapshotStore.Options("d", 1, 0, 1));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new FileSnapshotStore.Options("d", 1, 1, 0));
  }
}
