package io.raftlessons.benchmark;

import static io.raftlessons.benchmark.EngineKind.GRPC;
import static io.raftlessons.benchmark.EngineKind.JRAFT;
import static io.raftlessons.benchmark.EngineKind.LIMIT;
import static io.raftlessons.benchmark.EngineKind.MICRORAFT;
import static io.raftlessons.benchmark.EngineKind.TCP;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.benchmark.replica.Latency;
import org.junit.jupiter.api.Test;

class ResultTableTest {
  private static final Column SMALL = new Column(256, 16, 0);
  private static final Column LARGE = new Column(4096, 1024, 0);
  private static final Latency UNKNOWN = new Latency(Double.NaN, Double.NaN);

  private final ResultTable table = new ResultTable();

  @Test
  void figureIsTheMedianAndTheRangeOfAnOddOrEvenNumberOfRounds() {
    add(TCP, SMALL, 9000, 1000, 2000);
    add(TCP, LARGE, 900, 100, 400, 200);
    assertThat(table.toMarkdown()).endsWith("| TCP | 2.0 (1.0-9.0) | 0.30 (0.10-0.90) |\n");
  }

  @Test
  void figuresHaveTwoSignificantDigits() {
    add(TCP, SMALL, 271_544, 9_960, 1_249_000);
    add(TCP, LARGE, 576, 0, 994);
    assertThat(table.toMarkdown()).endsWith("| TCP | 270 (10-1,200) | 0.58 (0-0.99) |\n");
  }

  @Test
  void ratiosUseTheBestPeerOfEachColumnAndTheLimit() {
    add(LIMIT, LARGE, 1000);
    add(LIMIT, SMALL, 8000);
    add(JRAFT, SMALL, 4000);
    add(JRAFT, LARGE, 100);
    add(MICRORAFT, SMALL, 3000);
    add(MICRORAFT, LARGE, 500);
    add(TCP, SMALL, 6000);
    add(TCP, LARGE, 400);
    assertThat(table.toMarkdown())
        .isEqualTo(
            """
            | 1,000 commands per second | 256 B x 16 | 4 KiB x 1024 |
            |---|--:|--:|
            | TCP | 6.0 | 0.40 |
            | SOFAJRaft | 4.0 | 0.10 |
            | MicroRaft | 3.0 | 0.50 |
            | limit | 8.0 | 1.0 |

            | ratio of the rates | 256 B x 16 | 4 KiB x 1024 |
            |---|--:|--:|
            | TCP / best peer | 1.5 | 0.80 |
            | TCP / limit | 0.75 | 0.40 |
            """);
  }

  @Test
  void ratiosAreFormedWithinEachRound() {
    add(GRPC, SMALL, 50, 100, 150);
    add(TCP, SMALL, 150, 50, 225);
    assertThat(table.toMarkdown()).endsWith("| TCP / gRPC | 1.5 (0.50-3.0) |\n");
  }

  @Test
  void roundInWhichAPeerFailedKeepsItsRatesButGivesNoRatioToTheBestPeer() {
    add(TCP, SMALL, 400, 600);
    add(JRAFT, SMALL, 100, 100);
    table.add(MICRORAFT, 2, SMALL, new Measurement(200, UNKNOWN, 0, 0));
    assertThat(table.toMarkdown())
        .contains("| TCP | 0.50 (0.40-0.60) |", "| TCP / best peer | 3.0 |");
  }

  @Test
  void disturbedRoundMarksItsFigureAndTheRatiosThatDependOnIt() {
    add(TCP, SMALL, 300);
    add(JRAFT, SMALL, 200);
    table.add(MICRORAFT, 1, SMALL, new Measurement(100, UNKNOWN, 0, 0.8));
    add(LIMIT, SMALL, 600);
    assertThat(table.toMarkdown())
        .contains(
            "| TCP | 0.30 |",
            "| MicroRaft | 0.10 (!) |",
            "| TCP / best peer | 1.5 (!) |",
            "| TCP / limit | 0.50 |",
            "(!) Other processes");
  }

  @Test
  void missingOrZeroReferenceGivesNoRatio() {
    add(TCP, SMALL, 300);
    add(TCP, LARGE, 30);
    add(JRAFT, SMALL, 0);
    assertThat(table.toMarkdown()).contains("| SOFAJRaft | 0 | - |", "| TCP / best peer | - | - |");
  }

  @Test
  void latenciesAreShownFor1And128CommandsInFlightAfterTheWarmUp() {
    Column one = new Column(256, 1, 0);
    table.add(TCP, 1, one, new Measurement(1, new Latency(0.412, 1.26), 0, 0));
    table.add(TCP, 2, one, new Measurement(1, new Latency(0.452, 3.14), 0, 0));
    add(TCP, new Column(256, 128, 0), 0);
    add(TCP, new Column(256, 1, 10), 1);
    add(TCP, SMALL, 1);
    assertThat(table.toMarkdown())
        .endsWith(
            """
            | latency in ms | 256 B x 1, median | 256 B x 1, p99 | 256 B x 128, median | 256 B x 128, p99 |
            |---|--:|--:|--:|--:|
            | TCP | 0.43 (0.41-0.45) | 2.2 (1.3-3.1) | - | - |
            """);
  }

  @Test
  void warmUpsAreListedWithTheirDurationsAndWhetherTheyReachedTheLimit() {
    table.addWarmUp(TCP, 1, new WarmUp.Result(25.2, false));
    table.addWarmUp(TCP, 2, new WarmUp.Result(33.6, true));
    table.addWarmUp(LIMIT, 2, new WarmUp.Result(24, false));
    assertThat(table.toMarkdown())
        .endsWith("| TCP | 25 s | 34 s (time limit) |\n| limit | - | 24 s |\n");
  }

  private void add(EngineKind engine, Column column, double... rates) {
    for (int i = 0; i < rates.length; i++) {
      table.add(engine, i + 1, column, new Measurement(rates[i], UNKNOWN, 0, 0));
    }
  }
}
