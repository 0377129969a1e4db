package io.raftlessons.snapshots;

import java.time.Duration;

/**
 * The settings that can be changed while a server runs (HashiCorp's ReloadableConfig). A change
 * always replaces all of them, as in HashiCorp's library. A setting that gets another value stops
 * being {@linkplain SnapshotConfig.Adaptive adaptive}.
 *
 * <p>HashiCorp's HeartbeatTimeout and ElectionTimeout are not among them, because here all servers
 * rely on the same minimum election timeout. A follower that hears from its leader votes for no
 * other server for that time. A leader answers lease reads for that time by its own clock, and
 * steps down after it. If one server used a shorter timeout while another one still had a lease of
 * the longer timeout, there could be two leaders. One of them would answer reads with old data. To
 * change the timeout, restart the servers one by one with lease reads switched off. When all have
 * the new timeout, switch lease reads on again.
 *
 * @param trailingLogs see {@link SnapshotConfig#trailing}
 * @param snapshotInterval see {@link SnapshotConfig#interval}
 * @param snapshotThreshold see {@link SnapshotConfig#threshold}
 */
public record ReloadableConfig(
    long trailingLogs, Duration snapshotInterval, long snapshotThreshold) {

  /**
   * Checks the settings.
   *
   * @throws IllegalArgumentException if a setting is out of range; the message says which one
   */
  public ReloadableConfig {
    SnapshotConfig.requireValid(snapshotThreshold, snapshotInterval, trailingLogs);
  }

  static ReloadableConfig of(SnapshotConfig config) {
    return new ReloadableConfig(config.trailing(), config.interval(), config.threshold());
  }

  SnapshotConfig in(SnapshotConfig config) {
    SnapshotConfig next = config;
    if (snapshotThreshold != config.threshold()) {
      next = next.withThreshold(snapshotThreshold);
    }
    if (!snapshotInterval.equals(config.interval())) {
      next = next.withInterval(snapshotInterval);
    }
    return trailingLogs == config.trailing() ? next : next.withTrailing(trailingLogs);
  }
}
