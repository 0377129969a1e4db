package io.raftlessons.course.lab.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Parses the arguments of the script in lesson 1. */
class LabCommandTest {
  /** The user's working directory. */
  @TempDir Path directory;

  private static LabCommand typed(String arguments) {
    return LabCommand.typed(Path.of("").toAbsolutePath(), List.of(arguments.split(" ")));
  }

  private LabCommand parse(String arguments) throws IOException {
    return typed(arguments).resolve(directory.toFile());
  }

  @ParameterizedTest
  @CsvSource({
    "1.3, 1",
    "2.3, 2",
    "watch 3.1, 3",
    "debug 3.1, 3",
    "hint 2.3, 2",
    "start --all, 1",
    "bug R08, 2",
    "bug R08 --diff --all, 2",
    "bug E99, 1",
    "trace deposed-leader, 2",
    "reference CommitTest#some, 2",
    "reference ElectionScriptsTest, 1",
    "reference MembershipScriptsTest, 3",
    "1.3 duplicateVotesCountOnce, 1",
    "hunt, 1",
    "network, 2",
    "hint network, 2",
    "hint snapshot-file, 4",
    "zoo, 1",
    "zoo --quick R08, 2",
    "matrix R08, 2",
    "raft 1, 2",
    "gradescope --track own_raft, 2",
    "raft 4, 3",
    "raft story, 2",
    "raft story 4, 3",
    "watch raft story 8, 5",
    "watch snapshot-file, 4",
    "hint, 2",
    "hint raft, 2",
    "raft 99, 2",
    "hint raft 5, 4",
    "watch raft 6, 5",
    "raft 7, 5",
    "hint raft 8, 5",
    "hint raft 2.1, 2",
    "hint raft 9.4, 4",
    "raft 2.1, 2",
    "raft 3.2, 2",
    "watch raft 9.4, 4",
    "debug raft 13.2, 5",
    "raft skip, 2",
    "raft skip 3.2, 2",
    "raft skip 8.1, 3",
    "raft skip 9.9, 2",
    "raft skip 13.5, 5",
    "watch raft, 2",
    "play raft, 2",
    "play, 1",
    "play 42 --mine, 1",
    "play --port 8000 figure8, 2",
    "play --bug R08, 2",
    "play --bug E10 figure8, 2",
  })
  void commandRunsInTheLessonOfItsArgument(String arguments, String lesson) throws IOException {
    assertThat(LabCommand.number(parse(arguments).lesson())).isEqualTo(lesson);
  }

  @ParameterizedTest
  @CsvSource({"'', 4", "1, 4", "4, 4", "5, 4", "6, 5", "start, 4"})
  void lessonGradesTheEarlierStagesWithItsOwnRaft(String stage, String lesson) throws IOException {
    Path here = Path.of("").toAbsolutePath().resolveSibling("lesson-04-snapshots");
    assertThat(
            LabCommand.number(
                LabCommand.typed(here, List.of("raft", stage)).resolve(here.toFile()).lesson()))
        .isEqualTo(lesson);
  }

  @ParameterizedTest
  @CsvSource({
    "start, name an exercise: ./lab start 1.3",
    "bug, name a bug",
    "bug --all, name a bug",
    "bug E10 --full, bug has no option",
    "grade, name the folder with the submissions",
    "grade nowhere, there is no folder",
    "grade . --roster nothing.csv, there is no file",
    "grade . -Droster=nothing.csv, there is no file",
    "grade . --roster, --roster needs a file",
    "grade . --seeds 0, --seeds needs a number of at least 1",
    "grade . --heap 512, --heap needs a size such as 512m",
    "gradescope out.zip, unexpected 'out.zip'. ./lab gradescope --help",
    "matrix --quick, unexpected '--quick'",
    "zoo E01 E02, unexpected 'E02'",
    "trace, name a scenario",
    "watch raft skip 4.2, watch would replace your files",
    "reference, name a test",
    "1.99, there is no exercise '1.99'. The exercises are 1.1 1.2",
  })
  void wrongCommandIsExplained(String arguments, String message) {
    assertThatThrownBy(() -> parse(arguments))
        .isInstanceOf(LaunchException.class)
        .hasMessageStartingWith(message);
  }

  @ParameterizedTest
  @CsvSource({
    "lesson-01-election, raft why, raft why --step 1",
    "lesson-01-election, raft why 48, raft why 48 --step 1",
    "lesson-01-election, raft why --step 3, raft why --step 3",
    "lesson-01-election, raft 1, raft 1",
    "lesson-02-replication, raft why, raft why",
  })
  void whyExplainsTheSolutionOfTheLessonInWhichItIsTyped(String lesson, String typed, String run)
      throws IOException {
    Path here = Path.of("").toAbsolutePath().resolveSibling(lesson);
    assertThat(LabCommand.typed(here, List.of(typed.split(" "))).resolve(here.toFile()).words())
        .containsExactly(run.split(" "));
  }

  @ParameterizedTest
  @CsvSource({
    "2, 02-election.md, ./lab raft 1",
    "watch 4, 04-log.md, ./lab raft 2",
    "11, 11-library.md, no graded stage",
    "hint 3, 03-network.md, ./lab network",
    "raft 10, 10-snapshot-file.md, ./lab snapshot-file",
    "6, 06-crashes.md, ./lab raft 3",
    "raft 14, 14-archive.md, ./lab raft 8",
  })
  void numberOfAChapterLeadsToItsFileAndItsCommand(String arguments, String file, String command) {
    assertThatThrownBy(() -> parse(arguments))
        .hasMessageContaining(file)
        .hasMessageEndingWith(command);
  }

