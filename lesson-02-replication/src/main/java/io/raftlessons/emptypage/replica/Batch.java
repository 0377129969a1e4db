package io.raftlessons.emptypage.replica;

import static io.raftlessons.emptypage.members.MemberServer.MAX_SERVERS;

import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.storage.SavedState;
import io.raftlessons.wire.plain.Wire.Packet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Group commit: collects the effects of many tasks, so that they share one save. No packet and no
 * answer leaves before that save. After a crash, no other server and no client has therefore heard
 * of a state that this server has lost.
 */
final class Batch {
  private final SavedState disk;
  private final List<Outbox> outboxes = new ArrayList<>(); // by receiver
  private final List<Runnable> answers = new ArrayList<>();

  // The state that Raft has last asked to save
  private Saved state;
  private Snapshot snapshot;

  // The saves of this process that have made the log longer, and their new entries
  private long saves;
  private long savedEntries;

  Batch(int me, SavedState disk, BiConsumer<Integer, Packet> network) {
    this.disk = disk;
    state = disk.saved();
    snapshot = disk.snapshot();
    for (int server = 0; server < MAX_SERVERS; server++) {
      int receiver = server;
      outboxes.add(new Outbox(me, packet -> network.accept(receiver, packet)));
    }
  }

  void saveLater(Saved state, Snapshot snapshot) {
    this.state = state;
    this.snapshot = snapshot;
  }

  void answerLater(Runnable answer) {
    answers.add(answer);
  }

  Outbox outbox(int receiver) {
    return outboxes.get(receiver);
  }

  /** Ends this batch, and begins the next one. */
  void flush() {
    save();
    outboxes.forEach(Outbox::flush);
    answers.forEach(Runnable::run);
    answers.clear();
  }

  private void save() {
    if (state.equals(disk.saved()) && snapshot.equals(disk.snapshot())) {
      return;
    }
    int oldLastIndex = lastIndexOnDisk();
    try {
      disk.save(state, snapshot);
    } catch (IOException e) {
      throw new UncheckedIOException(e); // ends the main loop before anything is confirmed
    }
    if (lastIndexOnDisk() > oldLastIndex) {
      saves++;
      savedEntries += lastIndexOnDisk() - oldLastIndex;
    }
  }

  private int lastIndexOnDisk() {
    return disk.snapshot().index() + disk.saved().log().size();
  }

  void tick() {
    outboxes.forEach(Outbox::tick);
  }

  Saved state() {
    return state;
  }

  Snapshot snapshot() {
    return snapshot;
  }

  long saves() {
    return saves;
  }

  long savedEntries() {
    return savedEntries;
  }
}
