package io.raftlessons.emptypage.lab;

import java.io.IOException;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class ArchiveStepsTest extends StepsContract {
  ArchiveStepsTest() throws IOException {
    super(RaftLesson.ARCHIVE);
  }
}
