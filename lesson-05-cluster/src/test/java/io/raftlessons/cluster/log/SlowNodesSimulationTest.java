package io.raftlessons.cluster.log;

import io.raftlessons.cluster.log.sim.SlowNodesScenario;
import io.raftlessons.cluster.log.sim.SlowNodesScenario.Slowness;
import io.raftlessons.course.Bugs;
import io.raftlessons.sim.SeededRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * Simulates partitions on nodes that are slow for the whole run. {@code -Dsim.seeds=N} sets the
 * number of runs of each test, and {@code -Dsim.seed=N} repeats one run.
 */
@Tag("slow")
@Tag("simulation")
@Tag(SeededRuns.TAG)
class SlowNodesSimulationTest {
  @Bugs({"P40", "P40-opening", "P41"})
  @Test
  void farNodeCountsAndLeads(TestInfo test) {
    simulate(Slowness.ONE_FAR_NODE, test);
  }

  @Test
  void nodesThatAreFarApartCountAndLead(TestInfo test) {
    simulate(Slowness.ALL_NODES_FAR, test);
  }

  @Test
  void nodeWithASlowDiskCountsAndLeads(TestInfo test) {
    simulate(Slowness.ONE_SLOW_DISK, test);
  }

  @Test
  void busyNodesCountAndLead(TestInfo test) {
    simulate(Slowness.BUSY_NODES, test);
  }

  @Bugs("P43")
  @Test
  void pauseOfAllNodesChangesNoLeader(TestInfo test) {
    simulate(Slowness.PAUSED_MACHINE, test);
  }

  @Bugs("P42")
  @Test
  void loneNodeLeadsThroughItsPauses(TestInfo test) {
    simulate(Slowness.PAUSED_LONE_NODE, test);
  }

  private static void simulate(Slowness slowness, TestInfo test) {
    SeededRuns.simulate(test, new SlowNodesScenario(TestedLog.PARTS, slowness), 6);
  }
}
