package io.raftlessons.emptypage.storage;

import io.raftlessons.course.testrun.Failure;
import io.raftlessons.sim.SimDisk;
import io.raftlessons.sim.SimDisk.CrashMode;
import io.raftlessons.sim.TestDisk;
import java.io.IOException;
import java.util.Map;

/**
 * Repeats some work on new simulated disks, and cuts the power one operation later each time.
 *
 * @param harm the consequence of a failed check, which begins the failure's message
 * @param tries the cuts for each operation. The first keeps all unsynced changes, as a kill does,
 *     the second drops them, and later ones may keep a random part
 */
public record PowerCuts(String harm, int tries) {
  public interface Step {
    void run(SimDisk disk) throws IOException;
  }

  public void afterEachOperation(Step prepare, Step work, Step check) throws IOException {
    for (int seed = 0; seed < tries; seed++) {
      CrashMode mode = CrashMode.values()[seed % CrashMode.values().length];
      boolean finished = false;
      for (int operation = 1; !finished; operation++) {
        TestDisk machine = new TestDisk(1000L * seed + operation);
        prepare.run(machine.disk);
        // The cut comes just before the next operation, so the code between the two has run.
        machine.disk.crashAt(machine.disk.operations() + operation, SimDisk.CrashPoint.BEFORE);
        String moment = "after the last disk operation";
        try {
          work.run(machine.disk);
          finished = true;
        } catch (SimDisk.Crash crash) {
          moment = "before disk operation " + operation + " (" + operationOf(crash) + ")";
        }
        machine.crash(mode);
        try {
          check.run(machine.disk);
        } catch (AssertionError | IOException | RuntimeException e) {
          String cut = "The power fails " + moment + ". " + inWords(mode);
          throw new AssertionError(harm + ".\n" + cut + "\n" + new Failure(e).text(Map.of()), e);
        }
      }
    }
  }

  private static String operationOf(SimDisk.Crash crash) {
    return crash.getMessage().replace("crash at ", "").replace(", BEFORE", "");
  }

  private static String inWords(CrashMode mode) {
    return switch (mode) {
      case KEEP_ALL -> "All unsynced changes survive, as after a kill.";
      case DROP_ALL -> "All unsynced changes are lost.";
      case TORN -> "The unsynced changes survive only up to a random point.";
      case REORDERED, RANDOM -> "A random part of the unsynced changes survives.";
    };
  }
}
