package io.raftlessons.benchmark;

import static io.raftlessons.benchmark.EngineKind.DIRECT;
import static io.raftlessons.benchmark.EngineKind.JRAFT;
import static io.raftlessons.benchmark.EngineKind.LIMIT;
import static io.raftlessons.benchmark.EngineKind.MICRORAFT;
import static io.raftlessons.benchmark.EngineKind.TCP;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ResultTableTest {
  private static final Column SMALL = new Column(256, 16, 0);
  private static final Column LARGE = new Column(4096, 1, 0);

  private final ResultTable table = new ResultTable();

  @Test
  void figureIsTheMedianOfAnOddOrEvenNumberOfRounds() {
    add(TCP, SMALL, 9000, 1000, 2000);
    add(TCP, LARGE, 900, 100, 400, 200);
    assertThat(table.toMarkdown()).endsWith("| TCP | 2,000 | 300 |\n");
  }

  @Test
  void ratiosUseTheBestPeerOfEachColumnAndTheLimit() {
    add(LIMIT, LARGE, 1000);
    add(LIMIT, SMALL, 8000);
    add(JRAFT, SMALL, 4000);
    add(JRAFT, LARGE, 100);
    add(MICRORAFT, SMALL, 3000);
    add(MICRORAFT, LARGE, 500);
    add(DIRECT, SMALL, 6000);
    add(DIRECT, LARGE, 400);
    assertThat(table.toMarkdown())
        .isEqualTo(
            """
            | commands per second | 256 B x 16 | 4 KiB x 1 |
            |---|--:|--:|
            | TCP direct | 6,000 | 400 |
            | SOFAJRaft | 4,000 | 100 |
            | MicroRaft | 3,000 | 500 |
            | limit | 8,000 | 1,000 |
            | TCP direct / best peer | 1.50 | 0.80 |
            | TCP direct / limit | 0.75 | 0.40 |
            """);
  }

  @Test
  void disturbedRoundMarksItsFigureAndTheRatiosThatDependOnIt() {
    add(TCP, SMALL, 300);
    add(JRAFT, SMALL, 200);
    add(MICRORAFT, SMALL, 100, 100);
    table.add(MICRORAFT, SMALL, new Measurement(50, 0, 0.8));
    add(LIMIT, SMALL, 600);
    assertThat(table.toMarkdown())
        .contains(
            "| TCP | 300 |",
            "| MicroRaft | 100 (!) |",
            "| TCP / best peer | 1.50 (!) |",
            "| TCP / limit | 0.50 |",
            "(!) Other processes");
  }

  @Test
  void missingOrZeroReferenceGivesNoRatio() {
    add(TCP, SMALL, 300);
    add(TCP, LARGE, 30);
    add(JRAFT, SMALL, 0);
    assertThat(table.toMarkdown()).endsWith("| SOFAJRaft | 0 | - |\n| TCP / best peer | - | - |\n");
  }

  private void add(EngineKind engine, Column column, double... rounds) {
    for (double commandsPerSecond : rounds) {
      table.add(engine, column, new Measurement(commandsPerSecond, 0, 0));
    }
  }
}
