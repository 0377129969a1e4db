package io.raftlessons.replication;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.StepObserver;
import io.raftlessons.course.exercise.Implementation;
import io.raftlessons.election.ElectionParts;
import java.util.Collection;

/** The tested parts of lesson 2: those of the reference, or those of a student. */
public final class ReplicationParts {
  public static final Replication.Factory REPLICATION =
      Implementation.of(Replication.Factory.class, ReferenceReplication::new);

  public static final Reads.Factory READS =
      Implementation.of(Reads.Factory.class, ReferenceReads::new);

  /** Returns the setup of a server with these parts and those of lesson 1. */
  public static ReplicationNode.Setup setup(RaftConfig config, Collection<String> voters) {
    return new ReplicationNode.Setup(
        config,
        ReplicationConfig.defaults(),
        voters,
        ElectionParts.ELECTION,
        REPLICATION,
        READS,
        StepObserver.NONE);
  }

  private ReplicationParts() {}
}
