package io.raftlessons.emptypage.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Verdict;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DeepSearchTest {
  @Test
  void stagesTakeTurnsWithSeedsBeyondThoseOfTheScoreUntilTheTimeIsUp() throws Exception {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    ProgressLine progress = new ProgressLine(new PrintStream(output, true, UTF_8), false);
    List<String> checks = new ArrayList<>();

    Optional<Verdict> failed =
        new DeepSearch(List.of(Goal.ELECTION, Goal.CRASHES), progress)
            .run(
                (goal, firstSeed) -> {
                  checks.add(goal + " " + firstSeed / goal.walks());
                  return new Verdict(goal, Optional.empty());
                },
                () -> checks.size() < 3);

    assertThat(failed).isEmpty();
    assertThat(checks).containsExactly("ELECTION 1", "CRASHES 1", "ELECTION 2");
    assertThat(output.toString(UTF_8)).contains("runs without a failure");
  }
}
