package io.raftlessons.snapshots.sim;

import io.raftlessons.core.Effect;
import io.raftlessons.core.Effect.RoleChanged;
import io.raftlessons.core.Effects;
import io.raftlessons.core.RaftCore;
import io.raftlessons.membership.MembershipEffect.ConfigurationChanged;
import io.raftlessons.membership.sim.CommittedConfigurations;
import io.raftlessons.membership.sim.MembershipChecks;
import io.raftlessons.replication.LogEffect;
import io.raftlessons.replication.LogWrite.ResetLog;
import io.raftlessons.replication.LogWrite.TrimLog;
import io.raftlessons.replication.sim.LogChecks;
import io.raftlessons.sim.Check;
import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.SimHost;
import io.raftlessons.sim.Violation;
import io.raftlessons.snapshots.SnapshotEffect.Restore;
import io.raftlessons.snapshots.SnapshotEffect.StoreChunk;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.InstallSnapshot;
import io.raftlessons.wire.InstallSnapshotReply;
import io.raftlessons.wire.SnapshotMeta;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks the rules for snapshots at every step. A snapshot contains what was committed up to its
 * end. A snapshot is durable before a server relies on it. There is never a gap between the newest
 * snapshot and the log.
 */
final class SnapshotChecks implements Check {
  private static final class RunningServer {
    final SimHost host;

    /** For each snapshot by index, when it became durable, by the server's clock. */
    final NavigableMap<Long, Long> durable = new TreeMap<>();

    /**
     * The last index of the newest snapshot that the server has taken itself, if it has not
     * shortened its log since.
     */
    long uncut;

    long commitIndex;
    long configurationIndex;
    final TreeSet<String> sendingTo = new TreeSet<>();
    @Nullable SnapshotMeta receiving;
    String sender = "";
    @Nullable SnapshotMeta restoring;

    RunningServer(SimHost host) {
      this.host = host;
    }

    long newest() {
      return durable.isEmpty() ? 0 : durable.lastKey();
    }
  }

  private final ReachCounters reach;
  private final LogChecks logs;
  private final MembershipChecks members;
  private final CommittedConfigurations configurations;
  private final CommittedStates states;
  private final Map<String, RunningServer> runs = new TreeMap<>();

  /** For each stopped server, the last index of the newest snapshot that it must still have. */
  private final Map<String, Long> mustBeThere = new TreeMap<>();

  private final Map<String, Long> uncut = new TreeMap<>();

  /**
   * The snapshots that servers have begun to receive, each as the id of the server and the id of
   * the snapshot.
   */
  private final Set<String> begun = new TreeSet<>();

  /** The last index of each snapshot that was sent, by the id of the snapshot. */
  private final Map<String, Long> ends = new TreeMap<>();

  /**
   * @param logs is called before this object in every step, like the other checks given here
   */
  SnapshotChecks(
      ReachCounters reach,
      LogChecks logs,
      MembershipChecks members,
      CommittedConfigurations configurations,
      CommittedStates states) {
    this.reach = reach;
    this.logs = logs;
    this.members = members;
    this.configurations = configurations;
    this.states = states;
  }

  /**
   * Checks the snapshot with which a server starts.
   *
   * @param snapshot the last index of the snapshot; 0 if there is none
   * @param newest false if the server has skipped a newer snapshot that it could not read
   */
  void checkStart(String server, SimHost host, long snapshot, boolean newest) {
    long expected = mustBeThere.getOrDefault(server, 0L);
    if (newest && snapshot < expected) {
      throw new Violation(
          "DurableSnapshot",
          String.format(
              Locale.ROOT,
              "%s had a snapshot up to entry %d but starts from one up to entry %d",
              server,
              expected,
              snapshot));
    }
    RunningServer run = new RunningServer(host);
    run.commitIndex = snapshot;
    if (snapshot > 0) {
      reach.count("restart from a snapshot");
      run.durable.put(snapshot, Long.MIN_VALUE);
      if (snapshot == uncut.getOrDefault(server, 0L)) {
        reach.count("crash after a snapshot, before the log was shortened");
      }
    }
    runs.put(server, run);
  }

