package io.raftlessons.testing;

import io.raftlessons.replication.StateMachine.Command;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A log with a cut, and the outcome of its plain run, with which each {@link Variation} must agree.
 */
final class Trial {
  /** How often a snapshot must be rewritten with the same outcome before its bytes count. */
  private static final int REWRITES = 20;

  final Subject<?> subject;
  final List<Command> log;

  /** The commands before the cut. The variations take their snapshot or restart at the cut. */
  final List<Command> head;

  final List<Command> tail;
  final Outcome atCut;
  final Outcome atEnd;

  /** The wall-clock time at which the plain run began. */
  final long startMillis = System.currentTimeMillis();

  /** The outcome of applying commands one at a time to a new machine. */
  static final class Outcome {
    final long index;
    final Map<Long, byte[]> results;
    final Object state;
    final byte[] snapshot;

    private Outcome(Subject<?> subject, List<Command> commands) {
      index = commands.isEmpty() ? 0 : commands.get(commands.size() - 1).index();
      try (MachineReplica<?> replica = subject.open()) {
        replica.apply(commands);
        results = replica.results();
        state = replica.state();
        snapshot = replica.snapshot();
      }
    }

    InputStream stream() {
      return new ByteArrayInputStream(snapshot);
    }
  }

  /** Runs the log plainly. Throws a {@link Mismatch} if the machine fails even then. */
  Trial(Subject<?> subject, List<Command> log, int cut) {
    this.subject = subject;
    this.log = log;
    head = log.subList(0, cut);
    tail = log.subList(cut, log.size());
    atEnd = new Outcome(subject, log);
    atCut = tail.isEmpty() ? atEnd : new Outcome(subject, head);
  }

  /** Requires that the replica has returned the results of the plain run, and has its state. */
  void expect(MachineReplica<?> replica, Outcome expected) {
    replica
        .results()
        .forEach(
            (index, result) -> {
              byte[] plain = Objects.requireNonNull(atEnd.results.get(index));
              if (!Arrays.equals(result, plain)) {
                throw new Mismatch(
                    "command "
                        + index
                        + " returned "
                        + Values.difference(Values.text(result), Values.text(plain)));
              }
            });
    Object state = replica.state();
    if (!state.equals(expected.state)) {
      throw new Mismatch(
          "the state at index "
              + expected.index
              + " is "
              + Values.difference(state, expected.state));
    }
  }

  /**
   * Restores a snapshot of the cut, applies the tail, and compares the replica after both steps.
   */
  void continueFrom(MachineReplica<?> replica, InputStream snapshot) {
    replica.restore(snapshot, atCut.index);
    expect(replica, atCut);
    applyAfter(replica, atCut.index);
  }

  /** Applies the commands after this index, and compares the replica with the plain run. */
  void applyAfter(MachineReplica<?> replica, long index) {
    replica.apply(log.stream().filter(command -> command.index() > index).toList());
    expect(replica, atEnd);
  }

  /**
   * Compares the snapshots of two machines with the same history, if there is no state function.
   * Right snapshots may differ in a date or in their order. So a difference counts only if it
   * survives a restore every time, and is more than another order of the same bytes.
   */
  void expectSameContent(byte[] snapshot, Outcome expected) {
    if (subject.state() != null || Arrays.equals(snapshot, expected.snapshot)) {
      return;
    }
    byte[] plain = rewritten(expected.snapshot, expected.index);
    for (int i = 0; i < REWRITES; i++) {
      if (Arrays.equals(plain, rewritten(snapshot, expected.index))
          || !Arrays.equals(plain, rewritten(expected.snapshot, expected.index))) {
        return;
      }
    }
    throw new Mismatch(
        "the snapshot of index "
            + expected.index
            + " contains "
            + Values.difference(Values.text(snapshot), Values.text(expected.snapshot)));
  }

  /** Restores the snapshot into a new machine, and returns the sorted bytes of a new snapshot. */
  private byte[] rewritten(byte[] snapshot, long index) {
    try (MachineReplica<?> replica = subject.open()) {
      replica.restore(new ByteArrayInputStream(snapshot), index);
      byte[] bytes = replica.snapshot();
      Arrays.sort(bytes);
      return bytes;
    }
  }
}
