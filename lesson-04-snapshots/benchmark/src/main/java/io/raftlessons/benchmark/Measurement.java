package io.raftlessons.benchmark;

import io.raftlessons.benchmark.replica.Latency;

/**
 * The result of one load on one cluster.
 *
 * @param commandsPerSecond commands that succeeded per second of the measured part
 * @param latency latency of the commands of the measured part
 * @param cpuMicrosPerCommand processor time of all replicas per command, in microseconds
 * @param otherCores cores that other processes and virtual machines used on average, or 0 if the
 *     system does not tell
 */
record Measurement(
    double commandsPerSecond, Latency latency, double cpuMicrosPerCommand, double otherCores) {
  /** The kernel's work for the disk counts as other processes, and stays below this many cores. */
  static final double QUIET_CORES = 0.3;

  /** Returns whether {@link #otherCores} is high enough to lower the result. */
  boolean disturbed() {
    return otherCores > QUIET_CORES;
  }
}
