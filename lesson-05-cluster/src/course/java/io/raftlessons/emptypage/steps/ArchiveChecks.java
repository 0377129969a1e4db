package io.raftlessons.emptypage.steps;

import static io.raftlessons.emptypage.archive.check.ArchiveScript.BILLION;
import static io.raftlessons.emptypage.archive.check.ArchiveScript.FOLLOWING;
import static io.raftlessons.emptypage.archive.check.ArchiveScript.IDLE;
import static io.raftlessons.emptypage.archive.check.ArchiveScript.LARGE;
import static io.raftlessons.emptypage.archive.check.ArchiveScript.RETRYING;
import static io.raftlessons.emptypage.archive.check.ArchiveScript.ROTTING;
import static io.raftlessons.emptypage.archive.check.ArchiveScript.SHORT;
import static io.raftlessons.emptypage.archive.check.ArchiveScript.SIMILAR_INDEXES;
import static io.raftlessons.emptypage.archive.check.ArchiveScript.STEADY;
import static io.raftlessons.emptypage.archive.check.ArchiveScript.UNUSUAL;

import io.raftlessons.course.Chapter;
import io.raftlessons.emptypage.archive.check.ArchiveEvent;
import io.raftlessons.emptypage.archive.check.ArchiveEvent.Kind;
import io.raftlessons.emptypage.archive.check.ArchiveExperiments;
import io.raftlessons.emptypage.archive.check.ArchiveExperiments.Upload;
import io.raftlessons.emptypage.archive.check.ArchiveScript;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Story;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The checks of chapter 14. From step 2 on, each script chooses a few runs of stage 8. A run
 * publishes the snapshots of an {@link ArchiveScript}, and a new server restores after each write.
 */
public final class ArchiveChecks implements ChapterChecks {
  @Override
  public Chapter chapter() {
    return Chapter.ARCHIVE;
  }

  @Override
  public Goal goal() {
    return Goal.ARCHIVE;
  }

  @Override
  public List<StepCheck> steps() {
    return List.of(
        step(
            1,
            "publish stores a snapshot",
            scene -> storesPartsAndManifest(scene, 1),
            scene -> storesPartsAndManifest(scene, 2)),
        step(
            2,
            "restore finds the newest snapshot",
            this::restoresTheNewest,
            this::restoresAnyState,
            this::tellsIndexesApart,
            this::skipsAnUnfinishedUpload,
            this::letsATimeoutThrough,
            this::restoresFromTheBucket),
        step(3, "the archive notices damage", this::readsEachWriteBack, this::fallsBackAfterRot),
        step(
            4,
            "publish deletes old snapshots",
            this::bucketStaysSmall,
            this::deletesFailedUploads,
            this::keepsAWholeSpare,
            this::takesNoRottenSpare,
            this::sparesOtherServers),
        step(5, "restore survives deletions", this::listsAgain));
  }

  private void storesPartsAndManifest(Scene scene, int snapshots) {
    ArchiveExperiments runs = runs(scene, SHORT);
    scene.move("The bucket is empty, and maxLength() is " + SHORT.maxLength() + ".");
    Upload upload = runs.upload(snapshots, scene::move);
    scene.expect(
        upload.failure().isEmpty(),
        "publish writes the state in parts, then a manifest, and returns.",
        "s0 throws " + upload.failure());
    if (runs.isRestored(upload)) {
      return; // Once restore is written, step 2 judges the result, and any layout will do.
    }
    List<String> sizes = new ArrayList<>();
    upload
        .objects()
        .forEach((name, content) -> sizes.add(name + " has the length " + content.length() + "."));
    scene.expect(
        hasAllCharacters(String.join("", upload.objects().values()), upload.states()),
        "The bucket has each state in unchanged parts, under names that contain the index.",
        sizes.isEmpty() ? "The bucket is empty." : String.join("\n", sizes));
    String last = upload.lastContent();
    scene.expect(
        last.isEmpty() || !upload.states().endsWith(last),
        "publish writes a manifest after the parts.",
        "The last write is a part.");
  }

  /** Ignores the order, because only the student's restore knows the order of the parts. */
  private static boolean hasAllCharacters(String stored, String states) {
    StringBuilder unmatched = new StringBuilder(stored);
    for (int i = 0; i < states.length(); i++) {
      int position = unmatched.indexOf(states.substring(i, i + 1));
      if (position < 0) {
        return false;
      }
      unmatched.deleteCharAt(position);
    }
    return true;
  }

