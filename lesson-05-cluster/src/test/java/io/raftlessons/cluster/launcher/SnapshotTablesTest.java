package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotTablesTest {
  @ParameterizedTest
  @CsvSource({"PT-2H,future", "PT-1S,0s", "PT0.9S,0s", "PT119.9S,1m59s", "P8DT2H3M59S,8d2h3m"})
  void ageIsRoundedDown(Duration age, String text) {
    assertThat(SnapshotTables.age(age)).isEqualTo(text);
  }

  @ParameterizedTest
  @CsvSource({"PT1M,PT5M,1m", "P10D,PT5M,<5m", "P10D,P11D,<1h", "PT1M,PT-2H,1m"})
  void snapshotIsNeverShownAsOlderThanAnEarlierOne(Duration own, Duration previous, String text) {
    assertThat(SnapshotTables.age(own, List.of(previous, Duration.ofHours(1)))).isEqualTo(text);
  }
}
