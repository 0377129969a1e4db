package io.raftlessons.cluster.services.machine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WarmUpTest {
  @Test
  void callOfTheWarmUpRunsToItsEnd() {
    assertThat(WarmUp.run()).isTrue();
  }
}