  @ParameterizedTest
  @CsvSource({
    "raft watch, watch raft",
    "raft 2 --watch, watch raft 2",
    "raft hint 4.2, hint raft 4.2",
    "raft play, play raft",
    "storage hint, hint storage",
    "1.3 solution --now, solution 1.3 --now",
    "raft debug replay, debug raft replay",
    "debug replay, debug raft replay",
    "run --fresh, raft run --fresh",
    "run raft, raft run",
    "skip 4.2, raft skip 4.2",
    "raft 2 story, raft story 2",
    "start raft, raft start",
    "raft start --reference, raft start --reference",
    "raft 2 --deep 60, raft 2 --deep 60",
    "test raft, raft",
    "test 1.3, 1.3",
    "watch MySnapshotFile.java, watch snapshot-file",
    "help run, raft run --help",
    "hint 9.4, hint raft 9.4",
    "hint 4.2, hint 4.2",
  })
  void everyWayToTypeACommandRunsItsStandardForm(String typed, String run) throws IOException {
    assertThat(String.join(" ", parse(typed).words())).isEqualTo(run);
  }

  @ParameterizedTest
  @CsvSource({
    "wacth raft, Did you mean ./lab watch?",
    "raft hnit, Did you mean ./lab hint?",
    "snapshot, Did you mean ./lab snapshot-file?",
    "raft hunt, command 'raft hunt'. Did you mean ./lab hunt?",
    "banana, banana'. ./lab help lists",
    "verify, ./lab test runs",
    "run 1.3, ./lab 1.1 grades an exercise",
    "run network, ./lab network checks",
    "grade raft, run ./lab raft",
    "stage 2, ./lab raft 2",
    "chapter 6, ./lab raft 3",
    "story 4.2, ./lab raft 2",
    "raft 4.2 --deep, ./lab raft 4.2 checks it",
    "step 5.3, ./lab raft 5.3 checks it",
    "12.3, ./lab raft 6",
    "MyIngress, ./lab raft 7",
    "reset, ./lab restore",
  })
  void commandFromMemoryIsAnsweredWithTheRightOne(String arguments, String advice) {
    assertThatThrownBy(() -> parse(arguments))
        .isInstanceOf(LaunchException.class)
        .hasMessageContaining(advice);
  }

  @ParameterizedTest
  @CsvSource({
    "hint 4.2, ./lab hint raft 4.2",
    "3.1, ./lab network",
    "skip 4.2, ./lab solution 4.2",
    "raft 2, ./lab raft 1",
    "watch, ./lab watch raft",
  })
  void commandWithTwoMeaningsNamesTheOtherOne(String arguments, String other) throws IOException {
    assertThat(typed(arguments).otherMeaning().orElseThrow()).contains(other);
  }

  @ParameterizedTest
  @CsvSource({"hint 1.3", "hint raft 4.2", "raft 4.2", "raft 1", "raft 5", "why 2", "skip 9.4"})
  void commandWithOneMeaningGetsNoNote(String arguments) throws IOException {
    assertThat(typed(arguments).otherMeaning()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"4.1, false", "start 4.1, false", "hint 4.2, false", "skip 4.2, true"})
  void exerciseGetsNoNoteInItsOwnLesson(String arguments, boolean hasNote) throws IOException {
    Path lesson = Path.of("").toAbsolutePath().resolveSibling("lesson-04-snapshots");
    LabCommand command = LabCommand.typed(lesson, List.of(arguments.split(" ")));
    assertThat(command.otherMeaning().isPresent()).isEqualTo(hasNote);
  }

  @Test
  void optionsBecomeSystemPropertiesAndPathsStartAtTheUsersDirectory() throws IOException {
    Path folder = Files.createDirectory(directory.resolve("week1"));
    Path roster = Files.createFile(directory.resolve("class.csv"));
    LabCommand command = parse("grade --roster class.csv week1 --first-seed=7 -Da=1");
    assertThat(command.words()).containsExactly("grade", folder.toString());
    assertThat(command.options()).containsExactly("-Da=1", "-Droster=" + roster, "-Dsim.from=7");
  }

  @Test
  void playFindsAScriptInTheUsersDirectory() throws IOException {
    Path script = Files.createFile(directory.resolve("elsewhere.script"));
    assertThat(parse("play elsewhere.script").words()).containsExactly("play", script.toString());
  }

  @ParameterizedTest
  @CsvSource({
    "grade --help, --roster FILE",
    "help gradescope, --track NAME",
    "zoo E01 -h, --quick",
    "matrix --help, ./lab matrix [BUG]",
    "hint --help, ./lab hint 1.3",
    "bug --help, ./lab bug E10",
    "help skip, ./lab skip 4.2",
    "hunt --help, ./lab hunt",
    "reference --help, runs a test on the reference",
  })
  void helpOfACommandExplainsOnlyThisCommand(String arguments, String text) {
    assertThat(LabHelp.requestedBy(typed(arguments)).orElseThrow())
        .contains(text, "The exit code is 0")
        .doesNotContain("./lab watch");
  }

  @Test
  void raftPrintsItsOwnHelp() {
    assertThat(LabHelp.requestedBy(typed("raft run --help"))).isEmpty();
  }

  @Test
  void systemPropertiesMayStandAnywhere() throws IOException {
    LabCommand command = parse("-Da=1 hint -Db 1.3");
    assertThat(command.options()).containsExactly("-Da=1", "-Db");
    assertThat(command.words()).containsExactly("hint", "1.3");
  }
}
