package io.raftlessons.snapshots;

import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MembershipNode;
import io.raftlessons.replication.LogStore;
import io.raftlessons.runtime.StableStore;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * Starts a new group with the state of another group, which is taken from a snapshot. In contrast,
 * {@link MembershipNode#bootstrapCluster} starts a group with an empty state. This class is for
 * programs that call {@link Raft#create}. Other programs call {@link RaftBuilder#openFromBackup}.
 *
 * <p>The log of the new group continues after the index of the snapshot, in later terms. Apart from
 * that, the groups have nothing in common. The new group does not contain anything that the old one
 * committed after the snapshot. If the old group may still be running, give the new one another
 * fingerprint ({@code RaftConfig.cluster}). Otherwise a server could accept messages from both
 * groups.
 *
 * <p>The server follows only a leader whose group began with the same snapshot. If other servers
 * form a group without that snapshot, the two sides stay apart, and both log a warning.
 */
public final class SnapshotBootstrap {
  /**
   * The lowest index of an imported snapshot. A bootstrap writes index 1, and a leader would take
   * that entry as proof that a follower has the imported state.
   */
  private static final long LOWEST_INDEX = 2;

  private SnapshotBootstrap() {}

  /**
   * Gives a server that has never run its snapshot and its first configuration, before it starts.
   * Do this for every voter with the same snapshot and configuration. This method may block. If it
   * fails or the process crashes, call it again unless {@link Raft#hasExistingState} is true. No
   * server starts on stores with an unfinished import.
   *
   * @param from the snapshot. Its index, term, time and content are used, but not its configuration
   * @throws IOException also if the content does not have the size and checksum in the meta
   * @throws IllegalArgumentException if the configuration is invalid; the message gives the reason
   * @throws IllegalStateException if the server already has a state
   * @return the meta of the snapshot from which the server will start
   */
  public static SnapshotMeta bootstrap(
      StableStore stable,
      LogStore log,
      SnapshotStore snapshots,
      Configuration first,
      SnapshotSource from)
      throws IOException {
    Stores stores = Stores.checked(log, stable, snapshots);
    if (stores.hasState()) {
      throw new IllegalStateException(
          "this server already has a state: start a group only on servers that have never run");
    }
    SnapshotMeta stored = new BackupImport(from.meta(), from.stream()).intoEmpty(stores, first);
    // A term counts as state, so a refused backup could not be repeated if the term came first.
    new Restart(Optional.of(stored), List.of()).enterTerm(stores.stable());
    return stored;
  }

  /**
   * Returns the meta, without an id, of the snapshot with which a new group begins.
   *
   * @throws IllegalArgumentException if the configuration is invalid
   */
  static SnapshotMeta firstSnapshot(SnapshotMeta source, Configuration first) {
    // Raft.restore needs no term and accepts the index 0, so a saved meta may lack both.
    long index = Math.max(LOWEST_INDEX, source.getIndex());
    return SnapshotMeta.newBuilder()
        .setIndex(index)
        .setTerm(Math.max(1, source.getTerm()))
        .setTime(source.getTime())
        .setConfiguration(joiningAt(index, first))
        .setConfigurationIndex(index)
        .setSize(source.getSize())
        .setChecksum(source.getChecksum())
        .build();
  }

  /**
   * Returns the group id with which an importing server starts. Its upper half, the origin,
   * identifies the state, and the first leader chooses the lower half. Servers of different
   * versions compare their origins, so this computation must never change.
   */
  static long groupId(SnapshotMeta first) {
    // Replicas can write one state as different bytes, so the last entry identifies the state.
    // Without its time, entries of different groups look alike, and only the content can decide.
    long content = first.getTime() == 0 ? first.getChecksum() : 0;
    SnapshotMeta state =
        SnapshotMeta.newBuilder()
            .setIndex(first.getIndex())
            .setTerm(first.getTerm())
            .setTime(first.getTime())
            .setChecksum(content)
            .build();
    CRC32 origin = new CRC32();
    origin.update(state.toByteArray());
    return Math.max(1, origin.getValue()) << Integer.SIZE; // The id 0 would admit any leader.
  }

  /**
   * Returns a configuration whose servers join at the index, and have no disk ids of another group.
   * A server does not campaign with a configuration from before it joined. So a bootstrapped member
   * that has taken the id of this group cannot lead until it has the snapshot.
   */
  private static Configuration joiningAt(long index, Configuration first) {
    Configurations.problem(first)
        .ifPresent(
            problem -> {
              throw new IllegalArgumentException(problem);
            });
    Configuration.Builder configuration = first.toBuilder();
    configuration.getServersBuilderList().forEach(server -> server.clearStorage().setJoined(index));
    return configuration.build();
  }
}
