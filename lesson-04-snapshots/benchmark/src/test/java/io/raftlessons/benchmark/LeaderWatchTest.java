package io.raftlessons.benchmark;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.benchmark.replica.ReplicaStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderWatchTest {
  private static final ReplicaStatus LEADER = new ReplicaStatus(true, 0, 0);
  private static final ReplicaStatus FOLLOWER = new ReplicaStatus(false, 0, 0);

  private final LeaderWatch watch = new LeaderWatch();

  @Test
  void waitBeginsAgainWhenTheLeaderChanges() {
    assertThat(isStableAt(10, LEADER, FOLLOWER)).isFalse();
    assertThat(isStableAt(12, FOLLOWER, LEADER)).isFalse();
    assertThat(isStableAt(14, FOLLOWER, LEADER)).isFalse();
    assertThat(isStableAt(15, FOLLOWER, LEADER)).isTrue();
  }

  @Test
  void clusterWithNoLeaderOrTwoIsNeverStable() {
    assertThat(isStableAt(0, FOLLOWER, FOLLOWER)).isFalse();
    assertThat(isStableAt(10, FOLLOWER, FOLLOWER)).isFalse();
    assertThat(isStableAt(20, LEADER, LEADER)).isFalse();
    assertThat(isStableAt(30, LEADER, LEADER)).isFalse();
  }

  private boolean isStableAt(int second, ReplicaStatus... statuses) {
    return watch.isStable(List.of(statuses), SECONDS.toNanos(second));
  }
}
