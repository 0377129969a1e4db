package io.raftlessons.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.wire.HardState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class GroupIdBarrierTest {
  private final GroupIdBarrier barrier = new GroupIdBarrier(7);
  private final List<String> done = new ArrayList<>();

  private HardState saving(long term, long group) {
    HardState state = HardState.newBuilder().setCurrentTerm(term).setGroup(group).build();
    barrier.saving(state);
    return state;
  }

  @Test
  void newTermWithTheStoredIdDelaysNoWork() {
    saving(2, 7);
    barrier.run(() -> done.add("apply"));

    assertThat(done).containsExactly("apply");
  }

  @Test
  void workWaitsInOrderUntilTheReplacingIdIsSaved() {
    HardState outdated = saving(1, 7);
    HardState replacing = saving(2, 8);
    barrier.run(() -> done.add("apply"));
    barrier.run(() -> done.add("restore"));

    barrier.saved(outdated);
    assertThat(done).isEmpty();

    barrier.saved(replacing);
    assertThat(done).containsExactly("apply", "restore");
  }

  @Test
  void workRunsWhenNewerHardStateIsSavedInsteadOfTheAwaitedOne() {
    saving(2, 8);
    barrier.run(() -> done.add("apply"));

    barrier.saved(saving(3, 8));

    assertThat(done).containsExactly("apply");
  }
}
