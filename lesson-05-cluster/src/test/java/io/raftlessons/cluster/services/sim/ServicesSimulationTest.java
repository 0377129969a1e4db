package io.raftlessons.cluster.services.sim;

import io.raftlessons.cluster.services.machine.TestedServices;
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

/** Simulates registered services with random faults. */
public class ServicesSimulationTest extends SimulationSuite {
  @Override
  protected Scenario scenario() {
    return new ServicesScenario(TestedServices.RULES);
  }

  @Points(value = 10, section = Section.SIMULATION)
  @Exercise("5.6")
  @Rule("JN-4")
  @Bugs("J04")
  @Test
  void gradedSeeds(TestReporter reporter) {
    grade(reporter, 10);
  }

  @Test
  void retryRunsAfterAnInputOfEarlierRulesHasTimedOut() {
    runPinnedSeed(17_002_518, "client got status 503");
  }

  @Test
  void callThatFullJournalsEndMayLeaveItsValueBehind() {
    runPinnedSeed(17_000_578, "full: call fails at the limit of the journals");
  }

  @Test
  void killedCallMayLeaveOnlyTheFirstOfTwoWrites() {
    runPinnedSeed(281_555_898_458L, "call killed between two writes");
  }

  @Test
  void calleeEndsAlthoughItsCallerHasSuspendedAfterARefusal() {
    runPinnedSeed(17_005_482, "full: handler waits for room");
  }

  @Test
  void callEndsWithItsNextRetryAfterAnotherPartitionHasFreedRoom() {
    runPinnedSeed(833_320_534_738L, "full: call needs a late retry");
  }

  @Test
  void firstCallsRunOnceAlthoughOutputsAreEvicted() {
    runPinnedSeed(17_000_450, "upgrade with calls");
    runPinnedSeed(17_001_350, "steps that have added");
  }

  @Override
  protected String module() {
    return "lesson-05-cluster";
  }

  @Override
  protected long seeds() {
    return 160;
  }

  @Override
  protected List<String> mustReach() {
    return List.of();
  }

  @Override
  protected List<String> mustReachInEachBuild() {
    return List.of(
        "long input: complete under earlier rules",
        "long input: complete under the latest rules",
        "long input: met by a retry under earlier rules",
        "long input: met by a retry under the latest rules",
        "long input: discarded by INPUT_PART",
        "long input: met by a retry of its workflow",
        "long input: abandoned",
        "long message: continued",
        "long message: interrupted",
        "full: call refused by a window",
        "full: call refused by the journals",
        "full: call refused by the keys",
        "full: call fails at the limit of the journals",
        "full: call fails at the limit of its object",
        "full: call fails at the limit of its journal",
        "full: output evicted",
        "full: reserve is too small",
        "full: handler waits for room for state",
        "full: client gives up",
        "full: handler waits for room",
        "full: call passes stalled calls",
        "call passes handlers whose closure fails",
        "call passes handlers whose closure never starts",
        "full: attempt waits for memory",
        "retention: status stays",
        "retention: decision stays",
        "retention: early decision stays",
        "retention: output stays");
  }

  @Override
  protected List<String> mustReachSoon() {
    return List.of(
        "long input: discarded by INVOKE",
        "long input: discarded by DUE",
        "full: approval gets in",
        "retention: status 410 for a known id",
        "retention: status 410 for any id",
        "retention: new workflow is refused",
        "retention: call of a waiting handler is refused",
        "full: handler waits for room for workflows",
        "workflow adds state",
        "raised limits: journal outgrows the earlier limit",
        "raised limits: object outgrows the earlier limit",
        "call answered",
        "call answered with a terminal error",
        "call that waits for its object",
        "client got status 503",
        "client repeats a call after a crash",
        "closure failed",
        "closure gave up",
        "handler waits beside a running closure",
        "second proposal of a result",
        "second deployment",
        "leadership handed over",
        "partitions handed over",
        "planned: restart of a node",
        "planned: restart of all nodes",
        "planned: rebalancing",
        "planned: demotion",
        "upgrade with calls",
        "fault: repeated delivery",
        "command RECEIVE: OK",
        "snapshot of another node",
        "suspension that is over at once",
        "steps that have added",
        "fault: broken stream",
        "stream that breaks without notice",
        "fault: crash of the services",
        "fault: crash and restart of the services",
        "fault: services unreachable for a server",
        "fault: slow services",
        "fault: slow invoker",
        "fault: status 503",
        "fault: late message of an older attempt",
        "fault: late message of an older leader",
        "command ATTEMPT_FAILED: OK",
        "command DUE: OK",
        "command INVOKE: OK",
        "command KILL: OK",
        "command LEAD: OK",
        "command PUT_DEPLOYMENT: OK",
        "command SIGNAL: OK",
        "command TOLD: OK",
        "command TOLD: STALE_EPOCH",
        "service says Suspension",
        "service says Error",
        "service says End",
        "service says ProposeRunCompletion",
        "service says Output",
        "service says GetEagerState",
        "service says SetState",
        "service says ClearState",
        "service says ClearAllState",
        "service says Run",
        "service says Sleep",
        "service says Call",
        "service says OneWayCall",
        "service says AttachInvocation",
        "service says GetInvocationOutput",
        "service says CompleteAwakeable");
  }
}
