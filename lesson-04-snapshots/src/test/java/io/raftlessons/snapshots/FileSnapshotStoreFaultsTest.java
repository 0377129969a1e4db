package io.raftlessons.snapshots;

import static io.raftlessons.snapshots.TestSnapshots.content;
import static io.raftlessons.snapshots.TestSnapshots.meta;
import static io.raftlessons.snapshots.TestSnapshots.read;
import static io.raftlessons.snapshots.TestSnapshots.received;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.raftlessons.sim.FaultTable;
import io.raftlessons.sim.ProbedDisk;
import io.raftlessons.sim.ProbedDisk.Call;
import io.raftlessons.sim.ProbedDisk.Fault;
import io.raftlessons.sim.SimDisk.Crash;
import io.raftlessons.sim.SimDisk.CrashMode;
import io.raftlessons.sim.TestDisk;
import io.raftlessons.snapshots.SnapshotStoreHarness.Scenario;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * Makes each call to the disk fail in every possible way, also during recovery, and then starts the
 * store again. Published snapshots must still be there. Unpublished snapshots must be complete or
 * missing. The store must also continue to work.
 */
@Tag("slow")
@Tag("simulation")
class FileSnapshotStoreFaultsTest {
  private static final int SEEDS = 2;
  private static final List<CrashMode> DICE = List.of(CrashMode.TORN, CrashMode.REORDERED);
  private static final List<Scenario> SCENARIOS =
      List.of(
          SnapshotStoreHarness.TAKING,
          SnapshotStoreHarness.RECEIVING,
          SnapshotStoreHarness.RESTARTING);

  /**
   * A run with one fault.
   *
   * @param call the number of the disk call that fails
   * @param aftermath the kind of crash after the fault; empty if there is none
   */
  private record Harm(
      Scenario scenario, long seed, int call, Fault fault, Optional<CrashMode> aftermath) {}

  private final FaultTable table =
      new FaultTable(FileSnapshotStore.class, FileSnapshotSink.class, FileSnapshotSource.class);

  /** The sequences of disk calls during recovery. Each sequence is tested once with every fault. */
  private final Set<List<Call>> recoveries = new HashSet<>();

  /**
   * For each fault, the number of runs after which the store had a snapshot that was never reported
   * as published.
   */
  private final TreeMap<Fault, Integer> unannounced = new TreeMap<>();

  private long runs;

  /** Whether the crash after the fault in {@link #harmed} undid any change. */
  private boolean undone;

  private final Logger log = (Logger) LoggerFactory.getLogger(FileSnapshotStore.class);

  @BeforeEach
  void muteWarnings() {
    log.setLevel(Level.OFF);
  }

  @AfterEach
  void restoreLogLevel() {
    log.setLevel(null);
  }

