package io.raftlessons.emptypage.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.snapshotfile.PlainSnapshotFile;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.storage.PlainStorage;
import io.raftlessons.emptypage.storage.SavedState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterDataTest {
  private final Path directory;
  private final ClusterData data;

  ClusterDataTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    data = nextRun();
    data.create(SavedState.NO_SNAPSHOT);
  }

  private ClusterData nextRun() throws IOException {
    ClusterData loaded = new ClusterData(new Program(3, true), directory);
    loaded.load();
    return loaded;
  }

  @Test
  void laterRunStartsTheVotersAndAServerThatIsBeingAdded() throws IOException {
    data.join("s3");
    assertThat(nextRun().wanted()).containsExactly("s0", "s1", "s2", "s3");
    data.noteVoters(5, List.of("s0", "s1", "s2", "s3"));
    data.noteVoters(6, List.of("s0", "s2", "s3"));
    ClusterData later = nextRun();
    assertThat(later.noteVoters(5, List.of("s0", "s1", "s2", "s3"))).as("a replay").isFalse();
    assertThat(later.wanted()).containsExactly("s0", "s2", "s3");
  }

  @Test
  void joinKeepsTheDataOfAServerThatTheListDoesNotName() throws IOException {
    Snapshot snapshot = new Snapshot(7, 2, Set.of(0, 1, 2, 3), "state");
    data.files("s3").create(snapshot);
    data.join("s3");
    try (var files = data.files("s3").open(PlainStorage.class, PlainSnapshotFile.class)) {
      assertThat(files.state().snapshot()).isEqualTo(snapshot);
    }
  }

  @Test
  void serverWithoutItsFilesIsLostButANewOneIsNot() throws IOException {
    data.files("s1").delete();
    ClusterData later = nextRun();
    assertThat(List.of("s0", "s1", "s2", "s3")).filteredOn(later::isLost).containsExactly("s1");
  }
}
