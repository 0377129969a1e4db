package io.raftlessons.course.submissions;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.exercise.Starter;
import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.emptypage.lab.StartingFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Adds files to a clone in which the student has only created the starters of lesson 5. */
class InventoryTest {
  private static final String SOURCES = "lesson-05-cluster/src/exercise/java/";
  private static final String OWN = SOURCES + "io/raftlessons/emptypage/lesson5/";
  private static final String PACKAGE = "package io.raftlessons.emptypage.lesson5;\n";

  @TempDir Path clone;
  private final Lesson lesson = Lesson.current();
  private final List<Track> tracks = Track.of(lesson);

  @BeforeEach
  void createStarters() throws IOException {
    Starter.write(lesson, clone.resolve(SOURCES), exercise -> false);
    String ours =
        TextFile.readString(
            Path.of("..", RaftLesson.SNAPSHOTS.solutionDirectory(), "PlainRaft.java"));
    for (RaftLesson part : List.of(RaftLesson.STORE, RaftLesson.INGRESS, RaftLesson.ARCHIVE)) {
      for (var file : StartingFiles.of(part, Map.of("PlainRaft.java", ours)).entrySet()) {
        write(OWN + file.getKey(), file.getValue());
      }
    }
    write("lesson-01-election/src/exercise/java/MyRaft.java", "class MyRaft {}");
    write("lesson-01-election/src/exercise/java/MyVotingTest.java", "class MyVotingTest {}");
    write("lesson-05-cluster/target/raft-lessons.tar.gz", "");
    write("docs/site/src/main/resources/MyRaft.txt", "");
  }

  private void write(String path, String text) throws IOException {
    Files.createDirectories(clone.resolve(path).getParent());
    Files.writeString(clone.resolve(path), text);
  }

  private Inventory inventory() throws IOException {
    return Inventory.of(List.of(clone), lesson, tracks);
  }

  private List<String> tracksInDoubt() throws IOException {
    Inventory inventory = inventory();
    return tracks.stream()
        .filter(track -> !inventory.doubt(track).isEmpty())
        .map(Track::name)
        .toList();
  }

  @Test
  void startersAndFilesOfOtherLessonsAreNoWorkAndRaiseNoDoubt() throws IOException {
    assertThat(inventory().begun()).isEmpty();
    assertThat(tracksInDoubt()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    OWN + "MyStore.java, own_raft",
    OWN + "MyArchive.java, ingress_archive",
  })
  void changedClassIsWorkOnItsTrack(String path, String track) throws IOException {
    write(path, Files.readString(clone.resolve(path)).replaceFirst("\\{", "{ int added;"));

    assertThat(inventory().begun()).containsExactly(track);
    assertThat(tracksInDoubt()).isEmpty();
  }

  @Test
  void downloadedExerciseBesideItsStarterRaisesNoDoubt() throws IOException {
    write("MySequencer.java", "package io.raftlessons.cluster.log; class MySequencer {}");

    assertThat(inventory().begun()).containsExactly("exercises");
    assertThat(tracksInDoubt()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "myingress.java, ingress_archive",
    "backup/MyArchive.java, ingress_archive",
    "My Store.txt, own_raft",
    "MySequencer_final.java, exercises"
  })
  void misnamedFileOrSecondVersionRaisesADoubtOnlyInItsTrack(String path, String track)
      throws IOException {
    write(path, PACKAGE + "class Work {}");

    assertThat(tracksInDoubt()).containsExactly(track);
  }

  @ParameterizedTest
  @CsvSource({
    "MyRaft.java, homework, own_raft",
    "MyRaft.java, io.raftlessons.emptypage.lesson4, own_raft",
    "MyIngress.java, io.raftlessons.cluster, ingress_archive",
    "MySequencer.java, io.raftlessons.emptypage.lesson5, exercises"
  })
  void wrongPackageBesideAStarterRaisesADoubt(String name, String declared, String track)
      throws IOException {
    write(name, "package %s; class %s { int work; }".formatted(declared, name.split("[.]")[0]));

    assertThat(tracksInDoubt()).containsExactly(track);
  }

  @ParameterizedTest
  @ValueSource(strings = {"MyRaft_v2.java", "MyRaft - Copy.java", "myraft.java"})
  void similarNameBesideAChangedFileIsASecondVersion(String name) throws IOException {
    write(OWN + "MyRaft.java", PACKAGE + "class MyRaft { int first; }");
    write(name, PACKAGE + "class MyRaft { int second; }");

    assertThat(tracksInDoubt()).containsExactly("own_raft");
  }

  @Test
  void helperCopyStarterOrEarlierLessonBesideAChangedFileIsNoSecondVersion() throws IOException {
    String work = PACKAGE + "class MyRaft { MyRaftLog log; }";
    write("starter/MyRaft.java", Files.readString(clone.resolve(OWN + "MyRaft.java")));
    write(OWN + "MyRaft.java", work);
    write(OWN + "MyRaftLog.java", PACKAGE + "class MyRaftLog {}");
    write("MyRaft_copy.java", work);
    write("MyRaft.pdf", "");
    write("lesson4/MyRaft.java", "package io.raftlessons.emptypage.lesson4; class MyRaft {}");

    assertThat(tracksInDoubt()).isEmpty();
  }

  @Test
  void skippedStepRaisesADoubtOnlyInItsTrack() throws IOException {
    write(
        OWN + "MyIngress.java",
        PACKAGE + "/** It continues our solution of step 13.2. */ class MyIngress {}");

    assertThat(tracksInDoubt()).containsExactly("ingress_archive");
  }

  @ParameterizedTest
  @ValueSource(strings = {"final.7z", "final.tar.zst", "final.tbz2", "final.txz", "final.zipx"})
  void archiveThatCannotBeOpenedRaisesADoubtInEveryTrack(String name) throws IOException {
    write(name, "");

    assertThat(tracksInDoubt()).containsExactly("exercises", "own_raft", "ingress_archive");
  }

  @Test
  void jarRaisesADoubtOnlyInASubmissionWithoutJavaFiles() throws IOException {
    write("lib/homework.jar", "");

    assertThat(tracksInDoubt()).isEmpty();
    assertThat(Inventory.of(List.of(clone.resolve("lib")), lesson, tracks).doubt(Track.EXERCISES))
        .contains("homework.jar cannot be opened");
  }
}
