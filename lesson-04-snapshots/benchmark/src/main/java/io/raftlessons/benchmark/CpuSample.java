package io.raftlessons.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The processor time that was used until one moment. All values are in seconds.
 *
 * @param clock the moment, on the clock of {@link System#nanoTime}
 * @param replicas processor time of the replicas
 * @param machine processor time of all processes, or 0 on systems other than Linux
 */
record CpuSample(double clock, double replicas, double machine) {
  private static final Path PROC_STAT = Path.of("/proc/stat");
  private static final double TICKS_PER_SECOND = 100;

  /** Returns whether this system tells how much processor time other processes use. */
  static boolean seesOtherProcesses() {
    return Files.isReadable(PROC_STAT);
  }

  static CpuSample take(List<ReplicaProcess> replicas) throws IOException {
    double own = replicas.stream().mapToDouble(ReplicaProcess::cpuSeconds).sum();
    return new CpuSample(System.nanoTime() / 1e9, own, seesOtherProcesses() ? machineSeconds() : 0);
  }

  /** Returns how many cores the other processes used on average since an earlier sample. */
  double otherCoresSince(CpuSample earlier) {
    double others = (machine - earlier.machine) - (replicas - earlier.replicas);
    return Math.max(0, others / (clock - earlier.clock));
  }

  private static double machineSeconds() throws IOException {
    // The first line is: cpu user nice system idle iowait irq softirq ...
    String[] ticks = Files.readAllLines(PROC_STAT).get(0).split(" +", -1);
    return IntStream.of(1, 2, 3, 6, 7).mapToLong(i -> Long.parseLong(ticks[i])).sum()
        / TICKS_PER_SECOND;
  }
}
