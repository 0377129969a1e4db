package io.raftlessons.replication;

import io.raftlessons.replication.DurableStateMachine.Checkpoint;
import io.raftlessons.replication.StateMachine.Command;
import io.raftlessons.runtime.Reasons;
import io.raftlessons.runtime.StableStore;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.HardState;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A state machine with the place in the log at which it resumes. Only a {@link DurableStateMachine}
 * resumes after the beginning. This class is for the server classes of the lessons.
 *
 * <p>A server applies committed entries before its own log has synced them, so the checkpoint may
 * be ahead of the log after a crash. The server therefore takes no commit index from a checkpoint.
 * It goes through the committed entries as always, and skips those that the machine has.
 */
public final class MachineCursor {
  private static final Logger LOG = LoggerFactory.getLogger(MachineCursor.class);

  private final StateMachine machine;
  private final long directoryId;

  /** The checkpoint at the start or of the last restore. Only the apply loop changes it. */
  private volatile Checkpoint resumed;

  /** The refusal to store because the state contradicts the group's log; null until it does. */
  private volatile @Nullable String divergence;

  /** Whether this server has passed a command or a snapshot to the machine. */
  private volatile boolean machineUsed;

  /** Creates the cursor of a machine that is not durable. */
  MachineCursor(StateMachine machine) {
    this(machine, 0, Checkpoint.NONE);
  }

  private MachineCursor(StateMachine machine, long directoryId, Checkpoint resumed) {
    this.machine = machine;
    this.directoryId = directoryId;
    this.resumed = resumed;
  }

  /**
   * Reads the checkpoint of a durable machine, and gives a new data directory its id. This method
   * may block. Call it before anything else changes the stores or the machine.
   *
   * @throws IOException also if the machine has stored its state with another directory, or if the
   *     server has stopped earlier in order to keep this state
   */
  public static MachineCursor open(StateMachine machine, StableStore stable, RandomGenerator random)
      throws IOException {
    if (!(machine instanceof DurableStateMachine durable)) {
      return new MachineCursor(machine);
    }
    Checkpoint stored = checkpointOf(durable);
    if (stored == null || !isValid(stored)) {
      throw new IOException(
          "the state machine returned the invalid checkpoint "
              + stored
              + ". Store all three numbers of a checkpoint, and return Checkpoint.NONE for an"
              + " empty state");
    }
    HardState state = stable.load();
    if (stored.index() > 0 && stored.directoryId() != state.getStorage()) {
      throw new IOException(
          "the state machine has stored its state up to index "
              + stored.index()
              + " with another data directory: the directory was emptied or replaced, or the state"
              + " belongs to another server or group. Start the server with the directory and the"
              + " state that belong together. If that directory is lost and the group has a leader,"
              + " remove this server, and add it with a new directory and an empty state. Keep the"
              + " old directory and the old state until a read at the leader shows all your data");
    }
    RefusedState refused = RefusedState.parse(state.getRefused()).orElse(null);
    if (RefusedState.at(stored).equals(refused)) {
      throw new IOException(state.getRefused());
    }
    if (refused != null) { // the refused state was replaced
      state = state.toBuilder().clearRefused().build();
      stable.save(state);
    }
    while (state.getStorage() == 0) {
      state = state.toBuilder().setStorage(random.nextLong()).build();
      stable.save(state);
    }
    return new MachineCursor(machine, state.getStorage(), stored);
  }

  private static @Nullable Checkpoint checkpointOf(DurableStateMachine durable) throws IOException {
    AtomicReference<@Nullable Checkpoint> stored = new AtomicReference<>();
    MachineGuard.run(() -> stored.set(durable.checkpoint()));
    return stored.get();
  }

  private static boolean isValid(Checkpoint stored) {
    return stored.index() > 0
        ? stored.term() > 0 && stored.directoryId() != 0
        : stored.index() >= Checkpoint.RESTORING.index() && stored.term() == 0;
  }

  /**
   * Refuses a state that is only partly restored. Call this after the restore at the start.
   *
   * @throws IOException if no snapshot has replaced such a state
   */
  public void requireComplete() throws IOException {
    if (resumed.index() == Checkpoint.RESTORING.index()) {
      throw new IOException(
          "the state machine was interrupted in a restore, and the data directory has no usable"
              + " snapshot. Check that this is the server's directory. If so, move the incomplete"
              + " state aside, and start the server with an empty state");
    }
  }

  /**
   * Returns whether the machine has resumed at or after a committed entry. Terms never decrease
   * along a log, so an entry of a later term cannot precede the checkpoint.
   */
  public boolean includes(long index, long term) {
    return index == resumed.index()
        ? term == resumed.term()
        : index < resumed.index() && term <= resumed.term();
  }

  /** Returns whether the machine has resumed with the effects of entries after this index. */
  boolean isAheadOf(long index) {
    return resumed.index() > index;
  }

  /** Returns whether an entry follows the place at which the machine has resumed. */
  boolean isNew(Entry entry) {
    return entry.getIndex() > resumed.index();
  }

