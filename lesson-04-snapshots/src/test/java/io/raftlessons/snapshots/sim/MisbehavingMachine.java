package io.raftlessons.snapshots.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.replication.DurableStateMachine;
import io.raftlessons.replication.StateMachine;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Scanner;

/**
 * A state machine in memory that keeps its commands in a list. The machine may throw in the middle
 * of a batch or a restore, and reads snapshots with a {@link Scanner}, which swallows an
 * IOException.
 */
class MisbehavingMachine implements StateMachine {
  /** Runs before each command, and in each restore. It may throw anything, or take time. */
  private final Runnable mishap;

  List<String> commands = new ArrayList<>();

  MisbehavingMachine(Runnable mishap) {
    this.mishap = mishap;
  }

  @Override
  public List<byte[]> apply(List<Command> batch) {
    return applyTo(commands, batch);
  }

  final List<byte[]> applyTo(List<String> state, List<Command> batch) {
    for (Command command : batch) {
      mishap.run();
      state.add(new String(command.data(), UTF_8));
    }
    return Collections.nCopies(batch.size(), new byte[0]);
  }

  @Override
  public Snapshot snapshot() {
    byte[] state = String.join("\n", commands).getBytes(UTF_8);
    return Snapshot.frozen(Snapshot.ofData(out -> out.write(state)));
  }

  @Override
  public void restore(InputStream snapshot) {
    commands.clear();
    commands = read(snapshot);
  }

  final List<String> read(InputStream snapshot) {
    List<String> state = new ArrayList<>();
    new Scanner(snapshot, UTF_8).forEachRemaining(state::add);
    mishap.run();
    return state;
  }

  /** The same machine on a database, which outlives its server and rolls a failed call back. */
  static final class Database extends MisbehavingMachine implements DurableStateMachine {
    private Checkpoint stored = Checkpoint.NONE;

    Database(Runnable mishap) {
      super(mishap);
    }

    @Override
    public Checkpoint checkpoint() {
      return stored;
    }

    @Override
    public List<byte[]> apply(List<Command> batch, Checkpoint checkpoint) {
      List<String> transaction = new ArrayList<>();
      List<byte[]> results = applyTo(transaction, batch);
      commands.addAll(transaction);
      stored = checkpoint;
      return results;
    }

    @Override
    public void restore(InputStream snapshot, Checkpoint checkpoint) {
      commands = read(snapshot);
      stored = checkpoint;
    }
  }
}
