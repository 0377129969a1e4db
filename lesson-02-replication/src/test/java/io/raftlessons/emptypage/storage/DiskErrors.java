package io.raftlessons.emptypage.storage;

import io.raftlessons.course.testrun.Failure;
import io.raftlessons.runtime.Disk;
import io.raftlessons.sim.ProbedDisk;
import io.raftlessons.sim.SimDisk.CrashMode;
import io.raftlessons.sim.TestDisk;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Repeats some work on new simulated disks, and lets a later disk operation fail each time. The
 * work may throw any exception then.
 *
 * @param harm the consequence of a failed assertion, which begins the failure's message
 */
public record DiskErrors(String harm) {
  public interface Work {
    void run() throws IOException;
  }

  public interface Setup {
    /** Prepares a disk that has no errors yet, and returns the work. */
    Work prepare(Disk disk) throws IOException;
  }

  public interface Check {
    /** Checks the disk after the work and a power cut. */
    void run(Disk disk, boolean workHasThrown) throws IOException;
  }

  /** Runs work that makes its own assertions. */
  public void inEachOperation(Setup setup) throws IOException {
    inEachOperation(setup, (disk, workHasThrown) -> {});
  }

  public void inEachOperation(Setup setup, Check check) throws IOException {
    List<ProbedDisk.Call> calls = callsWithoutErrors(setup);
    for (int i = 0; i < calls.size(); i++) {
      String method = calls.get(i).method();
      TestDisk machine = new TestDisk(1);
      ProbedDisk disk = new ProbedDisk(machine.disk, machine.faults);
      Work work = setup.prepare(disk);
      disk.arm(i + 1, method.equals("sync") ? ProbedDisk.Fault.LOST_SYNC : ProbedDisk.Fault.ERROR);
      try {
        boolean hasThrown = throwsException(work);
        machine.crash(CrashMode.DROP_ALL);
        check.run(machine.disk, hasThrown);
      } catch (AssertionError | IOException | RuntimeException e) {
        String error = "Disk operation " + (i + 1) + " (" + method + ") fails with an IOException.";
        throw new AssertionError(harm + ".\n" + error + "\n" + new Failure(e).text(Map.of()), e);
      }
    }
  }

  private static List<ProbedDisk.Call> callsWithoutErrors(Setup setup) throws IOException {
    TestDisk machine = new TestDisk(1);
    ProbedDisk disk = new ProbedDisk(machine.disk, machine.faults);
    Work work = setup.prepare(disk);
    disk.watch();
    work.run();
    return disk.unwatch();
  }

  private static boolean throwsException(Work work) {
    try {
      work.run();
      return false;
    } catch (IOException | RuntimeException | Error thrown) {
      // A class may wrap the disk's exception in any type. A failed assertion has no cause.
      if (thrown instanceof AssertionError failed && failed.getCause() == null) {
        throw failed;
      }
      return true;
    }
  }
}