  /** Checks a snapshot that has become durable. */
  void published(String server, SnapshotMeta meta, byte[] content, boolean received) {
    long index = meta.getIndex();
    demand(index <= states.last(), server, meta, "contains entries that were never applied");
    Entry end = states.entry(index);
    demand(!states.isBetweenParts(index), server, meta, "ends between the parts of a restore");
    demand(meta.getTerm() == end.getTerm(), server, meta, "ends in term " + end.getTerm());
    demand(
        meta.getTime() == end.getTime(),
        server,
        meta,
        "ends at time " + meta.getTime() + ", not " + end.getTime());
    NavigableMap<Long, Configuration> upTo = configurations.upTo(index);
    demand(
        meta.getConfigurationIndex() == upTo.lastKey()
            && meta.getConfiguration().equals(upTo.lastEntry().getValue()),
        server,
        meta,
        "has configuration "
            + meta.getConfigurationIndex()
            + "="
            + meta.getConfiguration()
            + ", not "
            + upTo.lastEntry());
    demand(meta.getSize() == content.length, server, meta, "has " + content.length + " bytes");
    demand(
        Arrays.equals(content, states.state(index)),
        server,
        meta,
        "has a state that was never committed at this index");
    RunningServer run = runs.get(server);
    if (run == null) {
      return;
    }
    run.durable.put(index, run.host.loop("snapshot").now());
    reach.count(received ? "snapshot received" : "snapshot taken");
    if (!received) {
      run.uncut = index;
      if (run.receiving != null) {
        reach.count("snapshot taken while another one is received");
      }
    }
  }

  private static void demand(boolean holds, String server, SnapshotMeta meta, String what) {
    if (!holds) {
      throw new Violation(
          "SnapshotIsCommittedPrefix",
          String.format(
              Locale.ROOT,
              "the snapshot %s of %s, which ends at entry %d, %s",
              meta.getId(),
              server,
              meta.getIndex(),
              what));
    }
  }

  @Override
  public void stepped(String server, RaftCore core, Object input, Effects effects) {
    RunningServer run = runs.get(server);
    if (run == null) {
      throw new IllegalStateException(server + " made a step before it was announced");
    }
    for (Effect effect : effects.list()) {
      if (effect instanceof TrimLog trim) {
        cut(server, run, trim.index());
      } else if (effect instanceof ResetLog) { // Figure 13, step 7
        checkNoGap(server, run, LogChecks.restored(effects));
      } else if (effect instanceof StoreChunk chunk) {
        checkReceivedChunk(server, run, chunk);
      } else if (effect instanceof Restore restore) { // Figure 13, step 8
        checkRestore(server, run, restore.meta());
      } else if (effect instanceof ConfigurationChanged now) {
        configured(run, now);
      } else if (effect instanceof RoleChanged) {
        run.sendingTo.clear();
      }
    }
    if (input instanceof Envelope message && message.hasInstallSnapshot()) {
      offered(run, message.getFrom(), message.getInstallSnapshot(), effects);
    }
    for (LogEffect.Committed now : effects.of(LogEffect.Committed.class)) {
      run.commitIndex = now.commitIndex();
    }
  }

  private void cut(String server, RunningServer run, long index) {
    checkNoGap(server, run, index);
    reach.count("log shortened");
    run.uncut = 0;
  }

  private static void checkNoGap(String server, RunningServer run, long before) {
    if (before > run.newest()) {
      throw new Violation(
          "NeverAGap",
          String.format(
              Locale.ROOT,
              "%s deletes its log up to entry %d, but its newest snapshot ends at entry %d",
              server,
              before,
              run.newest()));
    }
  }