  private void restoresTheNewest(Scene scene) {
    String expected =
        "restore finds the newest manifest on any page of the list, and can read what publish wrote.";
    expect(scene, runs(scene, SHORT).play(), expected);
    expect(scene, runs(scene, RETRYING).play(), expected);
    expect(scene, runs(scene, IDLE).play(), expected);
  }

  private void restoresAnyState(Scene scene) {
    String expected =
        "restore joins up to 11 parts in their order, with any characters, at any index.";
    expect(scene, runs(scene, LARGE).play(), expected);
    expect(scene, runs(scene, UNUSUAL).play(), expected);
  }

  private void tellsIndexesApart(Scene scene) {
    String expected =
        "Indexes have 1 to 10 digits, and no name of snapshot 11 counts as one of snapshot 1.";
    expect(scene, runs(scene, BILLION).play(), expected);
    expect(scene, runs(scene, SIMILAR_INDEXES).play(), expected);
  }

  private void skipsAnUnfinishedUpload(Scene scene) {
    String expected =
        "The manifest comes last, restore skips parts without one, and a second publish works.";
    expect(scene, runs(scene, RETRYING).disturbPublish(Kind.CRASH), expected);
  }

  private void letsATimeoutThrough(Scene scene) {
    String expected =
        "A call lets the IOException of a timeout through, and deletes nothing because of it.";
    expect(scene, runs(scene, RETRYING).disturbPublish(Kind.OUTAGE, Kind.LOST_REPLY), expected);
    expect(scene, runs(scene, SHORT).disturbRestore(Kind.TIMEOUT), expected);
  }

  private void restoresFromTheBucket(Scene scene) {
    String expected = "restore trusts only the bucket, because another server may have published.";
    expect(scene, runs(scene, FOLLOWING).play(), expected);
    expect(scene, runs(scene, FOLLOWING).disturbRestore(Kind.OUTAGE), expected);
  }

  private void readsEachWriteBack(Scene scene) {
    String expected =
        "publish reads each object back, and throws if it differs. restore skips the damage.";
    expect(
        scene, runs(scene, RETRYING).disturbPublish(Kind.LAST_CHANGED, Kind.TRUNCATED), expected);
  }

  private void fallsBackAfterRot(Scene scene) {
    String expected =
        "restore skips a snapshot with a damaged part or manifest, and returns the spare.";
    expect(scene, runs(scene, SHORT).withRot().play(), expected);
    expect(scene, runs(scene, SIMILAR_INDEXES).withRot().play(), expected);
  }

  private void bucketStaysSmall(Scene scene) {
    String expected = "publish deletes all objects that are older than the spare.";
    expect(scene, runs(scene, STEADY).play(), expected);
  }

  private void deletesFailedUploads(Scene scene) {
    String expected = "publish finds old objects in a list, including parts without a manifest.";
    expect(scene, runs(scene, STEADY).play(new ArchiveEvent(Kind.CRASH, 1)), expected);
  }

  private void keepsAWholeSpare(Scene scene) {
    String expected = "publish deletes only at its end, and keeps a spare that is whole.";
    expect(scene, runs(scene, SHORT).withRot().disturbPublish(Kind.CRASH), expected);
  }

  private void takesNoRottenSpare(Scene scene) {
    String expected = "publish reads and verifies the spare before it deletes anything older.";
    expect(scene, runs(scene, ROTTING).withRot().play(), expected);
    expect(scene, runs(scene, ROTTING).withRot().play(new ArchiveEvent(Kind.CRASH, 1)), expected);
  }

  private void sparesOtherServers(Scene scene) {
    String expected =
        "publish deletes nothing newer than its spare, and expects listed objects to vanish.";
    expect(
        scene, runs(scene, SHORT).disturbPublish(Kind.OLD_LEADER, Kind.TWO_NEW_LEADERS), expected);
  }

  private void listsAgain(Scene scene) {
    String expected = "restore lists again, and starts over or throws if the names have changed.";
    expect(
        scene, runs(scene, SHORT).disturbRestore(Kind.TWO_NEW_LEADERS, Kind.NEW_LEADER), expected);
  }

  private static ArchiveExperiments runs(Scene scene, ArchiveScript script) {
    return new ArchiveExperiments(scene.implementation(), script, scene::forgetPrints);
  }

  private static void expect(Scene scene, Optional<Story> failure, String expected) {
    // A step leaves out the contents of the objects, which often explain the failure.
    String whole = "The story of the stage shows what the objects contain: ./lab story 8";
    failure.ifPresent(story -> ShortStory.fail(scene, story, expected, whole));
  }
}
