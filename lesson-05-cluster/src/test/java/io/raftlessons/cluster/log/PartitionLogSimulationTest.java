package io.raftlessons.cluster.log;

import io.raftlessons.cluster.log.sim.PartitionLogScenario;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.course.Section;
import io.raftlessons.sim.Scenario;
import io.raftlessons.sim.SimulationSuite;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;

/** Simulates the logs of partitions with random faults. */
public class PartitionLogSimulationTest extends SimulationSuite {
  @Override
  protected Scenario scenario() {
    return new PartitionLogScenario(TestedLog.PARTS);
  }

  @Points(value = 20, section = Section.SIMULATION)
  @Exercise({"5.4", "5.1", "5.2", "5.3"})
  @Rule("SQ-1")
  @Bugs("P22")
  @Test
  void gradedSeeds(TestReporter reporter) {
    grade(reporter, 20);
  }

  @Override
  protected String module() {
    return "lesson-05-cluster";
  }

  @Override
  protected List<String> mustReach() {
    return mustReachSoon();
  }

  @Override
  protected List<String> mustReachSoon() {
    return List.of(
        "record acknowledged",
        "read answered",
        "leadership handed over",
        "copies of a node lost",
        "node down for good",
        "long run without faults",
        "fault: old messages",
        "fault aimed at: SEAL_REQUEST",
        "fault aimed at: SEAL",
        "fault aimed at: BEGIN",
        "fault aimed at: PROPOSAL",
        "fault aimed at: LEADERSHIP",
        "fault aimed at: TRIM",
        "fault aimed at: DELETION",
        "chain: trimmed",
        "log: records deleted",
        "log: copy deleted",
        "log: reader referred to a snapshot",
        "log: caught up with a snapshot",
        "leader changed",
        "leader opened again",
        "segment added",
        "empty segment replaced",
        "segment on more nodes than before",
        "chain: replaced",
        "chain: another node was faster",
        "chain: no answer",
        "log: copy sealed",
        "log: copy refused to be sealed",
        "log: copy had a gap",
        "log: writer met a sealed copy",
        "log: records read from another node");
  }

  @Override
  protected long seeds() {
    return 500;
  }
}
