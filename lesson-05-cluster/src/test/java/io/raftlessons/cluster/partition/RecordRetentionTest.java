package io.raftlessons.cluster.partition;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecordRetentionTest {
  private final RecordRetention retention = new RecordRetention(10);

  @Test
  void recordsStayDuringATransferAndForAsLongAgain() {
    assertThat(retention.keeps(0, false, 0, 0)).isFalse();
    assertThat(retention.keeps(100, true, 0, 0)).isTrue();
    assertThat(retention.keeps(200, true, 0, 0)).isTrue();
    assertThat(retention.keeps(300, false, 0, 0)).isTrue();
    assertThat(retention.keeps(301, false, 0, 0)).isFalse();
  }

  @Test
  void recordsThatAreLargerThanTheSnapshotDoNotStay() {
    long snapshot = 2 * RecordRetention.MIN_BYTES;
    retention.keeps(0, true, 7, snapshot);
    assertThat(retention.keeps(1, true, 7 + snapshot, snapshot)).isTrue();
    assertThat(retention.keeps(2, true, 8 + snapshot, snapshot)).isFalse();
  }
}
