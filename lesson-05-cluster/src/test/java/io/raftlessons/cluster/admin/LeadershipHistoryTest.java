package io.raftlessons.cluster.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.admin.LeadershipHistory.Leadership;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class LeadershipHistoryTest {
  private static final OptionalInt GROUP = OptionalInt.of(2);

  private final LeadershipHistory history = new LeadershipHistory();

  @Test
  void leadershipEndsWithTheLastSampleThatShowsIt() {
    history.add(1_000, Map.of(GROUP, 5L));
    history.add(2_000, Map.of(GROUP, 5L));
    history.add(3_000, Map.of());
    history.add(4_000, Map.of(GROUP, 7L));
    history.add(5_000, Map.of(GROUP, 8L));
    assertThat(history.all())
        .containsExactly(
            new Leadership(GROUP, 5, 1_000, 2_000),
            new Leadership(GROUP, 7, 4_000, 4_000),
            new Leadership(GROUP, 8, 5_000, 5_000));
  }

  @Test
  void pauseOfTheProcessIsNoPartOfALeadership() {
    history.add(1_000, Map.of(GROUP, 5L));
    history.add(21_000, Map.of(GROUP, 5L));
    assertThat(history.all()).hasSize(2).allMatch(one -> one.fromMs() == one.toMs());
  }

  @Test
  void onlyTheNewestLeadershipsAreKept() {
    for (long epoch = 1; epoch <= 400; epoch++) {
      history.add(epoch, Map.of(GROUP, epoch));
    }
    assertThat(history.all()).hasSize(301).allMatch(one -> one.epoch() >= 100);
  }
}
