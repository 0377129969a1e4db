package io.raftlessons.emptypage.run;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The format of a snapshot in the runner's bucket, in {@code /snapshot} and in a journal:
 *
 * <pre>snapshot=200 term=2 voters=s0,s1,s2 state=STATE CHECKSUM</pre>
 */
public final class SnapshotText {
  static final String SNAPSHOT = "snapshot=";
  private static final int CHECKSUM_LENGTH = 8;

  private SnapshotText() {}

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

  public static Snapshot parse(String line) throws IOException {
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

  static int number(String field) {
    return Integer.parseInt(value(field));
  }

  private static String value(String field) {
    return field.substring(field.indexOf('=') + 1);
  }

  static boolean isIntact(String line) {
    int end = line.length() - CHECKSUM_LENGTH;
    return end > 0 && line.endsWith(checksum(line.substring(0, end)));
  }

  private static String checksum(String text) {
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(ISO_8859_1));
    return "%08x".formatted(crc.getValue());
  }
}
