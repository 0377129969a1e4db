package io.raftlessons.emptypage.archive.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.TrialVariantsContract;
import io.raftlessons.emptypage.archive.Archive;
import io.raftlessons.emptypage.archive.Bucket;
import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.check.Verdict;
import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.emptypage.lab.Variant;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the checker of stage 8 with the variants of {@code archive.txt}. */
@Tag("slow")
@Tag("variants")
class ArchiveVariantsTest extends TrialVariantsContract {
  ArchiveVariantsTest() throws IOException {
    super(RaftLesson.ARCHIVE, EnumSet.range(Rule.RESTORE_IS_UNDAMAGED, Rule.BUCKET_STAYS_SMALL));
  }

  @Test
  void deepSearchCombinesTwoDamagedManifestsWithAThirdFault() {
    Story story =
        Checker.check(load("countsManifests"), Goal.ARCHIVE, Goal.ARCHIVE.walks())
            .story()
            .orElseThrow();

    assertThat(story.rule()).isIn(Rule.CONFIRMED_IS_RESTORED, Rule.ARCHIVE_WORKS);
    assertThat(story.moves()).filteredOn(move -> move.contains("reports success, but")).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({
    "alwaysThrows, 0, 0",
    "deletesBeforePublishing, 0, 5",
    "keepsOneSnapshot, 12, 25",
    "restoreIgnoresRace, 18, 25",
    "leavesFailedUploads, 26, 37"
  })
  void pointsFollowTheSizeOfTheMistake(String name, int least, int most) {
    assertThat(grade(load(name)).points()).isBetween(least, most);
  }

  @Test
  void emptyArchiveGetsNoPoints() {
    Archive empty =
        new Archive() {
          @Override
          public void publish(Snapshot snapshot) {}

          @Override
          public Optional<Snapshot> restore() {
            return Optional.empty();
          }
        };

    Verdict verdict = grade(Implementation.ofArchive(bucket -> empty));

    assertThat(verdict.points()).isZero();
    assertThat(verdict.story().orElseThrow().seen())
        .startsWith("Snapshot 5 is confirmed, but the cluster starts without data.");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "retriesWithoutLimit | the bucket is down until this call ends (1500 times)",
        "retriesWithoutLimit | Limit the retries",
        "asksForTheSamePage | Pass the last name of a page to the next list",
        "retriesWithoutLimit | Each must return or throw an IOException",
        "parsesDamagedManifest | They may throw only an IOException",
        "readsOnlyFirstPage | (not yet at the empty page)",
        "leavesFailedUploads | does not read them, such as 0000000101/0",
        "nameHasABlank | /the manifest\" to put. A name has 1 to 100",
        "partIsTooLong | but maxLength() is 200",
        "throwsWithoutReadBack | Snapshot 5 is confirmed, but the restore of a new server fails",
        "throwsWithoutReadBack | The publish has confirmed the snapshot although the object 0000000005/0",
        "unfinishedUploadCountsAsDamaged | An unfinished upload does not count as damaged",
        "deletesBeforePublishing | A restore still worked before the last delete of 0000000005/0",
        "keepsOneSnapshot | Either publish has kept no whole spare",
        "countsManifests | no whole spare: 0000000030/0 had rotted before it",
        "trustsSnapshotBeforeFailedUpload | ! The object 0000000030/0 rots.",
        "deletesByPrefix | A restore still worked before the last delete of 111/0",
        "noReadBack | 0000000005/0 = 200 characters (damaged)",
        "deletesUploadsInProgress | snapshot 3: the call is confirmed, and has deleted 0000000005/0"
      })
  void storyShowsTheMistake(String name, String words) {
    Story story = Checker.check(load(name), Goal.ARCHIVE).story().orElseThrow();

    assertThat(String.join("\n", story.lines())).contains(words);
  }

  @Test
  void deepSearchFindsNamesWithTooFewLeadingZeros() throws IOException {
    String block =
        "nineDigits\n- digits.length() - 10\n+ index < 1_000_000_000 ? digits.length() - 9 : 9\n";
    Variant variant = Variant.parse(RaftLesson.ARCHIVE, block, Map.of());
    Implementation wrong = variant.load(Variant.compile(List.of(variant)));

    Story story = Checker.check(wrong, Goal.ARCHIVE, Goal.ARCHIVE.walks()).story().orElseThrow();

    assertThat(story.seen()).startsWith("Snapshot 100000000");
    assertThat(story.moves()).as("the shrunk story").noneMatch(move -> move.contains("  ! "));
  }

  /** One of these runs has two new leaders in a restore, after the upload of index 10 failed. */
  @Test
  void readerWithoutLeadingZerosPassesTheRunsAfterTheScore() {
    assertPasses(load("listsAgainAndSortsAsNumbers"), Goal.ARCHIVE, 2);
  }

  /** The page interprets the student's class, so each request takes much longer there. */
  @Test
  void gradingOfOurArchiveSendsFewEnoughRequestsForThePage() {
    Implementation ours = load("plain");
    AtomicInteger requests = new AtomicInteger();
    Implementation counting =
        Implementation.ofArchive(
                bucket -> ours.archive().orElseThrow().apply(counting(bucket, requests)))
            .guardedBy(ours.guard());

    assertThat(grade(counting).story()).isEmpty();
    assertThat(requests).hasValueBetween(Goal.ARCHIVE.walks(), 400_000);
  }

  private static Bucket counting(Bucket bucket, AtomicInteger requests) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          requests.addAndGet(method.getName().equals("maxLength") ? 0 : 1);
          try {
            return method.invoke(bucket, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    Class<?>[] types = {Bucket.class};
    return (Bucket) Proxy.newProxyInstance(Bucket.class.getClassLoader(), types, handler);
  }
}
