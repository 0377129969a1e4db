package io.raftlessons.replication;

import static io.raftlessons.replication.TestEntries.all;
import static io.raftlessons.replication.TestEntries.entries;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.replication.LogStoreWorkload.Scenario;
import io.raftlessons.sim.FaultTable;
import io.raftlessons.sim.ProbedDisk.Call;
import io.raftlessons.sim.ProbedDisk.Fault;
import io.raftlessons.sim.SimDisk.Crash;
import io.raftlessons.sim.SimDisk.CrashMode;
import io.raftlessons.wire.Entry;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Lets every call on the disk fail in every possible way, also during recovery, and then starts the
 * store again. The store must have all synced entries and be usable. Writes that were not synced
 * may be there, but only as a whole.
 */
@Tag("slow")
@Tag("simulation")
class SegmentedLogStoreFaultsTest {
  private static final int SEEDS = 3;

  private static final String AGAIN = "again, in recovery";

  /** After these faults each write is on disk as a whole or not at all. */
  private static final List<String> TEARS_NOTHING =
      List.of("crash KEEP_ALL", "crash DROP_ALL", "error DROP_ALL");

  /** A run of a scenario with one fault. */
  private record Harm(
      Scenario scenario, long seed, int call, Fault fault, Optional<CrashMode> aftermath) {}

  private final FaultTable table =
      new FaultTable(
          SegmentedLogStore.class,
          SegmentRecovery.class,
          SegmentList.class,
          SegmentHeader.class,
          SyncedMark.class,
          Preallocator.class);

  /**
   * The sequences of disk calls that recoveries have made. Each sequence is tested once with all
   * faults.
   */
  private final Set<List<Call>> recoveries = new HashSet<>();

  private long runs;

  /** Whether the crash after the latest fault undid any change. */
  private boolean undone;

  /** Number of runs in which recovery cut off a torn write, by {@link #way}. */
  private final TreeMap<String, Integer> torn = new TreeMap<>();

  /** Number of runs in which recovery found entries of an unfinished sync, by {@link #way}. */
  private final TreeMap<String, Integer> advanced = new TreeMap<>();

  @Test
  void storeSurvivesEveryFaultOfEveryDiskCall() throws IOException {
    for (Scenario scenario : LogStoreWorkload.SCENARIOS) {
      table.each(
          callsOf(scenario),
          (call, fault, aftermath) -> {
            boolean any = false;
            for (int seed = 0; seed < seeds(aftermath); seed++) {
              Harm harm = new Harm(scenario, seed, call, fault, aftermath);
              List<Call> recovery = survive(harm);
              any |= undone;
              if (recoveries.add(recovery)) {
                recoverWithFaults(harm, recovery);
              }
            }
            return any;
          });
    }
    System.out.printf(Locale.ROOT, "%d runs, %d kinds of recovery%n", runs, recoveries.size());
    System.out.printf(
        "torn writes that were cut off: %s%nunfinished syncs whose entries survived: %s%n",
        torn, advanced);
    System.out.println(table);
    torn.forEach(
        (way, count) -> {
          if (TEARS_NOTHING.contains(way)) {
            assertThat(count).as("torn writes that were cut off after %s", way).isZero();
          } else {
            assertThat(count).as("torn writes that were cut off after %s", way).isGreaterThan(20);
          }
        });
    advanced.forEach(
        (way, count) ->
            assertThat(count)
                .as("unfinished syncs whose entries survived after %s", way)
                .isGreaterThan(20));
    table.demandAll();
  }

  private static List<Call> callsOf(Scenario scenario) throws IOException {
    LogStoreWorkload workload = new LogStoreWorkload(new SimStorage(0));
    workload.storage.probed.watch();
    scenario.run(workload.start());
    List<Call> calls = workload.storage.probed.unwatch();
    assertThat(all(workload.store)).hasSizeGreaterThan(1);
    return calls;
  }

