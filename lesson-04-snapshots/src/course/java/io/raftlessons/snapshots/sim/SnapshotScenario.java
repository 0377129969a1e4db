package io.raftlessons.snapshots.sim;

import io.raftlessons.election.Election;
import io.raftlessons.election.ReferenceElection;
import io.raftlessons.membership.Membership;
import io.raftlessons.membership.ReadLevels;
import io.raftlessons.membership.ReferenceMembership;
import io.raftlessons.membership.ReferenceReadLevels;
import io.raftlessons.membership.sim.MembershipScenario;
import io.raftlessons.replication.ReferenceReplication;
import io.raftlessons.replication.Replication;
import io.raftlessons.sim.Scenario;
import io.raftlessons.snapshots.ReferenceSnapshots;
import io.raftlessons.snapshots.Snapshots;
import io.raftlessons.snapshots.sim.SnapshotGroup.Variant;

/**
 * The simulation of lesson 4. It is the simulation of lesson 3 with servers that take snapshots,
 * shorten their logs and send each other snapshots all the time.
 */
public final class SnapshotScenario implements Scenario {
  /** The parts from which the servers are made. */
  public record Parts(
      Election.Factory election,
      Replication.Factory replication,
      ReadLevels.Factory reads,
      Membership.Factory membership,
      Snapshots.Factory snapshots) {
    /** Returns the reference parts. */
    public static Parts reference() {
      return new Parts(
          ReferenceElection::new,
          ReferenceReplication::new,
          ReferenceReadLevels::new,
          ReferenceMembership::new,
          ReferenceSnapshots::new);
    }
  }

  private final MembershipScenario scenario;

  /** Creates the simulation with the reference parts or with those of a student. */
  public SnapshotScenario(Parts parts) {
    this("snapshots", parts, Variant.PLAIN);
  }

  private SnapshotScenario(String name, Parts parts, Variant variant) {
    scenario = new MembershipScenario(name, setting -> new SnapshotGroup(parts, setting, variant));
  }

  /**
   * Returns the same simulation with followers that cannot store a snapshot for a while, and with
   * slow links.
   */
  public static SnapshotScenario withSlowFollowers(Parts parts) {
    return new SnapshotScenario("slow-followers", parts, Variant.SLOW_FOLLOWERS);
  }

  /** Returns the same simulation with state machines that keep their state in databases. */
  public static SnapshotScenario withDatabases(Parts parts) {
    return new SnapshotScenario("databases", parts, Variant.DATABASES);
  }

  /**
   * Returns the same simulation with programs that submit commands and read on any server. Some
   * runs have databases.
   */
  public static SnapshotScenario withSubmit(Parts parts) {
    return new SnapshotScenario("submit", parts, Variant.SUBMIT);
  }

  @Override
  public String name() {
    return scenario.name();
  }

  @Override
  public Run prepare(long seed) {
    return scenario.prepare(seed);
  }
}
