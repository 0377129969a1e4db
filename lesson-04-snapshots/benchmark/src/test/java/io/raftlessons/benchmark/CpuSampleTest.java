package io.raftlessons.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CpuSampleTest {
  @Test
  void timeThatTheHostStoleCountsAsBusyButWaitingForTheDiskDoesNot() {
    assertThat(CpuSample.busySeconds("cpu  100 200 400 800 1600 3200 6400 12800 0 0"))
        .isEqualTo(1 + 2 + 4 + 32 + 64 + 128);
  }
}