  /** Returns the number of seeds. Only some kinds of crashes depend on the seed. */
  private static int seeds(Optional<CrashMode> aftermath) {
    return aftermath.isEmpty()
            || aftermath.get() == CrashMode.KEEP_ALL
            || aftermath.get() == CrashMode.DROP_ALL
        ? 1
        : SEEDS;
  }

  /**
   * Runs a scenario with a fault and checks that the store recovers.
   *
   * @return the disk calls of the recovery
   */
  private List<Call> survive(Harm harm) throws IOException {
    LogStoreWorkload workload = harmed(harm);
    List<Call> recovery = recover(workload, way(harm.fault(), harm.aftermath()));
    goOn(workload, harm.aftermath());
    return recovery;
  }

  /** Runs a scenario until its fault stops it, or to its end if the store can continue. */
  private LogStoreWorkload harmed(Harm harm) throws IOException {
    runs++;
    SimStorage storage = new SimStorage(1000L * harm.seed() + harm.call());
    LogStoreWorkload workload = new LogStoreWorkload(storage);
    storage.probed.arm(harm.call(), harm.fault());
    try {
      harm.scenario().run(workload.start());
      assertThat(harm.fault().isCrash()).as("the run continued after a crash").isFalse();
    } catch (Crash | IOException e) {
      assertThat(e).isNotInstanceOf(LogDamagedException.class);
    }
    follow(workload, harm.aftermath());
    return workload;
  }

  private void follow(LogStoreWorkload workload, Optional<CrashMode> aftermath) {
    long before = workload.storage.probed.undone();
    assertThat(workload.storage.probed.struck()).as("the fault happened").isTrue();
    workload.storage.probed.mend();
    aftermath.ifPresent(workload.storage::crash);
    undone = workload.storage.probed.undone() > before;
  }

  private List<Call> recover(LogStoreWorkload workload, String way) throws IOException {
    workload.storage.probed.watch();
    workload.start();
    List<Call> recovery = workload.storage.probed.unwatch();
    List<Entry> found = all(workload.store);
    advanced.merge(way, workload.model.recovered(found, false) ? 1 : 0, Integer::sum);
    torn.merge(way, workload.store.recoveredTornBytes() > 0 ? 1 : 0, Integer::sum);
    return recovery;
  }

  private static void goOn(LogStoreWorkload workload, Optional<CrashMode> aftermath)
      throws IOException {
    workload.storage.assertTidy();
    workload.storage.crash(CrashMode.DROP_ALL);
    List<Entry> found = all(workload.start().store);
    assertThat(workload.model.recovered(found, false))
        .as("a second recovery found other entries")
        .isFalse();
    for (int i = 0; i < 3; i++) {
      long next = workload.model.last() + 1;
      workload.write(next, entries(next, next + 6, 9));
      workload.sync();
    }
    long next = workload.model.last() + 1;
    workload.write(next, entries(next, next + 2, 9));
    workload.storage.crash(aftermath.orElse(CrashMode.RANDOM));
    workload.model.recovered(all(workload.start().store), false);
  }

  private void recoverWithFaults(Harm first, List<Call> recovery) throws IOException {
    table.each(
        recovery,
        (call, fault, aftermath) -> {
          LogStoreWorkload workload = harmed(first);
          workload.storage.probed.arm(call, fault);
          try {
            workload.start();
            assertThat(fault.isCrash()).as("the recovery continued after a crash").isFalse();
          } catch (Crash | IOException e) {
            assertThat(e).isNotInstanceOf(LogDamagedException.class);
          }
          follow(workload, aftermath);
          recover(workload, AGAIN);
          goOn(workload, aftermath);
          return undone;
        });
  }

  /** Returns a name for this kind of fault and restart. */
  private static String way(Fault fault, Optional<CrashMode> aftermath) {
    return (fault.isCrash() ? "crash " : "error ")
        + aftermath.map(CrashMode::name).orElse("restart");
  }
}
