package io.raftlessons.cluster.log;

import io.raftlessons.cluster.log.sim.SlowNodesScenario;
import io.raftlessons.cluster.log.sim.SlowNodesScenario.Slowness;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Repeat;
import io.raftlessons.sim.SimBatch;
import io.raftlessons.sim.SimulationSuite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * Simulates partitions on nodes that are slow for the whole run. {@code -Dsim.seeds=N} sets the
 * number of runs of each test, and {@code -Dsim.seed=N} repeats one run.
 */
@Tag("slow")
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
    String name = "SlowNodesSimulationTest#" + test.getTestMethod().orElseThrow().getName();
    String repeat = Repeat.command("lesson-05-cluster", name) + " -Dsim.seed=%d";
    Long seed = Long.getLong("sim.seed");
    new SimBatch(new SlowNodesScenario(TestedLog.PARTS, slowness), repeat, System.out::println)
        .run(
            seed == null ? 1 : seed,
            seed == null ? Long.getLong("sim.seeds", 6) : 1,
            0,
            SimulationSuite.clockOfReport());
  }
}
