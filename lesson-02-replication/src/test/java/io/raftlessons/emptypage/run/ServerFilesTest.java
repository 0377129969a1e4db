package io.raftlessons.emptypage.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.snapshotfile.PlainSnapshotFile;
import io.raftlessons.emptypage.storage.PlainStorage;
import io.raftlessons.emptypage.storage.ReversedStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.mapdb.DB;

/** Begins each test with the directory of a server that version 0.9 has written. */
class ServerFilesTest {
  private static final Saved SAVED =
      new Saved(
          2,
          0,
          List.of(
              new Entry(2, ""),
              new Entry(2, "session n4e97491747a52ffa.0/"),
              new Entry(2, "store 2000000002 1 APPEND color ish")));

  private final ServerFiles files;
  private final Path journal;

  ServerFilesTest(@TempDir Path directory) throws IOException {
    files = new ServerFiles(directory.resolve("s0"));
    journal = Files.createDirectory(files.directory()).resolve(JournalReader.FILE);
    Files.copy(Path.of("src/test/resources/emptypage/run-0.9", JournalReader.FILE), journal);
  }

  private Saved load(Class<?> storage) throws IOException {
    try (DataDirectory open = files.open(storage, PlainSnapshotFile.class)) {
      assertThat(open.state().snapshot().index()).isEqualTo(4);
      assertThat(open.state().snapshot().state())
          .startsWith("\0sessions")
          .contains("\ncolor blue;");
      return open.state().saved();
    }
  }

  @Test
  void releasedDataSurvivesTheSwitchToAnotherStorageAndBack() throws IOException {
    assertThat(load(PlainStorage.class)).isEqualTo(SAVED);
    Saved later = new Saved(3, 1, SAVED.log());
    try (DataDirectory open = files.open(ReversedStorage.class, PlainSnapshotFile.class)) {
      assertThat(open.state().saved()).isEqualTo(SAVED);
      open.state().save(later, open.state().snapshot());
    }
    assertThat(load(PlainStorage.class)).isEqualTo(later);
    files.delete();
    assertThat(files.directory()).doesNotExist();
  }

  public static final class ForgetsVote extends ReversedStorage {
    public ForgetsVote(DB db) {
      super(db);
    }

    @Override
    public void save(Stored stored) {
      Saved saved = stored.saved();
      super.save(
          new Stored(
              stored.snapshotIndex(),
              new Saved(saved.currentTerm(), RaftServer.NOBODY, saved.log())));
    }
  }

  @Test
  void wrongStorageLeavesTheJournalAndOurFilesUnchanged() throws IOException {
    for (int round = 0; round < 2; round++) {
      assertThatThrownBy(() -> load(ForgetsVote.class))
          .hasMessageContainingAll("ForgetsVote", "stays unchanged");
      assertThat(load(PlainStorage.class)).isEqualTo(SAVED);
    }
  }

  @Test
  void tornLastLineOfAJournalIsIgnored() throws IOException {
    Files.writeString(journal, Files.readString(journal) + "term=3 votedFor=1 ke");
    assertThat(load(PlainStorage.class)).isEqualTo(SAVED);
  }

  @Test
  void damagedJournalIsRefused() throws IOException {
    String text = Files.readString(journal);
    Files.writeString(journal, text.replace("keep=1", "keep=0"));
    assertThatThrownBy(() -> load(PlainStorage.class))
        .hasMessage("line 5 of journal-1.txt is damaged");
    Files.writeString(journal, text.replace("blue", "gray"));
    assertThatThrownBy(() -> load(PlainStorage.class)).hasMessageContaining("line 1 or 2");
  }

  @Test
  void damagedOrMissingDatabaseIsNotTakenForANewServer() throws IOException {
    load(PlainStorage.class);
    Path database = files.directory().resolve("1-PlainStorage-PlainSnapshotFile/raft.db");
    for (String content : List.of("damage".repeat(1_000), "")) {
      Files.writeString(database, content);
      assertThatThrownBy(() -> load(PlainStorage.class)).hasMessageContainingAll("s0", "damaged");
    }
    Files.delete(database);
    assertThatThrownBy(() -> load(PlainStorage.class)).hasMessageContaining("raft.db is missing");
  }
}
