package io.raftlessons.cluster.log.driver;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecordIndexTest {
  private final RecordIndex index = new RecordIndex();

  @Test
  void findsEachRecordOfManyEntriesUntilItsEntryIsTrimmed() {
    for (long i = 0; i < 300; i++) {
      index.add(7 * i, 3 * i, 3 * i + 3);
    }
    index.trim(601);
    assertThat(index.firstEntry()).isEqualTo(1400);
    assertThat(index.entryOf(599)).isEmpty();
    for (long lsn = 600; lsn < 900; lsn++) {
      assertThat(index.entryOf(lsn)).hasValue(lsn / 3 * 7);
    }
    assertThat(index.entryOf(900)).isEmpty();
    index.trim(900);
    assertThat(index.firstEntry()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void keepsGapsAndDistantEntries() {
    index.add(1, 1, 2);
    index.add(2, 5, 6);
    index.add(1L << 40, 6, 7);
    assertThat(index.entryOf(2)).isEmpty();
    assertThat(index.entryOf(5)).hasValue(2);
    assertThat(index.entryOf(6)).hasValue(1L << 40);
  }
}