  @Test
  void storeSurvivesEveryFaultOfEveryCall() throws IOException {
    for (Scenario scenario : SCENARIOS) {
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
    System.out.printf("found although never reported as published: %s%n%s%n", unannounced, table);
    assertThat(unannounced.get(Fault.CRASH_AFTER)).isGreaterThan(20);
    table.demandAll();
  }

  /** The publication of a snapshot fails, and then the removal of its files fails too. */
  @Test
  void storeSurvivesFaultsAfterFailedPublication() throws IOException {
    long failures = 0;
    boolean failed = true;
    for (int call = 1; failed; call++) {
      SnapshotStoreHarness harness = new SnapshotStoreHarness(call);
      SnapshotSink sink = harness.begin();
      failed = harness.publishFails(sink, call);
      harness.disk.watch();
      sink.close();
      List<Call> calls = harness.disk.unwatch();
      goOn(harness);
      if (failed) {
        failures++;
        throwAwayWithFaults(call, calls);
      }
    }
    System.out.printf(Locale.ROOT, "%d runs after a failure%n", runs);
    assertThat(failures).isGreaterThan(8);
  }

  private void throwAwayWithFaults(int failing, List<Call> calls) throws IOException {
    table.each(
        calls,
        (call, fault, aftermath) -> {
          runs++;
          SnapshotStoreHarness harness = new SnapshotStoreHarness(failing);
          SnapshotSink sink = harness.begin();
          assertThat(harness.publishFails(sink, failing)).isTrue();
          harness.disk.arm(call, fault);
          assertThatThrownBy(sink::close).isInstanceOfAny(IOException.class, Crash.class);
          if (!fault.isCrash()) {
            harness.look();
          }
          boolean any = harness.follow(aftermath);
          goOn(harness);
          return any;
        });
  }

  /**
   * The leader sends the snapshot again. If the first sink is then cancelled once more, the second
   * one must not be affected.
   */
  @Test
  void leftoverFilesDoNotAffectNextAttempt() throws IOException {
    TestDisk test = new TestDisk(1);
    ProbedDisk disk = new ProbedDisk(test.disk, test.faults);
    FileSnapshotStore store = FileSnapshotStore.open(disk, () -> 5, SnapshotStoreHarness.SMALL);
    SnapshotMeta sent = received("9-50-8", 50, content(700, 50));
    SnapshotSink first = store.create(sent);
    first.write(content(600, 50));
    disk.arm(1, Fault.ERROR);
    assertThatThrownBy(first::cancel).isInstanceOf(IOException.class);
    disk.mend();
    try (SnapshotSink second = store.create(sent)) {
      second.write(content(700, 50));
      first.close();
      second.publish();
    }
    assertThat(read(store, "9-50-8")).isEqualTo(content(700, 50));
    assertThat(test.disk.listDirectories("n/snapshots")).containsExactly("9-50-8");
  }

  private static List<Call> callsOf(Scenario scenario) throws IOException {
    SnapshotStoreHarness harness = new SnapshotStoreHarness(0);
    harness.disk.watch();
    scenario.run(harness);
    List<Call> calls = harness.disk.unwatch();
    assertThat(harness.recover()).isNotEmpty();
    return calls;
  }

  /** Another seed makes a difference only if the kind of crash is random. */
  private static int seeds(Optional<CrashMode> aftermath) {
    return aftermath.isPresent() && DICE.contains(aftermath.get()) ? SEEDS : 1;
  }

  /**
   * Runs a scenario with a fault, and then recovers the store.
   *
   * @return the disk calls of the recovery
   */
  private List<Call> survive(Harm harm) throws IOException {
    SnapshotStoreHarness harness = harmed(harm);
    harness.disk.watch();
    int before = harness.published();
    harness.start();
    List<Call> recovery = harness.disk.unwatch();
    unannounced.merge(harm.fault(), harness.published() > before ? 1 : 0, Integer::sum);
    goOn(harness);
    return recovery;
  }

  private SnapshotStoreHarness harmed(Harm harm) throws IOException {
    runs++;
    SnapshotStoreHarness harness = new SnapshotStoreHarness(1000L * harm.seed() + harm.call());
    harness.disk.arm(harm.call(), harm.fault());
    try {
      harm.scenario().run(harness);
      assertThat(harm.fault().isCrash()).as("crash").isFalse();
    } catch (Crash crash) {
      assertThat(harm.fault().isCrash()).as("crash").isTrue();
    }
    assertThat(harness.disk.struck()).as("whether the fault has occurred: %s", harm).isTrue();
    undone = harness.follow(harm.aftermath());
    return harness;
  }

  private static void goOn(SnapshotStoreHarness harness) throws IOException {
    List<SnapshotMeta> found = harness.recover();
    harness.follow(Optional.of(CrashMode.DROP_ALL));
    assertThat(harness.recover()).as("snapshots after another crash").isEqualTo(found);
    SnapshotMeta next = meta(90);
    harness.publish(next, content(700, 90));
    harness.follow(Optional.of(CrashMode.DROP_ALL));
    assertThat(harness.recover().get(0).getIndex()).isEqualTo(90);
  }

  private void recoverWithFaults(Harm first, List<Call> recovery) throws IOException {
    table.each(
        recovery,
        (call, fault, aftermath) -> {
          SnapshotStoreHarness harness = harmed(first);
          harness.disk.arm(call, fault);
          try {
            harness.start();
            assertThat(fault.isCrash()).as("crash").isFalse();
          } catch (Crash crash) {
            assertThat(fault.isCrash()).as("crash").isTrue();
          }
          assertThat(harness.disk.struck())
              .as("whether the fault has occurred during recovery: %s", fault)
              .isTrue();
          boolean any = harness.follow(aftermath);
          goOn(harness);
          return any;
        });
  }
}
