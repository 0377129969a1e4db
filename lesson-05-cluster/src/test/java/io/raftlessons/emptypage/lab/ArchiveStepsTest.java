package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.steps.StepResult;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ArchiveStepsTest extends StepsContract {
  ArchiveStepsTest() throws IOException {
    super(RaftLesson.ARCHIVE);
  }

  @Test
  void restoreThatMisreadsItsManifestIsSentToTheStory() throws IOException {
    Variant variant =
        Variant.parse(RaftLesson.ARCHIVE, "dash\n- parts + \" \"\n+ parts + \"-\"\n", Map.of());

    StepResult open = nextStep(variant.load(Variant.compile(List.of(variant)))).orElseThrow();

    assertThat(String.join("\n", open.details()))
        .contains("can read what publish wrote", "./lab story 8");
  }
}
