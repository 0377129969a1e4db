package io.raftlessons.emptypage.run;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.check.Entries;
import io.raftlessons.emptypage.members.Voters;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.runtime.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * Keeps the saved state of a server in a text file. Each save appends one line with the term, the
 * vote, the number of entries that stay, the new entries and a checksum:
 *
 * <pre>term=2 votedFor=0 keep=3 2:COMMAND 2:COMMAND CHECKSUM</pre>
 *
 * <p>An entry whose command is null has no colon. A save is atomic, because a line that a crash has
 * torn is ignored.
 *
 * <p>A save with a new snapshot replaces the file. The new file begins with the snapshot's line:
 *
 * <pre>snapshot=200 term=2 voters=s0,s1,s2 state=STATE CHECKSUM</pre>
 */
public final class Journal implements Closeable {
  /** The name of the file. The number is the version of the format. */
  static final String FILE = "journal-1.txt";

  private static final int CHECKSUM_LENGTH = 8;

  /** The snapshot of a new server. */
  public static final Snapshot NO_SNAPSHOT = new Snapshot(0, 0, Servers.numbers(Servers.FIRST), "");

  private static final String SNAPSHOT = "snapshot=";

  private final Disk disk;
  private Disk.File file;
  private Snapshot snapshot = NO_SNAPSHOT;
  private Saved saved = new Saved(0, RaftServer.NOBODY, List.of());

  /** The number of bytes in the file's complete lines. */
  private long size;

  /**
   * Reads the file, or creates it.
   *
   * @throws IOException if a line other than the last one is damaged
   */
  Journal(Disk disk) throws IOException {
    this.disk = disk;
    String text = TextFiles.read(disk, FILE);
    file = disk.open(FILE);
    try {
      disk.syncDirectory("");
      replay(text.split("\n", -1));
      file.truncate(size);
      // A killed process may have left its last line in the cache of the operating system.
      file.sync();
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  /** Replays the lines. The last element follows the last line break, so it is incomplete. */
  private void replay(String[] lines) throws IOException {
    List<Entry> log = new ArrayList<>();
    int term = 0;
    int votedFor = RaftServer.NOBODY;
    int replayed = 0;
    if (lines[0].startsWith(SNAPSHOT)) {
      // The first two lines were written atomically, so a crash cannot have torn them.
      if (lines.length < 3 || !isIntact(lines[0]) || !isIntact(lines[1])) {
        throw new IOException("line 1 or 2 of " + FILE + " is damaged");
      }
      snapshot = parseSnapshot(lines[0]);
      size = lines[0].length() + 1;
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
      size += lines[i].length() + 1;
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

  /** Returns the newest saved configuration, committed or not. */
  public Set<Integer> voters() {
    Set<Integer> voters = snapshot.voters();
    for (Entry entry : saved.log()) {
      Set<Integer> next = Voters.in(Entries.command(entry));
      voters = next.isEmpty() ? voters : next;
    }
    return voters;
  }

  /** Saves both atomically. The log begins after the snapshot. */
  void save(Saved next, Snapshot nextSnapshot) throws IOException {
    if (nextSnapshot.equals(snapshot)) {
      save(next);
      return;
    }
    String text = format(nextSnapshot) + "\n" + format(next, 0) + "\n";
    file.close(); // Windows cannot replace an open file
    TextFiles.replace(disk, FILE, text);
    file = disk.open(FILE);
    size = text.length();
    saved = next;
    snapshot = nextSnapshot;
  }

  /** Appends the difference to the last saved state, and syncs the file. */
  void save(Saved next) throws IOException {
    if (next.equals(saved)) {
      return;
    }
    int common = Math.min(saved.log().size(), next.log().size());
    int keep = 0;
    while (keep < common && saved.log().get(keep).equals(next.log().get(keep))) {
      keep++;
    }
    byte[] line = (format(next, keep) + "\n").getBytes(ISO_8859_1);
    file.writeAt(size, ByteBuffer.wrap(line));
    file.sync();
    size += line.length;
    saved = next;
  }

  private static String format(Saved state, int keep) {
    StringBuilder text = new StringBuilder();
    text.append("term=" + state.currentTerm() + " votedFor=" + state.votedFor());
    text.append(" keep=" + keep + " ");
    for (Entry entry : state.log().subList(keep, state.log().size())) {
      String command =
          entry.command() == null ? "" : ":" + URLEncoder.encode(entry.command(), UTF_8);
      text.append(entry.term() + command + " ");
    }
    return text + checksum(text.toString());
  }

  /** Returns the line of a snapshot, which is also its format in S3. */
  public static String format(Snapshot snapshot) {
    String text =
        "%s%s term=%s voters=%s state=%s "
            .formatted(
                SNAPSHOT,
                snapshot.index(),
                snapshot.term(),
                String.join(",", Servers.names(snapshot.voters())),
                URLEncoder.encode(snapshot.state(), UTF_8));
    return text + checksum(text);
  }

  public static Snapshot parseSnapshot(String line) throws IOException {
    if (!line.startsWith(SNAPSHOT) || !isIntact(line)) {
      throw new IOException("the snapshot is damaged");
    }
    String[] words = line.split(" ", -1);
    return new Snapshot(
        number(words[0]),
        number(words[1]),
        Servers.numbers(List.of(value(words[2]).split(","))),
        URLDecoder.decode(value(words[3]), UTF_8));
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  private static int number(String field) {
    return Integer.parseInt(value(field));
  }

  private static String value(String field) {
    return field.substring(field.indexOf('=') + 1);
  }

  private static boolean isIntact(String line) {
    int end = line.length() - CHECKSUM_LENGTH;
    return end > 0 && line.endsWith(checksum(line.substring(0, end)));
  }

  private static String checksum(String text) {
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(ISO_8859_1));
    return "%08x".formatted(crc.getValue());
  }
}
