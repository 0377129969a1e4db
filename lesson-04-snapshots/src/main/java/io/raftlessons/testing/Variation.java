package io.raftlessons.testing;

import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.Optional;

/**
 * The ways in which a server may apply a log. Simple ways come first, so that the first one that
 * fails points to the cause.
 */
enum Variation {
  PLAIN(
      "With one command at a time",
      "the machine breaks a rule of StateMachine. apply() must return one result for each command, even for an invalid one, and must change neither commands nor earlier results. writeTo() must close its outermost stream. The generator must return only commands that this version knows") {
    @Override
    void play(Trial trial, MachineReplica<?> replica) {
      // The trial has already made the plain run.
    }
  },

  OTHER_INSTANCE(
      "On another instance",
      "the machine depends on more than its commands: on a clock, random numbers, identity hash codes or a static field") {
    @Override
    void play(Trial trial, MachineReplica<?> replica) {
      try (MachineReplica<?> other = trial.subject.open()) {
        replica.apply(trial.head);
        other.apply(trial.log);
        trial.expect(replica, trial.atCut);
        replica.apply(trial.tail);
        trial.expect(other, trial.atEnd);
        trial.expect(replica, trial.atEnd);
        trial.expectSameContent(other.snapshot(), trial.atEnd);
      }
    }
  },

  BATCHES(
      "With several commands in a batch",
      "apply() depends on where a batch begins or ends, but each server forms its own batches") {
    @Override
    void play(Trial trial, MachineReplica<?> replica) {
      replica.applyBatch(trial.head);
      replica.applyBatch(trial.tail);
      trial.expect(replica, trial.atEnd);
    }
  },

  SNAPSHOT(
      "After the machine took a snapshot at index #",
      "snapshot(), writeTo() or release() changes the state") {
    @Override
    void play(Trial trial, MachineReplica<?> replica) {
      replica.apply(trial.head);
      replica.snapshot();
      replica.apply(trial.tail);
      trial.expect(replica, trial.atEnd);
    }
  },

  RESTORE(
      "After a new machine restored the snapshot of index #",
      "the snapshot loses part of the state. Look for a missing field, a buffer that writeTo() does not close, a number or text that does not fit its format, or a dependence on the order of a hash table") {
    @Override
    void play(Trial trial, MachineReplica<?> replica) {
      trial.continueFrom(replica, trial.atCut.stream());
    }
  },

  SHORT_READS(
      "After the snapshot of index # arrived a few bytes at a time",
      "restore() relies on available(), or expects read() to fill its array. Use readFully() or readNBytes()") {
    @Override
    void play(Trial trial, MachineReplica<?> replica) {
      trial.continueFrom(replica, Streams.slow(trial.atCut.snapshot));
    }
  },

  RESTORE_INTO_USED(
      "After a used machine restored the snapshot of index #",
      "restore() keeps part of the old state, such as entries, a missing field, a cache or the order of a hash table. It must replace the whole state") {
    @Override
    void play(Trial trial, MachineReplica<?> replica) {
      // A follower jumps forward to the leader's snapshot, and Raft.restore returns to older state.
      replica.apply(trial.head.subList(0, (trial.head.size() + 1) / 2));
      trial.continueFrom(replica, trial.atCut.stream());
      trial.continueFrom(replica, trial.atCut.stream());
    }
  },

  LATE_WRITE(
      "After the snapshot of index # was written late, on another thread",
      "the snapshot contains the effect of a later command: a frozen view must not change, so copy the state in snapshot(), also its mutable values") {
    @Override
    void play(Trial trial, MachineReplica<?> replica) {
      replica.apply(trial.head);
      byte[] snapshot = replica.snapshotBeside(() -> replica.apply(trial.tail));
      trial.expect(replica, trial.atEnd);
      try (MachineReplica<?> other = trial.subject.open()) {
        trial.continueFrom(other, new ByteArrayInputStream(snapshot));
      }
      trial.expectSameContent(snapshot, trial.atCut);
    }
  },

  WRITE_AFTER_RESTORE(
      "After the snapshot of index # was written following a restore",
      "restore() changes data that an open frozen view still uses. Let restore() build new objects") {
    @Override
    void play(Trial trial, MachineReplica<?> replica) {
      replica.apply(trial.head);
      byte[] snapshot =
          replica.snapshotBeside(() -> replica.restore(trial.atEnd.stream(), trial.atEnd.index));
      try (MachineReplica<?> other = trial.subject.open()) {
        trial.continueFrom(other, new ByteArrayInputStream(snapshot));
      }
    }
  },

  REPEATED_SNAPSHOTS(
      "After several snapshots up to index #, of which some failed",
      "a snapshot depends on an earlier snapshot or restore. Each snapshot must contain the whole state, and the server may release a view without writing it") {
    @Override
    void play(Trial trial, MachineReplica<?> replica) {
      int half = trial.head.size() / 2;
      replica.apply(trial.head.subList(0, half));
      replica.snapshot();
      replica.apply(trial.head.subList(half, trial.head.size()));
      replica.failSnapshots();
      try (MachineReplica<?> other = trial.subject.open()) {
        other.restore(new ByteArrayInputStream(replica.snapshot()), trial.atCut.index);
        trial.applyAfter(replica, trial.atCut.index);
        trial.continueFrom(replica, new ByteArrayInputStream(other.snapshot()));
      }
    }
  },

