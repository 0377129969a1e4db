package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Creates snapshot settings as a JSON library does, which passes null for a missing field. */
class SnapshotConfigTest {
  @Test
  void fileWithFiveFieldsGivesSettingsThatDoNotAdapt() {
    Duration interval = Duration.ofSeconds(2);
    assertThat(new SnapshotConfig(1, interval, 3, 4, 5, null))
        .isEqualTo(new SnapshotConfig(1, interval, 3, 4, 5));
  }
}
