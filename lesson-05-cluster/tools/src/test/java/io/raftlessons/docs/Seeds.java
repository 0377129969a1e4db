package io.raftlessons.docs;

import io.raftlessons.election.ReferenceElection;
import io.raftlessons.membership.ReferenceMembership;
import io.raftlessons.membership.ReferenceReadLevels;
import io.raftlessons.membership.sim.MembershipScenario;
import io.raftlessons.replication.ReferenceReads;
import io.raftlessons.replication.ReferenceReplication;
import io.raftlessons.replication.sim.ReplicationScenario;
import io.raftlessons.sim.ElectionScenario;
import io.raftlessons.sim.Scenario;
import io.raftlessons.sim.SimBatch;
import io.raftlessons.snapshots.sim.SnapshotScenario;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Runs the simulation of a lesson's reference and formats the result for a page. */
final class Seeds {
  private record Lesson(String suite, Scenario scenario) {}

  private Seeds() {}

  /**
   * Returns the command that repeats this run, the number of events, and the counters of the run.
   *
   * @throws DocsException if the scenario does not exist
   * @throws AssertionError if the run fails
   */
  static List<String> run(String scenario, long seed) {
    Lesson lesson = lesson(scenario);
    List<String> lines = new ArrayList<>();
    lines.add(
        String.format(
            Locale.ROOT, "$ ./lab reference %s#manySeeds -Dsim.seed=%d", lesson.suite(), seed));
    SimBatch batch = new SimBatch(lesson.scenario(), "%d", line -> {});
    SimBatch.Result result = batch.run(seed, 1, 0, () -> 0);
    lines.add(String.format(Locale.ROOT, "%s: %,d events", scenario, result.events()));
    result.reach().toString().lines().forEach(lines::add);
    return lines;
  }

  private static Lesson lesson(String scenario) {
    return switch (scenario) {
      case "election" ->
          new Lesson("ElectionSimulationTest", new ElectionScenario(ReferenceElection::new));
      case "replication" ->
          new Lesson(
              "ReplicationSimulationTest",
              new ReplicationScenario(
                  ReferenceElection::new, ReferenceReplication::new, ReferenceReads::new));
      case "membership" ->
          new Lesson(
              "MembershipSimulationTest",
              new MembershipScenario(
                  ReferenceElection::new,
                  ReferenceReplication::new,
                  ReferenceReadLevels::new,
                  ReferenceMembership::new));
      case "snapshots" ->
          new Lesson(
              "SnapshotSimulationTest", new SnapshotScenario(SnapshotScenario.Parts.reference()));
      default -> throw new DocsException("no scenario " + scenario);
    };
  }
}
