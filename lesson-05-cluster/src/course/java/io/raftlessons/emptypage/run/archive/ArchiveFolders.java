package io.raftlessons.emptypage.run.archive;

import io.raftlessons.emptypage.archive.Archive;
import io.raftlessons.emptypage.archive.Bucket;
import io.raftlessons.emptypage.run.SnapshotBucket;
import io.raftlessons.emptypage.run.SnapshotText;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.storage.SavedState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Gives an archive a folder of its own in the bucket, and remembers what the archive has confirmed.
 * One thread at a time changes the bucket. The bucket has three kinds of objects:
 *
 * <ul>
 *   <li>{@code archive-FOLDER-NAME} belongs to an archive. A new folder begins when the class of
 *       the archive changes, because each class has its own layout. One also begins after each
 *       restore, because the indexes of lost entries then get other states.
 *   <li>{@code confirmed-FOLDER-CLASS-INDEX} is empty, and names the last confirmed snapshot.
 *   <li>{@code snapshot-INDEX} is a whole snapshot of version 0.8. It counts as confirmed until an
 *       archive has confirmed one.
 * </ul>
 */
public final class ArchiveFolders {
  private static final String ARCHIVE = "archive-";
  private static final String CONFIRMED = "confirmed-";
  private static final String WHOLE = "snapshot-";
  private static final String OURS = "PlainArchive";
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /** A confirmed snapshot. The folder is 0 and the class is "" if no archive has confirmed it. */
  private record Confirmed(int folder, String archive, int index) {}

  private final SnapshotBucket bucket;
  private final String name;
  private final Function<Bucket, Archive> constructor;
  private final Function<Bucket, Archive> ours;

  /** The last confirmed snapshot. Its index is 0 if there is none. */
  private volatile Confirmed confirmed = new Confirmed(0, "", 0);

  /** The archive that publishes, and its folder. The archive is null before its first snapshot. */
  private @Nullable Archive publisher;

  private int folder;

  /**
   * @param name the simple name of the class that the constructor creates
   * @param ours the constructor of our archive, which reads the folders that it has written
   */
  public ArchiveFolders(
      SnapshotBucket bucket,
      String name,
      Function<Bucket, Archive> constructor,
      Function<Bucket, Archive> ours)
      throws IOException {
    this.bucket = bucket;
    this.name = name;
    this.constructor = constructor;
    this.ours = ours;
    for (String object : bucket.list("", "")) {
      String[] words = object.split("-", -1);
      if (object.matches(CONFIRMED + "0\\d{9}-\\w+-0\\d{9}")) {
        confirmed = new Confirmed(Integer.parseInt(words[1]), words[2], Integer.parseInt(words[3]));
      } else if (object.matches(WHOLE + "0\\d{9}") && confirmed.folder() == 0) {
        confirmed = new Confirmed(0, "", Integer.parseInt(words[1]));
      }
    }
  }

  String location() {
    return bucket.location();
  }

  /** Returns the index of the last confirmed snapshot; 0 if there is none. */
  int confirmedIndex() {
    return confirmed.index();
  }

  /** Returns the simple name of the class that has confirmed the last snapshot; "" if none has. */
  String confirmedBy() {
    return confirmed.archive();
  }

  /** Returns the index above which a snapshot is worth publishing. */
  int publishedIndex() {
    return confirmedBy().equals(name) ? confirmedIndex() : Math.max(0, confirmedIndex() - 1);
  }

  /**
   * Publishes a snapshot. An archive may refuse one that it has confirmed, except in a new folder.
   */
  void publish(Snapshot snapshot) throws IOException {
    if (snapshot.index() <= publishedIndex()) {
      publishInNewFolder(snapshot);
    } else {
      publish(publisher != null ? publisher : open(confirmedBy().equals(name)), snapshot);
    }
  }

  /** Publishes a snapshot that replaces all earlier ones, even those with a higher index. */
  void publishInNewFolder(Snapshot snapshot) throws IOException {
    publish(open(false), snapshot);
  }

  private void publish(Archive archive, Snapshot snapshot) throws IOException {
    archive.publish(new Archive.Snapshot(snapshot.index(), SnapshotText.format(snapshot)));
    if (folder > confirmed.folder() || snapshot.index() > confirmed.index()) {
      String note = CONFIRMED + digits(folder) + "-" + name + "-" + digits(snapshot.index());
      bucket.put(note, "");
      confirmed = new Confirmed(folder, name, snapshot.index());
      deleteExcept(CONFIRMED, note);
    }
  }

  /** Creates the publisher. A new folder replaces all folders except the last confirmed one. */
  private Archive open(boolean continues) throws IOException {
    if (!continues) {
      deleteExcept(ARCHIVE, prefix(confirmed.folder()));
    }
    folder = confirmed.folder() + (continues ? 0 : 1);
    publisher = new ArchiveDriver(name, constructor, bucket, prefix(folder), PATIENCE);
    return publisher;
  }

  private void deleteExcept(String prefix, String keptPrefix) throws IOException {
    for (String object : bucket.list(prefix, "")) {
      if (!object.startsWith(keptPrefix)) {
        bucket.delete(object);
      }
    }
  }

  /**
   * Restores a snapshot with a new archive, as a server without a disk would. Returns the snapshot
   * of a new server only if the bucket has no object.
   */
  Snapshot restore() throws IOException {
    publisher = null;
    if (confirmed.index() == 0) {
      List<String> objects = bucket.list("", "");
      if (!objects.isEmpty()) {
        throw new IOException(
            "it has objects such as " + objects.get(0) + ", but no confirmed snapshot");
      }
      return SavedState.NO_SNAPSHOT;
    }
    if (confirmed.folder() == 0) {
      return SnapshotText.parse(bucket.get(WHOLE + digits(confirmed.index())).orElse(""));
    }
    String writer = confirmed.archive();
    if (!writer.equals(name) && !writer.equals(OURS)) {
      throw new IOException("only " + writer + " can read its snapshot. Put that class back");
    }
    Function<Bucket, Archive> reader = writer.equals(name) ? constructor : ours;
    Optional<Archive.Snapshot> found =
        new ArchiveDriver(writer, reader, bucket, prefix(confirmed.folder()), PATIENCE).restore();
    String loss =
        String.format(
            Locale.ROOT,
            "%s has confirmed the snapshot up to index %d, but restores %%s. %s",
            writer,
            confirmed.index(),
            ArchiveDriver.ADVICE);
    String text =
        found.orElseThrow(() -> new IOException(String.format(Locale.ROOT, loss, "none"))).state();
    try {
      return SnapshotText.parse(String.valueOf(text));
    } catch (IOException damaged) {
      throw new IOException(String.format(Locale.ROOT, loss, "one that is damaged"), damaged);
    }
  }

  private static String prefix(int folder) {
    return ARCHIVE + folder + "-";
  }

  private static String digits(int number) {
    return String.format(Locale.ROOT, "%010d", number);
  }
}
