package io.raftlessons.membership.sim;

import io.raftlessons.core.StepObserver;
import io.raftlessons.membership.ReadLevel;
import io.raftlessons.membership.ReadLevels;
import io.raftlessons.membership.ReadOptions;
import io.raftlessons.replication.ReplicationConfig;
import io.raftlessons.replication.sim.CountingMachine;
import io.raftlessons.replication.sim.LogChecks;
import io.raftlessons.replication.sim.SimService;
import io.raftlessons.replication.sim.SimStores;
import io.raftlessons.sim.Check;
import io.raftlessons.sim.SimHost;
import io.raftlessons.sim.SimWorld;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * The servers of a run, from lesson 3 or a later one, with the additional faults and checks of that
 * lesson.
 */
public interface SimGroup {
  /**
   * The objects of a run that its servers need.
   *
   * @param disks decides which servers lose their disks
   * @param members the servers that are running; changes during the run
   * @param readLevel the consistency of the clients' reads
   * @param leases checks the reads by lease
   */
  record Setting(
      SimWorld world,
      LogChecks logs,
      MembershipChecks checks,
      CommittedConfigurations committed,
      DiskLossFaults disks,
      SimService service,
      Map<String, SimMember> members,
      ReplicationConfig bounds,
      ReadOptions readOptions,
      ReadLevel readLevel,
      LeaseChecks leases) {
    /** Returns a factory whose reads are checked. The servers of a run must use this factory. */
    public ReadLevels.Factory watched(ReadLevels.Factory reads) {
      return leases.watched(reads);
    }

    /**
     * Tells the checks with which log a server starts.
     *
     * @param snapshot the last index of the snapshot that covers the beginning of the log; 0 if
     *     there is none
     */
    public void starts(SimHost host, SimStores.Opened stores, long snapshot) throws IOException {
      logs.restarted(host.id(), stores.log(), snapshot);
      checks.restarted(host.id(), stores.log(), snapshot);
    }
  }

  /** Creates the servers of a run. */
  interface Factory {
    SimGroup create(Setting setting);
  }

  /** Starts a server and calls {@link Setting#starts}. */
  SimMember start(
      SimHost host, SimStores.Opened stores, CountingMachine machine, StepObserver observer)
      throws IOException;

  /** Returns additional checks. */
  default List<Check> checks() {
    return List.of();
  }

  /** Returns whether a server may stop by itself for this reason. */
  default boolean mayStop(String server, Throwable cause) {
    return false;
  }

  /** Returns whether this member may lose its disk. A later lesson can forbid it. */
  default boolean mayBeLost(String server) {
    return true;
  }

  /** Starts the additional faults. */
  default void begin() {}

  /** Ends the additional faults. */
  default void stop() {}

  /** Makes the additional checks of this lesson after all faults, while clients still write. */
  default void healed() {}

  /** Makes the last checks, when the clients have stopped and all members have the same state. */
  default void end() {}
}