  OTHER_REGION(
      "With another locale and time zone",
      "the machine uses the default locale or time zone, as String.format(), toUpperCase() and ZoneId.systemDefault() do. Pass Locale.ROOT or a fixed zone") {
    @Override
    void play(Trial trial, MachineReplica<?> replica) {
      // Turkish has a dotless i and a decimal comma, and Arabic has other digits. The two zones
      // are 25 hours apart, so they never have the same date.
      for (Region region :
          List.of(Region.of("tr-TR", "GMT+13:45"), Region.of("ar-EG", "GMT-11:15"))) {
        try (MachineReplica<?> foreign = new MachineReplica<>(trial.subject, region)) {
          foreign.apply(trial.head);
          trial.expect(foreign, trial.atCut);
          byte[] snapshot = foreign.snapshot();
          trial.continueFrom(foreign, trial.atCut.stream());
          trial.continueFrom(replica, new ByteArrayInputStream(snapshot));
        }
      }
    }
  },

  RESTART(
      "After a restart at index #",
      "the checkpoint does not match the stored state, or a field is not loaded. Implement DurableStateMachine, and store each checkpoint with the state, also that of an empty batch") {
    @Override
    void play(Trial trial, MachineReplica<?> replica) {
      replica.applyBatch(trial.head);
      trial.applyAfter(replica, replica.restart());
      replica.skipTo(trial.atEnd.index + 1);
      trial.applyAfter(replica, replica.restart());
    }
  },

  RESTART_AFTER_RESTORE(
      "After a failed and a complete restore of index #, each with a restart",
      "restore() does not store the state and the given checkpoint in one atomic step") {
    @Override
    void play(Trial trial, MachineReplica<?> replica) {
      replica.apply(trial.head.subList(0, trial.head.size() / 2));
      replica.failRestore(trial.atCut.snapshot, trial.atCut.index);
      long stored = replica.restart();
      if (stored >= 0) {
        trial.applyAfter(replica, stored);
      }
      replica.restore(trial.atCut.stream(), trial.atCut.index);
      trial.applyAfter(replica, replica.restart());
    }
  },

  NEXT_VERSION(
      "In the next version",
      "the next version gives an existing command another meaning. Keep the old meaning, and add a command for the new one") {
    @Override
    void play(Trial trial, MachineReplica<?> replica) {
      try (MachineReplica<?> next = trial.subject.openNext()) {
        trial.applyAfter(next, 0);
      }
    }
  },

  SNAPSHOT_TO_NEXT_VERSION(
      "After the next version restored this version's snapshot of index #",
      "the next version must still read the old format of snapshots") {
    @Override
    void play(Trial trial, MachineReplica<?> replica) {
      try (MachineReplica<?> next = trial.subject.openNext()) {
        trial.continueFrom(next, trial.atCut.stream());
      }
    }
  },

  SNAPSHOT_FROM_NEXT_VERSION(
      "After this version restored the next version's snapshot of index #",
      "the next version must write the old format of snapshots until a new command needs the new one") {
    @Override
    void play(Trial trial, MachineReplica<?> replica) {
      try (MachineReplica<?> next = trial.subject.openNext()) {
        next.apply(trial.head);
        trial.continueFrom(replica, new ByteArrayInputStream(next.snapshot()));
      }
    }
  },

  LATER(
      "When the same log was applied later",
      "the machine reads a clock or random numbers. Use Command.timeMillis(), and put random values into the command") {
    @Override
    void play(Trial trial, MachineReplica<?> replica) {
      replica.apply(trial.log);
      trial.expect(replica, trial.atEnd);
      trial.expectSameContent(replica.snapshot(), trial.atEnd);
    }
  };

  /** The start of the report, with # in place of the index of the cut. */
  private final String situation;

  private final String likelyCause;

  Variation(String situation, String likelyCause) {
    this.situation = situation;
    this.likelyCause = likelyCause;
  }

  /** Applies the log to an empty replica, and throws a {@link Mismatch} at the first difference. */
  abstract void play(Trial trial, MachineReplica<?> replica);

  Optional<Failure> check(Trial trial) {
    if (!appliesTo(trial.subject)) {
      return Optional.empty();
    }
    try (MachineReplica<?> replica = trial.subject.open()) {
      play(trial, replica);
      return Optional.empty();
    } catch (Mismatch mismatch) {
      return Optional.of(new Failure(this, trial.log, trial.head.size(), mismatch));
    }
  }

  private boolean appliesTo(Subject<?> subject) {
    return switch (this) {
      case RESTART, RESTART_AFTER_RESTORE -> subject.isStored();
      case NEXT_VERSION, SNAPSHOT_TO_NEXT_VERSION, SNAPSHOT_FROM_NEXT_VERSION ->
          subject.next() != null;
      default -> true;
    };
  }

  String situation(long index) {
    return situation.replace("#", Long.toString(index));
  }

  String likelyCause() {
    return likelyCause;
  }
}
