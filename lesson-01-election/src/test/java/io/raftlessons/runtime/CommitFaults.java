package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.sim.FaultTable;
import io.raftlessons.sim.ProbedDisk;
import io.raftlessons.sim.ProbedDisk.Call;
import io.raftlessons.sim.ProbedDisk.Fault;
import io.raftlessons.sim.SimDisk.Crash;
import io.raftlessons.sim.SimDisk.CrashMode;
import io.raftlessons.sim.TestDisk;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A run in which a store is created and commits two versions of its content, on a faulty disk. */
public final class CommitFaults {
  /** A store whose content follows from a version number. A new store has version 0. */
  public interface Store {
    /**
     * Opens the store, checks its content, and commits the next version if asked to. Returns the
     * version that it found.
     */
    long open(Disk disk, boolean commitNext) throws IOException;
  }

  private final Store store;
  private final TestDisk test;
  private final ProbedDisk disk;

  /** The last version whose commit returned. */
  private long acknowledged;

  private CommitFaults(Store store, long seed) {
    this.store = store;
    test = new TestDisk(seed);
    disk = new ProbedDisk(test.disk, test.faults);
  }

  /** Causes each fault at each call that changes the disk, followed by a power failure. */
  public static void checkEveryChange(Store store) throws IOException {
    List<Call> calls = callsOf(store);
    assertThat(calls).anyMatch(Call::changes);
    for (int call = 1; call <= calls.size(); call++) {
      if (calls.get(call - 1).changes()) {
        for (Fault fault : calls.get(call - 1).faults()) {
          harmed(store, call, fault, Optional.of(CrashMode.RANDOM)).checkRecovery();
        }
      }
    }
  }

  /** Causes each fault of the table, and each second fault in each kind of recovery. */
  static void checkWithFaultyRecovery(Store store, FaultTable table) throws IOException {
    Set<List<Call>> recoveries = new HashSet<>();
    table.each(
        callsOf(store),
        (call, fault, aftermath) -> {
          CommitFaults once = harmed(store, call, fault, aftermath);
          List<Call> recovery = once.checkRecovery();
          // After a lost sync a restarted process makes the same calls, but reads data that is not
          // durable.
          boolean isNewKind =
              recoveries.add(recovery) || (fault == Fault.LOST_SYNC && aftermath.isEmpty());
          table.each(
              isNewKind ? recovery : List.of(),
              (secondCall, secondFault, secondAftermath) -> {
                CommitFaults twice = harmed(store, call, fault, aftermath);
                twice.suffer(secondCall, secondFault, secondAftermath);
                twice.checkRecovery();
                return twice.disk.undone() > 0;
              });
          return once.disk.undone() > 0;
        });
  }

  private static List<Call> callsOf(Store store) throws IOException {
    CommitFaults run = new CommitFaults(store, 0);
    run.disk.watch();
    run.commitTwice();
    return run.disk.unwatch();
  }

  private static CommitFaults harmed(
      Store store, int call, Fault fault, Optional<CrashMode> aftermath) {
    CommitFaults run = new CommitFaults(store, 100L * call + fault.name().hashCode());
    run.suffer(call, fault, aftermath);
    return run;
  }

  private void commitTwice() throws IOException {
    for (int i = 0; i < 2; i++) {
      acknowledged = store.open(disk, true) + 1;
    }
  }

  private void suffer(int call, Fault fault, Optional<CrashMode> aftermath) {
    disk.arm(call, fault);
    assertThatThrownBy(this::commitTwice).isInstanceOfAny(Crash.class, IOException.class);
    assertThat(disk.struck()).as("%s happened at call %s", fault, call).isTrue();
    disk.mend();
    aftermath.ifPresent(test::crash);
  }

  /** Checks that the store recovers durably and is usable. Returns the calls of the recovery. */
  private List<Call> checkRecovery() throws IOException {
    disk.watch();
    long found = store.open(disk, false);
    List<Call> recovery = disk.unwatch();
    assertThat(found).as("recovered version").isBetween(acknowledged, acknowledged + 1);
    test.crash(CrashMode.DROP_ALL);
    assertThat(store.open(disk, true)).as("version after another crash").isEqualTo(found);
    test.crash(CrashMode.DROP_ALL);
    assertThat(store.open(disk, false)).as("version after a commit").isEqualTo(found + 1);
    return recovery;
  }
}
