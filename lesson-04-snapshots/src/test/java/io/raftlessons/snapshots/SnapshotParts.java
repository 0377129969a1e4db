package io.raftlessons.snapshots;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.StepObserver;
import io.raftlessons.course.exercise.Implementation;
import io.raftlessons.election.ElectionParts;
import io.raftlessons.membership.MembershipParts;
import io.raftlessons.membership.ReadOptions;
import io.raftlessons.replication.Replication;
import io.raftlessons.replication.ReplicationConfig;
import io.raftlessons.replication.ReplicationParts;
import io.raftlessons.snapshots.sim.SnapshotScenario;

/** The tested part of lesson 4: that of the reference or that of a student. */
public final class SnapshotParts {
  public static final Snapshots.Factory SNAPSHOTS =
      Implementation.of(Snapshots.Factory.class, ReferenceSnapshots::new);

  /** Returns this part and those of the earlier lessons, for simulated servers. */
  public static SnapshotScenario.Parts all() {
    return new SnapshotScenario.Parts(
        ElectionParts.ELECTION,
        ReplicationParts.REPLICATION,
        MembershipParts.READS,
        MembershipParts.MEMBERSHIP,
        SNAPSHOTS);
  }

  /** Returns the setup of a server with this part and those of the earlier lessons. */
  public static Raft.Setup setup(RaftConfig config, SnapshotConfig bounds, StepObserver observer) {
    return setup(config, bounds, ReplicationParts.REPLICATION, observer);
  }

  /** Returns the same setup with another replication. */
  public static Raft.Setup setup(
      RaftConfig config,
      SnapshotConfig bounds,
      Replication.Factory replication,
      StepObserver observer) {
    return new Raft.Setup(
        config,
        ReplicationConfig.defaults(),
        bounds,
        ElectionParts.ELECTION,
        replication,
        MembershipParts.READS,
        ReadOptions.DEFAULTS,
        MembershipParts.MEMBERSHIP,
        SNAPSHOTS,
        observer);
  }

  private SnapshotParts() {}
}
