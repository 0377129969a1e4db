package io.raftlessons.replication.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.Electorate;
import io.raftlessons.core.Gate;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.election.ElectionParts;
import io.raftlessons.replication.RaftLog;
import io.raftlessons.replication.Replication;
import io.raftlessons.replication.ReplicationConfig;
import io.raftlessons.replication.ReplicationParts;
import io.raftlessons.sim.Scenario;
import io.raftlessons.sim.SeededRuns;
import io.raftlessons.sim.SimWorld;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Simulates state machines that are slower than the log. */
@Tag("simulation")
class SlowMachinesTest {
  private static final long MILLI = 1_000_000;

  /** The largest size of an entry. The last entry always stays in memory, whatever its size. */
  private static final int LARGEST = 4096;

  /** The log of a server, and the limits that determine how much of it may be in memory. */
  private record Watched(RaftLog log, Replication replication, ReplicationConfig bounds) {
    /**
     * Returns the size of the entries that are in memory although they are committed and on disk.
     */
    long needless() {
      long bytes = 0;
      long last = Math.min(replication.commitIndex(), log.persistedIndex());
      for (long i = last; i > log.boundary() && log.cached(i); i--) {
        bytes += log.get(i).getSerializedSize();
      }
      return bytes;
    }
  }

  private final Map<String, Watched> servers = new TreeMap<>();
  private long busy;
  private long most;

  private Replication create(
      RaftConfig config,
      ReplicationConfig bounds,
      RaftLog log,
      Electorate electorate,
      Gate gate,
      LongSupplier clock) {
    Replication made =
        ReplicationParts.REPLICATION.create(config, bounds, log, electorate, gate, clock);
    servers.put(config.localId(), new Watched(log, made, bounds));
    return made;
  }

  private void look(SimWorld world) {
    for (Watched server : servers.values()) {
      long behind = server.replication().commitIndex() - server.replication().lastApplied();
      most = Math.max(most, behind);
      assertThat(server.needless())
          .as("bytes of entries that are in memory although they can be read from disk")
          .isLessThanOrEqualTo(server.bounds().maxCachedBytes() + LARGEST);
    }
    world.after(5 * MILLI, () -> look(world));
  }

  @Test
  @Tag("slow")
  @Tag(SeededRuns.TAG)
  void slowStateMachinesLoseNothingAndMemoryStaysWithinItsLimit(TestInfo test) {
    ReplicationScenario scenario = scenario();
    SeededRuns.Simulation simulation =
        seed -> {
          servers.clear();
          Scenario.Run run = scenario.prepare(seed);
          run.world().after(0, () -> look(run.world()));
          run.play();
          busy += run.world().reach().of("write failed: Busy");
        };
    if (SeededRuns.play(test, 1, 12, simulation)) {
      assertThat(busy).as("refused writes").isPositive();
      assertThat(most)
          .as("largest number of entries that a state machine was behind")
          .isGreaterThan(50);
    }
  }

  /** In this seed, further stalls would keep the leader behind for longer than the time limit. */
  @Test
  @Tag("slow")
  void machineThatIsFarBehindCatchesUpAfterTheFaults() {
    Scenario.Run run = scenario().prepare(595_391_187_013L);
    run.world().after(0, () -> look(run.world()));
    run.play();
    assertThat(most).as("entries that a state machine was behind").isGreaterThan(50);
  }

  private ReplicationScenario scenario() {
    return new ReplicationScenario(ElectionParts.ELECTION, this::create, ReplicationParts.READS)
        .withSlowMachines();
  }
}
