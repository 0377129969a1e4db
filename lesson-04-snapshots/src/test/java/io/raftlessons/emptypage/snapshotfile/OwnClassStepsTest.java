package io.raftlessons.emptypage.snapshotfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.TextFile;
import io.raftlessons.course.exercise.Hints;
import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.lab.OwnClassHints;
import io.raftlessons.course.lab.OwnClassReport;
import io.raftlessons.course.steps.ChapterStep;
import io.raftlessons.emptypage.lab.EditorRun;
import io.raftlessons.emptypage.lab.Variant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests what a student sees between the steps of chapters 3, 7 and 10. */
@Tag("slow")
class OwnClassStepsTest {
  private static final OwnClass OWN = OwnClass.SNAPSHOT_FILE;

  @TempDir Path root;

  @BeforeEach
  void useTemporaryRoot() throws IOException {
    System.setProperty("raft.exercises", root.toString());
    Files.createDirectories(OWN.file().getParent());
  }

  @AfterEach
  void useClone() {
    System.clearProperty("raft.exercises");
  }

  @Test
  void rightStepIsNoFailureInTheTerminalOrInTheEditor() throws IOException {
    writeSteps(1);
    List<String> report = new ArrayList<>();
    assertThat(new OwnClassReport(OWN).check(report::add)).isFalse();
    assertThat(String.join("\n", report))
        .containsSubsequence("passed  step 1", "next    step 2", "Expected:", "later   step 3")
        .doesNotContain("FAILED");
    EditorRun run = EditorRun.of(new OwnClassReport(OWN).editorTests().stream());
    assertThat(run.colours()).containsExactly("green", "skipped", "skipped");
    assertThat(report).containsAll(run.messages().get(1).lines().toList());
  }

  @Test
  void hintsFollowTheOpenStepAlsoIfTheFileDoesNotCompile() throws IOException {
    assertThat(hint()).startsWith("Chapter 10, step 1");
    writeSteps(1);
    assertThat(hint()).startsWith("Chapter 10, step 2").contains("Hint 1 of 3");
    assertThat(hint()).contains("Hint 2 of 3");
    Files.writeString(OWN.file(), "class {");
    assertThat(hint()).contains("+    crc.update(snapshot);").doesNotContain("rename", "Plain");
    writeSteps(3);
    assertThat(hint()).startsWith("All steps passed");
  }

  @Test
  void hintMayNameAStepThatExists() throws IOException {
    assertThat(hint("3")).startsWith("Chapter 10, step 3");
    assertThatThrownBy(() -> hint("4")).hasMessageContaining("from 1 to 3");
  }

  @ParameterizedTest
  @EnumSource
  void stepHasAHeadingAndOurLinesAsItsLastHint(OwnClass own) throws IOException {
    String chapter = TextFile.readString(Variant.ROOT.resolve(own.chapter().path()));
    for (ChapterStep step : own.steps()) {
      assertThat(chapter.lines()).contains("### Step " + step.number() + ": " + step.title());
      assertThat(own.solutionStates().hints(step)).hasSize(3).last().asString().contains("\n+  ");
    }
  }

  private static void writeSteps(int count) throws IOException {
    String ours = OWN.solutionStates().after(OWN.steps().get(count - 1)).files().get(0);
    Files.writeString(OWN.file(), ours.replace("Plain", "My"));
  }

  private String hint(String... args) throws IOException {
    return new OwnClassHints(OWN).next(List.of(args), Hints.in(root.resolve("hints")));
  }
}
