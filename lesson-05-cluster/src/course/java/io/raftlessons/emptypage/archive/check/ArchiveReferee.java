package io.raftlessons.emptypage.archive.check;

import io.raftlessons.emptypage.archive.Archive.Snapshot;
import io.raftlessons.emptypage.archive.check.ArchiveEvent.Kind;
import io.raftlessons.emptypage.archive.check.ArchiveRestores.Result;
import io.raftlessons.emptypage.archive.check.ArchiveServer.Outcome;
import io.raftlessons.emptypage.check.Rule;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Applies the rules of the archive to one run. It knows nothing about the student's layout. */
final class ArchiveReferee {
  private static final List<Kind> ROT =
      List.of(Kind.LAST_CHANGED, Kind.FIRST_CHANGED, Kind.TRUNCATED, Kind.SWAPPED);

  /**
   * A restore after the loss of all disks.
   *
   * @param rotted the name of the object that has rotted, or ""
   */
  record Disaster(SortedMap<String, String> objects, String rotted) {}

  /** The indexes of all snapshots whose publication has begun. */
  final Set<Integer> published = new TreeSet<>();

  private final ArchiveRestores restores;

  /** The highest index in {@link #published}; 0 at first. */
  private int newest;

  /** The highest confirmed index; 0 at first. */
  private int confirmed;

  /** How often {@link #confirmed} has risen to {@link #newest} since the last damaged write. */
  private int cleanConfirmations;

  /** The value of {@link #newest} at the last damaged write; 0 if no write was damaged. */
  private int newestAtDamage;

  /** The damaged writes, by the index of the snapshot whose publish has sent them. */
  private final Map<Integer, List<BucketRequest>> damagedWrites = new TreeMap<>();

  /** The latest write to the bucket; null at first. */
  private @Nullable BucketRequest lastWrite;

  /** The value of {@link #confirmed} at the last loss of all disks that the archive survived. */
  private int survived;

  /** The name of the last object that has rotted for good; "" if none has. */
  private String rottedBefore = "";

  /** The restore that has broken a rule; null if none has. */
  private @Nullable Disaster disaster;

  ArchiveReferee(ArchiveRestores restores) {
    this.restores = restores;
  }

  int newest() {
    return newest;
  }

  int confirmed() {
    return confirmed;
  }

  @Nullable Disaster disaster() {
    return disaster;
  }

  void publishBegins(int index) {
    published.add(index);
    newest = Math.max(newest, index);
  }

  void writeTakesEffect(BucketRequest write) {
    lastWrite = write;
  }

  /** Records a write with its damaged content, and the index of the snapshot that is published. */
  void writeIsDamaged(int index, BucketRequest damaged) {
    damagedWrites.computeIfAbsent(index, unused -> new ArrayList<>()).add(damaged);
    cleanConfirmations = 0;
    newestAtDamage = newest;
  }

  /**
   * Records that an object stays rotten. The spare takes the place of the confirmed snapshot, and
   * the next confirmed snapshot must again have a whole one before it.
   */
  void objectRotsForGood(String name, SortedMap<String, String> objects) {
    rottedBefore = name;
    confirmed = outcomeOf(objects).restored().map(Snapshot::index).orElse(0);
    cleanConfirmations = 1;
  }

  /** Judges a publish. It is disturbed if it has met a fault, or a request of another server. */
  void publishEnds(String server, int index, Outcome outcome, boolean isDisturbed) {
    if (outcome.hasReturned()) {
      // An archive need not store a snapshot if a newer one is on its way.
      cleanConfirmations += index > confirmed && index == newest ? 1 : 0;
      confirmed = Math.max(confirmed, index);
    } else if (!isDisturbed && index == newest && index > Math.max(confirmed, newestAtDamage)) {
      throw Rule.ARCHIVE_WORKS.broken(
          "%s does not confirm snapshot %s, although it is the newest one and all requests of this call have worked.",
          server, index);
    }
  }

