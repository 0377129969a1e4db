package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.TickDrivenRaft;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.lesson5.PlainStore;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class StoreStepsTest extends StepsContract {
  StoreStepsTest() throws IOException {
    super(RaftLesson.STORE);
  }

  @Test
  void raftThatActsOnlyAtTicksLacksNoStep() {
    assertThat(nextStep(Implementation.of(TickDrivenRaft::new).withStore(PlainStore::new)))
        .isEmpty();
  }
}
