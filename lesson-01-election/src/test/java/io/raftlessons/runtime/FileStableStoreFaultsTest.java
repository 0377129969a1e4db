package io.raftlessons.runtime;

import static io.raftlessons.runtime.FileStableStoreCrashTest.state;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.sim.FaultTable;
import io.raftlessons.sim.ProbedDisk;
import io.raftlessons.sim.ProbedDisk.Call;
import io.raftlessons.sim.ProbedDisk.Fault;
import io.raftlessons.sim.SimDisk.Crash;
import io.raftlessons.sim.SimDisk.CrashMode;
import io.raftlessons.sim.TestDisk;
import io.raftlessons.wire.HardState;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Lets every call on the disk fail in every possible way, also during recovery. Then a server must
 * be able to start again.
 */
@Tag("slow")
@Tag("simulation")
class FileStableStoreFaultsTest {
  private static final int SEEDS = 5;

  /**
   * How often the same sequence of calls in a recovery is tested with faults, each time after
   * another run.
   */
  private static final int RECOVERIES_OF_A_KIND = 8;

  /** How often each sequence of calls in a recovery has occurred. */
  private final Map<List<Call>, Integer> recoveries = new HashMap<>();

  private final FaultTable table = new FaultTable(FileStableStore.class, CheckedFile.class);

  /** One run of a server: it starts, saves, stops, starts and saves again. */
  private static final class ServerRun {
    final TestDisk test;
    final ProbedDisk disk;

    /** The number of the last state whose save returned. */
    long acknowledged;

    /** The number of the last state whose save began. */
    long begun;

    ServerRun(long seed) {
      test = new TestDisk(seed);
      disk = new ProbedDisk(test.disk, test.faults);
    }

    /** Executes the run. The run ends early if a fault prevents the store from continuing. */
    ServerRun execute() {
      try {
        for (int start = 0; start < 2; start++) {
          FileStableStore store = new FileStableStore(disk, "n");
          for (int i = 0; i < 2; i++) {
            begun++;
            store.save(state(begun));
            acknowledged = begun;
            assertThat(store.load()).isEqualTo(state(begun));
          }
          store.close();
        }
      } catch (Crash | IOException e) {
        assertThat(e).hasMessageMatching("crash at .*|input/output error: .*|no space left .*");
      }
      return this;
    }

    void follow(Optional<CrashMode> aftermath) {
      disk.mend();
      aftermath.ifPresent(test::crash);
    }

    HardState recover() throws IOException {
      test.disk.releaseLocks();
      HardState found = new FileStableStore(disk, "n").load();
      assertThat(found).isIn(state(acknowledged), state(begun));
      return found;
    }

    /** Checks that the state that was found stays the same, and that the store can be used. */
    void goOn(HardState found) throws IOException {
      test.crash(CrashMode.DROP_ALL);
      assertThat(new FileStableStore(disk, "n").load()).isEqualTo(found);
      test.disk.releaseLocks();
      new FileStableStore(disk, "n").save(state(5));
      test.crash(CrashMode.DROP_ALL);
      assertThat(new FileStableStore(disk, "n").load()).isEqualTo(state(5));
    }
  }

  @Test
  void storeSurvivesEveryFaultOfEveryDiskCall() throws IOException {
    ServerRun whole = new ServerRun(0);
    whole.disk.watch();
    whole.execute();
    assertThat(whole.acknowledged).isEqualTo(4);
    table.each(whole.disk.unwatch(), this::surviveWithEverySeed);
    System.out.println(table);
    table.demandAll();
  }

  private boolean surviveWithEverySeed(int call, Fault fault, Optional<CrashMode> aftermath)
      throws IOException {
    boolean undone = false;
    for (int seed = 0; seed < SEEDS; seed++) {
      ServerRun run = harmed(seed, call, fault, aftermath);
      run.disk.watch();
      HardState found = run.recover();
      List<Call> recovery = run.disk.unwatch();
      run.goOn(found);
      if (recoveries.merge(recovery, 1, Integer::sum) <= RECOVERIES_OF_A_KIND) {
        recoverWithFaults(seed, call, fault, aftermath, recovery);
      }
      undone |= run.disk.undone() > 0;
    }
    return undone;
  }

  private static ServerRun harmed(long seed, int call, Fault fault, Optional<CrashMode> aftermath) {
    ServerRun run = new ServerRun(seed);
    run.disk.arm(call, fault);
    run.execute();
    assertThat(run.disk.struck()).as("%s happened at call %s", fault, call).isTrue();
    run.follow(aftermath);
    return run;
  }

  private void recoverWithFaults(
      long seed, int call, Fault first, Optional<CrashMode> aftermath, List<Call> recovery)
      throws IOException {
    table.each(
        recovery,
        (again, fault, then) -> {
          ServerRun run = harmed(seed, call, first, aftermath);
          run.disk.arm(again, fault);
          try {
            run.recover();
            throw new AssertionError(fault + " at call " + again + " was not detected");
          } catch (Crash | IOException expected) {
            assertThat(run.disk.struck()).as("%s happened at call %s", fault, again).isTrue();
            run.follow(then);
          }
          run.goOn(run.recover());
          return run.disk.undone() > 0;
        });
  }
}
