package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Lesson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Reads the messages in the sources of lessons 1 to 4. */
class AdviceTest {
  private static final Pattern HARMFUL =
      Pattern.compile(
          "\"[^\"\n]*\\b((delete|empty|erase|remove|restore|wipe) (it|its|the|them|both)"
              + "|from a (backup|copy))\\b[^\"\n]*\"",
          Pattern.CASE_INSENSITIVE);

  /** See {@link io.raftlessons.runtime.RepairAdvice}. */
  @Test
  void noMessageAdvisesToDeleteOrRestoreFiles() throws IOException {
    List<String> harmful = new ArrayList<>();
    for (Lesson lesson : Lesson.all().subList(0, 4)) {
      List<Path> files = new ArrayList<>(lesson.productFiles());
      files.addAll(lesson.simulationFiles());
      for (Path file : files) {
        String joined = Files.readString(file).replaceAll("\"\\s*\\+ \"", "");
        HARMFUL.matcher(joined).results().map(MatchResult::group).forEach(harmful::add);
      }
    }
    assertThat(harmful).isEmpty();
  }
}
