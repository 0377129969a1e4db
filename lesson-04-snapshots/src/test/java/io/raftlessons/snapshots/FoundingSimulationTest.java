package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.sim.Scenario;
import io.raftlessons.sim.SeededRuns;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Simulates founders whose list is edited, or whose disks are lost. */
class FoundingSimulationTest {
  private static final List<String> SITUATIONS =
      List.of("edited list", "lost majority", "forgotten server stops in its transfer");

  private static final class Founding implements Scenario {
    @Override
    public String name() {
      return "founding";
    }

    @Override
    public Run prepare(long seed) {
      return new FoundingRun(seed);
    }
  }

  @Test
  @Tag(SeededRuns.TAG)
  void noSecondGroupIsFoundedWhileListedVoterHasData(TestInfo test) {
    SeededRuns.simulate(test, new Founding(), 30)
        .ifPresent(reach -> assertThat(SITUATIONS).allMatch(name -> reach.of(name) >= 3));
  }
}