  /**
   * Returns commands from {@code from} on that the machine will skip, with only index and term, so
   * that the store need not read them. The result is empty if the store knows no such commands. The
   * entry of the checkpoint is never among them, because a snapshot needs its time.
   */
  List<Entry> skipped(LogStore store, long from) throws IOException {
    CommandRun run = store.commandRunAt(from).orElse(null);
    if (run == null || !isAheadOf(run.lastIndex()) || !includes(run.lastIndex(), run.term())) {
      return List.of();
    }
    Entry.Builder command = Entry.newBuilder().setType(Entry.Type.COMMAND).setTerm(run.term());
    return LongStream.rangeClosed(from, run.lastIndex())
        .mapToObj(index -> command.setIndex(index).build())
        .toList();
  }

  /** Refuses a committed entry if the machine has the effect of another entry in its place. */
  void requireSameHistory(Entry entry) {
    if (!isNew(entry) && !includes(entry.getIndex(), entry.getTerm())) {
      throw diverged(
          "the group has committed entry " + entry.getIndex() + " of term " + entry.getTerm());
    }
  }

  /**
   * Refuses an election in a term that the machine has already seen. A server on an old copy of its
   * directory can repeat a term, and its new entries would be skipped like the old ones.
   */
  void requireNewTerm(long leaderTerm) {
    if (leaderTerm <= resumed.term()) {
      throw diverged("this server was elected in term " + leaderTerm + " afterwards");
    }
  }

  private IllegalStateException diverged(String evidence) {
    Checkpoint state = resumed;
    String reason =
        "the state machine has stored its state up to index "
            + state.index()
            + " of term "
            + state.term()
            + ", but "
            + evidence
            + ". The group has lost entries of that state, through recoverCluster or an old copy of"
            + " a data directory. Keep the state, which may be their only copy. To continue without"
            + " these entries, start the server with its directory and an empty state";
    divergence = RefusedState.at(state).refusal(reason);
    return new IllegalStateException(reason);
  }

  /** Returns whether the machine has turned out to contain entries that the group has lost. */
  boolean hasDiverged() {
    return divergence != null;
  }

  /**
   * Makes {@link #open} refuse a state that {@link #hasDiverged}. Otherwise a snapshot of the group
   * could replace that state after a restart. Call this method on the I/O loop of a stopped server.
   */
  void storeRefusal(StableStore stable) throws IOException {
    HardState state = stable.load();
    if (state.getRefused().isEmpty()) { // a refusal of the directory must outlast the state
      stable.save(state.toBuilder().setRefused(divergence).build());
    }
  }

  /** Applies the commands among the entries that end with {@code last}. */
  List<byte[]> apply(List<Command> commands, Entry last) {
    if (!machineUsed && !commands.isEmpty()) {
      machineUsed = true;
    }
    if (machine instanceof DurableStateMachine durable && isNew(last)) {
      // Also without commands: a checkpoint behind the next snapshot would cost a restore.
      return durable.apply(commands, new Checkpoint(last.getIndex(), last.getTerm(), directoryId));
    }
    return commands.isEmpty() ? List.of() : machine.apply(commands);
  }

  /** Restores the snapshot that ends with this entry, unless the machine includes the entry. */
  public void restore(long index, long term, MachineRestore state) throws IOException {
    machineUsed = true;
    if (machine instanceof DurableStateMachine durable) {
      new RestoreTarget(durable, new Checkpoint(index, term, directoryId)).restoreFrom(state);
    } else {
      state.into(machine);
    }
  }

  /** Returns whether this server has passed a command or a snapshot to the machine. */
  public boolean hasUsedMachine() {
    return machineUsed;
  }

  StateMachine machine() {
    return machine;
  }

  /** Adds the checkpoint to the call of a {@link MachineRestore}, which knows only the content. */
  private final class RestoreTarget implements StateMachine {
    private final DurableStateMachine durable;
    private final Checkpoint at;
    private boolean hasStoredCheckpoint;

    RestoreTarget(DurableStateMachine durable, Checkpoint at) {
      this.durable = durable;
      this.at = at;
    }

    void restoreFrom(MachineRestore state) throws IOException {
      try {
        state.into(this);
      } catch (Throwable e) {
        if (hasStoredCheckpoint) {
          withdrawCheckpoint(e);
        }
        throw e;
      }
    }

    /**
     * Marks the state as incomplete. The machine has returned from a restore that failed, so it has
     * swallowed a failed read. The next start would take a part of the state for the whole.
     */
    private void withdrawCheckpoint(Throwable failure) {
      try {
        MachineGuard.run(() -> durable.apply(new ArrayList<>(), Checkpoint.RESTORING));
      } catch (Throwable e) {
        LOG.error(
            "the state machine has stored the checkpoint {} although its restore failed ({}), and"
                + " cannot store Checkpoint.RESTORING in its place. Its state may be incomplete."
                + " Move that state aside, and start the server with an empty state",
            at.index(),
            Reasons.of(failure),
            e);
      }
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      if (!includes(at.index(), at.term())) {
        durable.restore(snapshot, at);
        hasStoredCheckpoint = true;
        resumed = at;
      }
    }

    @Override
    public List<byte[]> apply(List<Command> batch) {
      return durable.apply(batch);
    }

    @Override
    public Snapshot snapshot() {
      return durable.snapshot();
    }
  }
}
