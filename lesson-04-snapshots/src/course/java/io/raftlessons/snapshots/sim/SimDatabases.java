package io.raftlessons.snapshots.sim;

import io.raftlessons.replication.DurableStateMachine;
import io.raftlessons.replication.DurableStateMachine.Checkpoint;
import io.raftlessons.replication.ReleasableSnapshot;
import io.raftlessons.sim.Check;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.sim.Violation;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Gives each server a database that outlives a crash, but may lose its last transactions. Each
 * transaction must leave the committed state of its checkpoint, so only the checkpoints are kept.
 */
final class SimDatabases implements Check {
  private final SimWorld world;
  private final SimRandom random;

  /** For each server, the checkpoints of its transactions. The first one is always NONE. */
  private final Map<String, List<Checkpoint>> transactions = new TreeMap<>();

  SimDatabases(SimWorld world) {
    this.world = world;
    random = world.splitRandom();
  }

  /**
   * Loads what a crash has left of a server's database into its new state machine.
   *
   * @param lastLogIndex the last index in the server's log store; 0 if the store is empty
   */
  DurableStateMachine open(CheckedMachine checked, long lastLogIndex) throws IOException {
    List<Checkpoint> kept =
        transactions.computeIfAbsent(
            checked.server(), server -> new ArrayList<>(List.of(Checkpoint.NONE)));
    loseLastTransactions(kept);
    Database database = new Database(checked, kept);
    long index = database.checkpoint().index();
    if (index > 0) {
      checked.restore(new ByteArrayInputStream(checked.states().state(index)));
    }
    if (lastLogIndex > 0 && index > lastLogIndex) {
      world.reach().count("database ahead of the synced log");
    }
    return database;
  }

  private void loseLastTransactions(List<Checkpoint> kept) {
    int restore = kept.lastIndexOf(Checkpoint.RESTORING);
    if (restore > 0 && random.chance(0.2)) {
      kept.subList(restore + 1, kept.size()).clear();
      world.reach().count("database left in the middle of a restore");
    } else if (kept.size() > 1 && random.chance(0.3)) {
      kept.subList(1 + random.nextInt(kept.size() - 1), kept.size()).clear();
      world.reach().count("database lost its last writes");
    }
  }

  @Override
  public void diskReplaced(String server) {
    transactions.remove(server);
  }

  private final class Database implements DurableStateMachine {
    private final CheckedMachine checked;
    private final List<Checkpoint> kept;
    private int openViews;

    Database(CheckedMachine checked, List<Checkpoint> kept) {
      this.checked = checked;
      this.kept = kept;
    }

    @Override
    public Checkpoint checkpoint() {
      return kept.get(kept.size() - 1);
    }

    @Override
    public List<byte[]> apply(List<Command> batch, Checkpoint next) {
      demand(!checkpoint().equals(Checkpoint.RESTORING), "is used although it is half restored");
      List<byte[]> results = batch.isEmpty() ? List.of() : checked.apply(batch);
      commit(next);
      return results;
    }

    @Override
    public void restore(InputStream snapshot, Checkpoint next) throws IOException {
      demand(next.index() > checkpoint().index(), "is restored although it is not behind");
      kept.add(Checkpoint.RESTORING);
      checked.restore(snapshot);
      commit(next);
    }

    private void commit(Checkpoint next) {
      demand(next.index() > checkpoint().index(), "gets entry " + next.index() + " again");
      checked.states().demandPast(checked.server(), next.index(), checked.machine());
      kept.add(next);
    }

    @Override
    public Snapshot snapshot() {
      demand(++openViews == 1, "has a view that was not released");
      Snapshot view = checked.snapshot();
      return new ReleasableSnapshot() {
        @Override
        public void writeTo(OutputStream out) throws IOException {
          demand(openViews == 1, "has a view that is written after its release");
          view.writeTo(out);
        }

        @Override
        public void release() {
          demand(--openViews == 0, "has a view that is released twice");
        }
      };
    }

    private void demand(boolean condition, String otherwise) {
      if (!condition) {
        world.violated(
            new Violation("StoredState", "the database of " + checked.server() + " " + otherwise));
      }
    }
  }
}
