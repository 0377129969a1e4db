package io.raftlessons.course.submissions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.hunt.Hunt;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SubmittedFilesTest {
  private static final String TEXT = "class MyElection {} // Zürich";

  @TempDir Path directory;

  private static byte[] zip(String name, byte[] content) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(bytes, Charset.forName("ISO-8859-1"))) {
      zip.putNextEntry(new ZipEntry(name));
      zip.write(content);
    }
    return bytes.toByteArray();
  }

  private SubmittedFiles read(String name, byte[] content) throws IOException {
    Files.createDirectories(directory.resolve(name).getParent());
    Files.write(directory.resolve(name), content);
    return SubmittedFiles.read("3", List.of(directory));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "src/MyElection.java",
        "MyElection (1).java",
        "MyElection-2.java",
        "doejane_1234_5678_MyElection-1.java",
        "Jane Doe_12_assignsubmission_file_MyElection.java"
      })
  void fileIsRecognizedWithoutTheAdditionsOfMoodleAndCanvas(String name) throws IOException {
    assertThat(read(name, TEXT.getBytes(StandardCharsets.UTF_8)).texts())
        .isEqualTo(Map.of("MyElection.java", TEXT));
  }

  @ParameterizedTest
  @ValueSource(strings = {"Network", "Storage", "SnapshotFile"})
  void ungradedClassAndItsTestCountNeitherAsExercisesNorInTheHunt(String kind) throws IOException {
    String name = "io.raftlessons.emptypage." + kind.toLowerCase(Locale.ROOT);
    byte[] broken = ("package " + name + "; class {").getBytes(StandardCharsets.UTF_8);
    String path = name.replace('.', '/') + "/My" + kind;
    read(path + ".java", broken);
    assertThat(read(path + "Test.java", broken).texts()).isEmpty();
    assertThat(Hunt.tests(directory)).isEmpty();
  }

  @Test
  void twoVersionsOfAnUngradedRaftDoNotCostTheExercises(@TempDir Path staged) throws IOException {
    String header = "package io.raftlessons.emptypage.lesson1;";
    read("a/MyRaft.java", header.getBytes(StandardCharsets.UTF_8));
    read("b/MyRaft.java", (header + " class MyRaft {}").getBytes(StandardCharsets.UTF_8));
    read("MyElection.java", TEXT.getBytes(StandardCharsets.UTF_8));
    assertThat(Submission.stage(Lesson.current(), List.of(directory), staged).missing())
        .doesNotContain("MyElection.java");
  }

  @Test
  void onlyTheRaftOfTheGradedLessonIsRead() throws IOException {
    String header = "package io.raftlessons.emptypage%s;";
    read("2/MyRaft.java", String.format(Locale.ROOT, header, "").getBytes(StandardCharsets.UTF_8));
    read(
        "4/MyRaft.java",
        String.format(Locale.ROOT, header, ".lesson4").getBytes(StandardCharsets.UTF_8));
    String wanted = String.format(Locale.ROOT, header, ".lesson3");
    assertThat(read("3/MyRaft.java", wanted.getBytes(StandardCharsets.UTF_8)).ownRaft())
        .isEqualTo(Map.of("io/raftlessons/emptypage/lesson3/MyRaft.java", wanted));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16", "UTF-16LE", "x-UTF-16LE-BOM", "ISO-8859-1"})
  void umlautsAreReadInEveryCharacterSet(String charset) throws IOException {
    assertThat(read("MyElection.java", TEXT.getBytes(Charset.forName(charset))).texts())
        .containsValue(TEXT);
  }

  @Test
  void byteOrderMarkIsRemovedFromTheText() throws IOException {
    assertThat(read("MyElection.java", ("\uFEFF" + TEXT).getBytes(StandardCharsets.UTF_8)).texts())
        .containsValue(TEXT);
  }

  @Test
  void zipInsideAZipInsideADirectoryIsOpened() throws IOException {
    byte[] source = TEXT.getBytes(StandardCharsets.UTF_8);
    byte[] inner = zip("Übung 1/MyElection.java", source);
    assertThat(read("hand in/all.ZIP", zip("lesson1.zip", inner)).texts()).containsValue(TEXT);
  }

  @Test
  void twoVersionsOfAFileAreRejectedButTwoCopiesAreNot() throws IOException {
    read("a/MyElection.java", TEXT.getBytes(StandardCharsets.UTF_8));
    read("b/MyElection.java", TEXT.getBytes(StandardCharsets.UTF_8));
    assertThatThrownBy(() -> read("c/MyElection.java", new byte[0]).texts())
        .hasMessage(
            "two versions of MyElection.java were handed in: b/MyElection.java and c/MyElection.java");
  }

  @Test
  void fixturesInAWholeRepositoryAreIgnored() throws IOException {
    read("lesson/src/exercise/java/MyElection.java", TEXT.getBytes(StandardCharsets.UTF_8));
    read("lesson-01-election/src/test/resources/old.zip", zip("MyElection.java", new byte[0]));
    assertThat(read("docs/site/src/test/resources/a/MyElection.java", new byte[0]).texts())
        .isEqualTo(Map.of("MyElection.java", TEXT));
  }

  @Test
  void otherFilesAreOnlyListed() throws IOException {
    SubmittedFiles files = read("Election.java", new byte[0]);
    assertThat(files.texts()).isEmpty();
    assertThat(files.others()).containsExactly("Election.java");
  }
}
