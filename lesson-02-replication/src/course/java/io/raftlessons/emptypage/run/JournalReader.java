package io.raftlessons.emptypage.run;

import static io.raftlessons.emptypage.run.SnapshotText.isIntact;
import static io.raftlessons.emptypage.run.SnapshotText.number;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.check.Entries;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.storage.SavedState;
import io.raftlessons.runtime.Disk;
import java.io.IOException;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the file in which a server of versions up to 0.9 has saved its state. Each save is one line
 * with the term, the vote, the number of entries that stay, the new entries and a checksum:
 *
 * <pre>term=2 votedFor=0 keep=3 2:COMMAND 2:COMMAND CHECKSUM</pre>
 *
 * <p>An entry whose command is null has no colon. A line that a crash has torn is ignored.
 *
 * <p>The first line may be a {@link SnapshotText}.
 */
final class JournalReader {
  /** The name of the file. The number is the version of the format. */
  static final String FILE = "journal-1.txt";

  private Snapshot snapshot = SavedState.NO_SNAPSHOT;
  private Saved saved = new Saved(0, RaftServer.NOBODY, List.of());

  /**
   * Reads the file.
   *
   * @throws IOException if a line other than the last one is damaged
   */
  JournalReader(Disk disk) throws IOException {
    replay(TextFiles.read(disk, FILE).split("\n", -1));
  }

  /** Replays the lines. The last element follows the last line break, so it is incomplete. */
  private void replay(String[] lines) throws IOException {
    List<Entry> log = new ArrayList<>();
    int term = 0;
    int votedFor = RaftServer.NOBODY;
    int replayed = 0;
    if (lines[0].startsWith(SnapshotText.SNAPSHOT)) {
      // The first two lines were written atomically, so a crash cannot have torn them.
      if (lines.length < 3 || !isIntact(lines[0]) || !isIntact(lines[1])) {
        throw new IOException("line 1 or 2 of " + FILE + " is damaged");
      }
      snapshot = SnapshotText.parse(lines[0]);
      replayed = 1;
    }
    for (int i = replayed; i < lines.length - 1; i++) {
      if (!isIntact(lines[i])) {
        continue;
      }
      if (i != replayed) {
        throw new IOException("line " + (replayed + 1) + " of " + FILE + " is damaged");
      }
      String[] words = lines[i].split(" ", -1);
      term = number(words[0]);
      votedFor = number(words[1]);
      log.subList(number(words[2]), log.size()).clear();
      for (String word : List.of(words).subList(3, words.length - 1)) {
        String[] entry = word.split(":", 2);
        int entryTerm = Integer.parseInt(entry[0]);
        log.add(
            entry.length == 1
                ? Entries.withoutCommand(entryTerm)
                : new Entry(entryTerm, URLDecoder.decode(entry[1], UTF_8)));
      }
      replayed++;
    }
    saved = new Saved(term, votedFor, log);
  }

  Saved saved() {
    return saved;
  }

  Snapshot snapshot() {
    return snapshot;
  }
}
