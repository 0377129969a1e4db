package io.raftlessons.membership;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.StepObserver;
import io.raftlessons.course.exercise.Implementation;
import io.raftlessons.election.ElectionParts;
import io.raftlessons.replication.ReplicationConfig;
import io.raftlessons.replication.ReplicationParts;

/** The tested parts of lesson 3: those of the reference or those of a student. */
public final class MembershipParts {
  public static final Membership.Factory MEMBERSHIP =
      Implementation.of(Membership.Factory.class, ReferenceMembership::new);

  public static final ReadLevels.Factory READS =
      Implementation.of(ReadLevels.Factory.class, ReferenceReadLevels::new);

  /** Returns the setup of a server with these parts and those of the earlier lessons. */
  public static MembershipNode.Setup setup(RaftConfig config) {
    return new MembershipNode.Setup(
        config,
        ReplicationConfig.defaults(),
        ElectionParts.ELECTION,
        ReplicationParts.REPLICATION,
        READS,
        ReadOptions.DEFAULTS,
        MEMBERSHIP,
        StepObserver.NONE);
  }

  private MembershipParts() {}
}
