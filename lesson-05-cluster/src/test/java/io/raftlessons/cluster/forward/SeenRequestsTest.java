package io.raftlessons.cluster.forward;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SeenRequestsTest {
  private final SeenRequests seen = new SeenRequests();

  @Test
  void overtakenRequestIsNewOnlyOnce() {
    seen.add(7);
    seen.add(9);
    assertThat(seen.add(8)).isTrue();
    assertThat(seen.add(8)).isFalse();
  }

  @Test
  void oldRequestsAndOldGapsCountAsSeen() {
    assertThat(LongStream.range(1, 10_000).allMatch(half -> seen.add(2 * half))).isTrue();
    assertThat(seen.add(2)).isFalse();
    assertThat(seen.add(3)).isFalse();
  }

  @Test
  void restartedSenderMayBeginWithALowerId() {
    seen.add(1L << 60);
    assertThat(seen.add(1L << 50)).isTrue();
    assertThat(seen.add(1L << 60)).isFalse();
  }
}