  private void checkReceivedChunk(String server, RunningServer run, StoreChunk chunk) {
    boolean first = chunk.offset() == 0;
    if (first && run.receiving != null) {
      boolean same = run.receiving.equals(chunk.meta());
      reach.count(same ? "install restarted" : "install replaced by another snapshot");
    } else if (first && begun.add(server + " " + chunk.meta().getId())) {
      reach.count("install started");
    } else if (first) {
      reach.count("install restarted after it was abandoned");
    }
    run.receiving = chunk.meta();
  }

  private void checkRestore(String server, RunningServer run, SnapshotMeta meta) {
    if (!run.durable.containsKey(meta.getIndex())) {
      throw new Violation(
          "DurableBeforeRestored",
          server
              + " restores a snapshot up to entry "
              + meta.getIndex()
              + ", but the durable ones are "
              + run.durable);
    }
    logs.restoring(server, meta.getIndex());
    run.receiving = null;
    run.restoring = meta;
    reach.count("install restored");
  }

  private void configured(RunningServer run, ConfigurationChanged now) {
    if (run.restoring != null
        && run.restoring.getConfigurationIndex() == now.latestIndex()
        && now.latestIndex() > run.configurationIndex) {
      reach.count("configuration received in a snapshot");
    }
    run.configurationIndex = now.latestIndex();
  }

  private void offered(RunningServer run, String leader, InstallSnapshot install, Effects effects) {
    if (install.getMeta().getIndex() < run.commitIndex) {
      reach.count("older install ignored");
    }
    boolean asked = install.getData().isEmpty() && install.getMeta().getSize() > 0;
    for (Effect.SendNow sent : effects.of(Effect.SendNow.class)) {
      InstallSnapshotReply reply = sent.envelope().getInstallSnapshotReply();
      if (asked && reply.getOffset() > 0) {
        reach.count("install resumed");
        if (!leader.equals(run.sender)) {
          reach.count("install resumed by another leader");
        }
      }
    }
    run.sender = leader;
  }

  @Override
  public void sent(Envelope message) {
    RunningServer run = runs.get(message.getFrom());
    if (run == null) {
      return;
    }
    if (message.hasInstallSnapshot()) {
      InstallSnapshot install = message.getInstallSnapshot();
      ends.put(install.getMeta().getId(), install.getMeta().getIndex());
      run.sendingTo.add(message.getTo());
    } else if (message.hasInstallSnapshotReply()
        && message.getInstallSnapshotReply().getInstalled()) {
      installed(run, message);
    }
  }

  private void installed(RunningServer run, Envelope message) {
    String server = message.getFrom();
    Long end = ends.get(message.getInstallSnapshotReply().getId());
    if (end == null) {
      throw new Violation(
          "InstalledIsThere", server + " reports a snapshot that no server has sent");
    }
    logs.installed(server, message.getTerm(), end);
    members.installed(server, message.getTerm(), end);
    RunningServer leader = runs.get(message.getTo());
    if (leader != null) {
      leader.sendingTo.remove(server);
    }
    if (run.restoring != null && run.restoring.getIndex() == end) {
      reach.count("install finished");
      if (logs.lastIndex(server) > end) {
        reach.count("install that kept later log entries");
      }
      run.restoring = null;
    }
  }

  @Override
  public void crashed(String server) {
    RunningServer run = runs.remove(server);
    if (run == null) {
      return;
    }
    long now = run.host.loop("snapshot").now();
    run.durable.values().removeIf(at -> at > now);
    mustBeThere.put(server, run.newest());
    uncut.put(server, run.uncut);
    if (!run.sendingTo.isEmpty()) {
      reach.count("leader crashed while it sent a snapshot");
    }
    if (run.receiving != null) {
      reach.count("server crashed while it received a snapshot");
    }
    if (run.restoring != null) {
      reach.count("server crashed while it restored a snapshot");
    }
  }

  @Override
  public void diskReplaced(String server) {
    mustBeThere.remove(server);
    uncut.remove(server);
  }

  /** Returns the last index of the newest snapshot that this server has; 0 if it has none. */
  long newest(String server) {
    RunningServer run = runs.get(server);
    return run == null ? 0 : run.newest();
  }
}
