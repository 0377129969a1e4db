package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.TickDrivenRaft;
import io.raftlessons.emptypage.check.Implementation;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SnapshotsStepsTest extends StepsContract {
  SnapshotsStepsTest() throws IOException {
    super(RaftLesson.SNAPSHOTS);
  }

  @Test
  void designThatActsOnlyAtATickLacksNoStep() {
    assertThat(nextStep(Implementation.of(TickDrivenRaft::new))).isEmpty();
  }
}
