package io.raftlessons.snapshots.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Bugs;
import io.raftlessons.course.Rule;
import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.Scenario;
import io.raftlessons.sim.SeededRuns;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Simulates state machines with the mistakes and the delays of ordinary programs. */
@Tag("slow")
@Tag("simulation")
@Tag(SeededRuns.TAG)
class MisbehavingMachinesTest {
  @Rule("UN-75")
  @Bugs({"S09-checked", "S09-scanner"})
  @Test
  void everyReplicaHasEachAcknowledgedCommandOnce(TestInfo test) {
    SeededRuns.simulate(test, new Mishaps("misbehaving-machines"), 30)
        .ifPresent(MisbehavingMachinesTest::assertMishapsWereReached);
  }

  private static void assertMishapsWereReached(ReachCounters reach) {
    assertThat(
            List.of(
                "database threw TimeoutException",
                "database threw IllegalStateException",
                "database threw StackOverflowError",
                "machine in memory threw TimeoutException",
                "machine in memory threw IllegalStateException",
                "machine in memory threw StackOverflowError",
                "machine stalled",
                "read failed",
                "read failed at a database"))
        .allMatch(situation -> reach.of(situation) > 0);
  }

  private record Mishaps(String name) implements Scenario {
    @Override
    public Run prepare(long seed) {
      return new MisbehavingMachinesRun(seed);
    }
  }
}
