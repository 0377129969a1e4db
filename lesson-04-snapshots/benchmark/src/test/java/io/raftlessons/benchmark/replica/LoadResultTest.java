package io.raftlessons.benchmark.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class LoadResultTest {
  @Test
  void resultSurvivesItsLineWithOrWithoutLatencies() {
    LoadResult success = new LoadResult(9, 7, new Latency(0.25, 12.5), "");
    LoadResult failure = new LoadResult(1, 0, Latency.of(new Histogram(3)), "a command failed");
    assertThat(LoadResult.parse(success.toLine())).isEqualTo(success);
    assertThat(LoadResult.parse(failure.toLine())).isEqualTo(failure);
    assertThat(failure.latency().medianMillis()).isNaN();
  }

  @Test
  void latencyIsTheMedianAndThe99thPercentileInMilliseconds() {
    Histogram nanos = new Histogram(3);
    for (long millis = 1; millis <= 200; millis++) {
      nanos.recordValue(millis * 1_000_000);
    }
    assertThat(Latency.of(nanos).medianMillis()).isBetween(100.0, 100.1);
    assertThat(Latency.of(nanos).p99Millis()).isBetween(198.0, 198.2);
  }
}
