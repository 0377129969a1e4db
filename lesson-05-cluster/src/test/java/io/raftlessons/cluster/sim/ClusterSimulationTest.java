package io.raftlessons.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.sim.Scenario;
import io.raftlessons.sim.SimulationSuite;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Simulates nodes without their HTTP servers, with random faults. */
public class ClusterSimulationTest extends SimulationSuite {
  @Override
  protected Scenario scenario() {
    return new ClusterScenario();
  }

  /** Runs only the first seeds and shrinks no run, so that the bug zoo gets a quick answer. */
  @Test
  void repeatedRequestsTakeEffectOnceAlthoughAClockIsWrong() throws ReflectiveOperationException {
    assertThat(firstFailure(getClass().getName(), 30)).isEmpty();
  }

  @Override
  protected String module() {
    return "lesson-05-cluster";
  }

  @Override
  protected long seeds() {
    return 500;
  }

  @Override
  protected List<String> mustReach() {
    return mustReachSoon();
  }

  @Override
  protected List<String> mustReachSoon() {
    return List.of(
        "election won",
        "entry committed",
        "truncation of one entry",
        "call answered",
        "leadership handed over",
        "partitions handed over",
        "fault: wall clock is wrong",
        "fault: full cluster",
        "call refused: NO_ROOM_FOR_DATA",
        "call refused: NO_ROOM_FOR_KEYS",
        "call refused: REPLY_DELETED",
        "repeated call answered again",
        "call failed: NOT_DONE",
        "call failed: PERHAPS_DONE",
        "history: answered",
        "history: failed",
        "history: unknown outcome",
        "history: read answered",
        "history: compare-and-set won",
        "history: compare-and-set lost",
        "history: keys",
        "snapshot of another node");
  }
}
