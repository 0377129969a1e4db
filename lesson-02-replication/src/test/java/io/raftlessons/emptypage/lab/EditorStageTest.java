package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.lab.OwnRaft;
import io.raftlessons.emptypage.check.Goal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what OwnStepsTest shows in an editor. */
@Tag("slow")
@Tag("release")
class EditorStageTest {
  @TempDir Path root;

  @BeforeEach
  void useTemporaryRoot() {
    System.setProperty("raft.exercises", root.toString());
  }

  @AfterEach
  void useClone() {
    System.clearProperty("raft.exercises");
  }

  @Test
  void classThatIsRightSoFarSeesNoRedButStillFailsTheTestOfItsStage() throws Exception {
    write(afterStep(2));
    EditorRun run = EditorRun.of(OwnRaft.stepsOfLesson(2));
    assertThat(run.colours()).startsWith("green", "green", "skipped").doesNotContain("red");
    assertThat(run.messages().get(2)).contains("next    step 3", "Expected:");
    assertThat(run.messages()).last().asString().contains("Begin with \"Chapter 2, step 3");
    assertThatThrownBy(() -> OwnRaft.assertPassesStage(1))
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll(run.messages().get(2).split("\n"));
  }

  @Test
  void finishedElectionIsGreenInLesson1() throws Exception {
    write(afterStep(4));
    assertThat(EditorRun.of(OwnRaft.stepsOfLesson(1)).colours()).hasSize(5).containsOnly("green");
  }

  @Test
  void failedStageIsRedWithItsStory() throws Exception {
    write(afterStep(4).replace("|| votedFor == from", "|| me == 2"));
    EditorRun run = EditorRun.of(OwnRaft.stepsOfLesson(2));
    assertThat(run.colours()).containsOnlyOnce("red").containsSequence("green", "red", "skipped");
    assertThat(run.messages().get(4)).contains("Broken rule");
  }

  @Test
  void errorOfTheCompilerIsRedOnce() throws Exception {
    write("class MyRaft {");
    EditorRun run = EditorRun.of(OwnRaft.stepsOfLesson(2));
    assertThat(run.colours()).containsOnlyOnce("red");
    assertThat(run.messages().get(0)).contains("MyRaft.java:1");
  }

  private static String afterStep(int number) throws IOException {
    String ours = OurSteps.filesAfter(OurSteps.of(Goal.ELECTION).get(number - 1)).get(0);
    return ours.replace(".lesson1;", ";").replace("PlainRaft", "MyRaft");
  }

  private void write(String source) throws IOException {
    Path directory = Files.createDirectories(root.resolve("io/raftlessons/emptypage"));
    Files.writeString(directory.resolve("MyRaft.java"), source);
  }
}
