package io.raftlessons.emptypage.run;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.runtime.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Keeps the saved state of a server in a text file. Each save appends one line with the term, the
 * vote, the number of entries that stay, the new entries and a checksum:
 *
 * <pre>term=2 votedFor=0 keep=3 2:COMMAND 2:COMMAND CHECKSUM</pre>
 *
 * <p>A save is atomic, because a line that a crash has torn is ignored.
 */
final class Journal implements Closeable {
  /** The name of the file. The number is the version of the format. */
  static final String FILE = "journal-1.txt";

  private static final int CHECKSUM_LENGTH = 8;

  private final Disk.File file;
  private Saved saved = new Saved(0, RaftServer.NOBODY, List.of());

  /** The number of bytes in the file's complete lines. */
  private long size;

  /**
   * Reads the file, or creates it.
   *
   * @throws IOException if a line other than the last one is damaged
   */
  Journal(Disk disk) throws IOException {
    file = disk.open(FILE);
    try {
      disk.syncDirectory("");
      ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
      file.read(0, bytes);
      replay(new String(bytes.array(), ISO_8859_1).split("\n", -1));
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
    for (int i = 0; i < lines.length - 1; i++) {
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
        log.add(new Entry(Integer.parseInt(entry[0]), URLDecoder.decode(entry[1], UTF_8)));
      }
      size += lines[i].length() + 1;
      replayed++;
    }
    saved = new Saved(term, votedFor, log);
  }

  Saved saved() {
    return saved;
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
    StringBuilder text = new StringBuilder();
    text.append("term=" + next.currentTerm() + " votedFor=" + next.votedFor());
    text.append(" keep=" + keep + " ");
    for (Entry entry : next.log().subList(keep, next.log().size())) {
      text.append(entry.term() + ":" + URLEncoder.encode(entry.command(), UTF_8) + " ");
    }
    byte[] line = (text + checksum(text.toString()) + "\n").getBytes(ISO_8859_1);
    file.writeAt(size, ByteBuffer.wrap(line));
    file.sync();
    size += line.length;
    saved = next;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  private static int number(String field) {
    return Integer.parseInt(field.substring(field.indexOf('=') + 1));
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
