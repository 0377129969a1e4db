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
 * @param machine processor time of all processes and steal time, or 0 on systems other than Linux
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
    double machine = seesOtherProcesses() ? busySeconds(Files.readAllLines(PROC_STAT).get(0)) : 0;
    return new CpuSample(System.nanoTime() / 1e9, own, machine);
  }

  /**
   * Returns the average number of cores that were busy since an earlier sample, without the
   * replicas' share.
   */
  double otherCoresSince(CpuSample earlier) {
    double others = (machine - earlier.machine) - (replicas - earlier.replicas);
    return Math.max(0, others / (clock - earlier.clock));
  }

  /**
   * Returns the busy time of all processors since the system started, in seconds. The busy time
   * includes steal time, in which the host of a virtual machine ran something else.
   *
   * @param line the first line of /proc/stat: cpu user nice system idle iowait irq softirq steal
   */
  static double busySeconds(String line) {
    String[] ticks = line.split(" +", -1);
    return IntStream.of(1, 2, 3, 6, 7, 8).mapToLong(i -> Long.parseLong(ticks[i])).sum()
        / TICKS_PER_SECOND;
  }
}