  /** Judges a restore that began when {@code due} was the highest confirmed index. */
  void restoreEnds(String server, int due, Outcome outcome, boolean isDisturbed) {
    if (!outcome.hasReturned()) {
      if (!isDisturbed && due > 0) {
        // A restore that throws starts no cluster from wrong data, so it only stops progress.
        throw Rule.ARCHIVE_WORKS.broken(
            "Snapshot %s is confirmed, but the restore of %s fails.%s", due, server, cause(due));
      }
      // A damaged first snapshot looks like a confirmed one that has rotted.
      if (!isDisturbed && newestAtDamage == 0) {
        throw Rule.ARCHIVE_WORKS.broken(
            "The restore of %s fails, although its requests have worked and no object is damaged. %s",
            server,
            newest == 0
                ? "The restore must return an empty result if the bucket has no snapshot."
                : "An unfinished upload does not count as damaged: let publish write last the object that marks a snapshot as complete, or let restore skip the upload.");
      }
      return;
    }
    outcome.restored().ifPresent(this::requirePublished);
    int index = outcome.restored().map(Snapshot::index).orElse(0);
    if (index < due) {
      throw Rule.CONFIRMED_IS_RESTORED.broken(
          "Snapshot %s is confirmed, but the cluster starts %s.%s",
          due, index == 0 ? "without data" : "from snapshot " + index, cause(due));
    }
  }

  /** Returns a sentence on how a publish has contributed to the loss of a snapshot, or "". */
  private String cause(int due) {
    if (disaster == null) {
      return "";
    }
    if (due == survived && lastWrite != null) {
      return " A restore still worked before the last %s of %s."
          .formatted(lastWrite.method().word, lastWrite.name());
    }
    for (BucketRequest write : damagedWrites.getOrDefault(due, List.of())) {
      if (write.content().equals(disaster.objects().get(write.name()))) {
        return " The publish has confirmed the snapshot although the object "
            + write.name()
            + " is damaged.";
      }
    }
    return " Either publish has not stored the whole snapshot, or restore does not find and read all of it.";
  }

  private void requirePublished(Snapshot restored) {
    if (!published.contains(restored.index())) {
      throw Rule.RESTORE_IS_UNDAMAGED.broken(
          "The restored snapshot has the index %s, which no server has published.",
          restored.index());
    }
    String right = restores.snapshot(restored.index()).state();
    String state = restored.state() == null ? "" : restored.state();
    if (!right.equals(state)) {
      int same = 0;
      while (same < Math.min(right.length(), state.length())
          && right.charAt(same) == state.charAt(same)) {
        same++;
      }
      throw Rule.RESTORE_IS_UNDAMAGED.broken(
          "The restored state of snapshot %s differs from the published one at character %s. It has %s characters, and %s were published.",
          restored.index(), same, state.length(), right.length());
    }
  }

  /** Judges what a new server would restore if all disks were lost now. */
  void loseAllDisks(SortedMap<String, String> objects) {
    disaster = new Disaster(objects, "");
    restoreEnds(ArchiveRestores.SERVER, confirmed, outcomeOf(objects), false);
    survived = confirmed;
    disaster = null;
  }

  /**
   * Judges a restore after the rot of each object in turn. The archive must survive only one
   * damaged object, and a damaged write counts as that object until two more snapshots follow.
   */
  void letObjectsRot(SortedMap<String, String> objects) {
    if (cleanConfirmations < 2) {
      return;
    }
    for (String name : restores.from(objects).read()) {
      for (String content : afterRot(objects.getOrDefault(name, ""))) {
        SortedMap<String, String> rotted = new TreeMap<>(objects);
        rotted.put(name, content);
        disaster = new Disaster(rotted, name);
        Outcome outcome = outcomeOf(rotted);
        if (outcome.restored().isEmpty()) {
          throw Rule.ROT_IS_SURVIVED.broken(
              "Only the object %s has rotted%s, but the restore %s. %s",
              name,
              rottedBefore.isEmpty() ? "" : " since the last publish",
              outcome.hasReturned() ? "finds no snapshot" : "fails",
              rottedBefore.isEmpty()
                  ? "Either publish has kept no whole spare, or restore does not fall back to the spare."
                  : "That publish has kept no whole spare: "
                      + rottedBefore
                      + " had rotted before it.");
        }
        requirePublished(outcome.restored().get());
      }
    }
    disaster = null;
  }

  /** Returns a content after each kind of rot. The last kind leaves no manifest readable. */
  private static List<String> afterRot(String content) {
    List<String> damaged = new ArrayList<>();
    ROT.forEach(rot -> damaged.add(rot.damage(content)));
    damaged.add("?");
    return damaged;
  }

  private Outcome outcomeOf(SortedMap<String, String> objects) {
    Result result = restores.from(objects);
    if (result.broken() != null) {
      throw result.broken();
    }
    return result.outcome();
  }
}
