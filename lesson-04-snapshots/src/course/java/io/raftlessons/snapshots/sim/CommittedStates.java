package io.raftlessons.snapshots.sim;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.core.Effects;
import io.raftlessons.core.RaftCore;
import io.raftlessons.replication.LogEffect;
import io.raftlessons.replication.StateMachine.Command;
import io.raftlessons.replication.sim.CountingMachine;
import io.raftlessons.replication.sim.LogChecks;
import io.raftlessons.sim.Check;
import io.raftlessons.sim.Violation;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.RestorePart;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Knows the correct state of a state machine at every index. A model computes the correct states.
 * It applies all committed entries from the first one on, and never uses a snapshot of a server.
 */
final class CommittedStates implements Check {
  private final List<Entry> entries = new ArrayList<>();
  private final List<byte[]> results = new ArrayList<>();
  private final CountingMachine model = new CountingMachine();

  /**
   * The count and hash of the model after each number of entries; see {@link CountingMachine#past}.
   */
  private final List<byte[]> pasts = new ArrayList<>(List.of(model.past()));

  /**
   * For each number of commands, the first index at which a state machine has applied that many.
   */
  private final NavigableMap<Long, Long> indexes = new TreeMap<>();

  /** The complete states that were computed so far, by index. */
  private final NavigableMap<Long, byte[]> states = new TreeMap<>();

  /** The states that users have restored, by the index of the last part. */
  private final NavigableMap<Long, byte[]> replacements = new TreeMap<>();

  /** The content of an unfinished restore so far. */
  private final ByteArrayOutputStream parts = new ByteArrayOutputStream();

  private long lastPart;

  private final LogChecks logs;

  /**
   * @param logs learns from this object at which indexes the number of commands jumps
   */
  CommittedStates(LogChecks logs) {
    this.logs = logs;
    indexes.put(0L, 0L);
  }

  @Override
  public void stepped(String server, RaftCore core, Object input, Effects effects) {
    for (LogEffect.Apply apply : effects.of(LogEffect.Apply.class)) {
      for (Entry entry : apply.entries()) {
        if (entry.getIndex() == entries.size() + 1) {
          entries.add(entry);
          if (entry.getType() == Entry.Type.RESTORE) {
            part(entry);
          }
          results.add(applyTo(model, entry));
          pasts.add(model.past());
          indexes.putIfAbsent(model.count(), entry.getIndex());
        }
      }
    }
  }

  /** Adds a part of a restore, and checks that it directly follows the previous part. */
  private void part(Entry entry) {
    RestorePart part = parsed(entry);
    if (part.getOffset() == 0) {
      parts.reset();
    } else if (part.getOffset() != parts.size() || lastPart != entry.getIndex() - 1) {
      throw new Violation(
          "PartsAreTogether",
          "entry "
              + entry.getIndex()
              + " has the part at byte "
              + part.getOffset()
              + " out of order");
    }
    parts.writeBytes(part.getData().toByteArray());
    lastPart = entry.getIndex();
    if (parts.size() == part.getMeta().getSize()) {
      byte[] state = parts.toByteArray();
      replacements.put(entry.getIndex(), state);
      logs.replaced(entry.getIndex(), CountingMachine.of(state).count());
    }
  }

  private static RestorePart parsed(Entry entry) {
    try {
      return RestorePart.parseFrom(entry.getData());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("entry " + entry.getIndex() + " is not a part", e);
    }
  }

  /** Returns the state that a user has restored at this index; null if there is none. */
  byte @Nullable [] replacement(long index) {
    return replacements.get(index);
  }

  /** Returns all states that users have restored. */
  Collection<byte[]> replacements() {
    return replacements.values();
  }

  /** Returns whether a snapshot that ends here would contain only some parts of a restore. */
  boolean isBetweenParts(long index) {
    return entry(index).getType() == Entry.Type.RESTORE && !replacements.containsKey(index);
  }

  /** Applies an entry, and returns its result, which is empty unless the entry is a command. */
  private byte[] applyTo(CountingMachine machine, Entry entry) {
    byte[] replacement = replacements.get(entry.getIndex());
    if (replacement != null) {
      restore(machine, replacement);
    } else if (entry.getType() == Entry.Type.COMMAND) {
      var command = new Command(entry.getIndex(), entry.getTime(), entry.getData().toByteArray());
      return machine.apply(List.of(command)).get(0);
    }
    return new byte[0];
  }

  /** Returns how many entries the most advanced state machine has got. */
  long last() {
    return entries.size();
  }

  byte[] result(long index) {
    return results.get((int) index - 1);
  }

  Entry entry(long index) {
    return entries.get((int) index - 1);
  }

  /** Checks that a state machine has applied exactly the committed entries up to {@code index}. */
  void demandPast(String server, long index, CountingMachine machine) {
    if (!Arrays.equals(machine.past(), pasts.get((int) index))) {
      throw new Violation(
          "AppliedIsCommittedPrefix",
          "the machine of " + server + " has not applied the committed entries up to " + index);
    }
  }

  /** Checks that a state machine has a committed state after it has restored a snapshot. */
  void demandState(String server, CountingMachine machine) {
    Long index = indexes.get(machine.count());
    if (index == null || !Arrays.equals(machine.state(), state(index))) {
      throw new Violation(
          "SnapshotIsCommittedPrefix",
          "the machine of " + server + " has restored a state that was never committed");
    }
  }

  /** Returns the whole state at an index, which is at most {@link #last}. */
  byte[] state(long index) {
    return states.computeIfAbsent(index, this::replay);
  }

  private byte[] replay(long index) {
    if (index == last()) {
      return model.state();
    }
    CountingMachine machine = new CountingMachine();
    Map.Entry<Long, byte[]> nearest = states.floorEntry(index);
    long from = 0;
    if (nearest != null) {
      from = nearest.getKey();
      restore(machine, nearest.getValue());
    }
    entries.subList((int) from, (int) index).forEach(entry -> applyTo(machine, entry));
    return machine.state();
  }

  private static void restore(CountingMachine machine, byte[] state) {
    try {
      machine.restore(new ByteArrayInputStream(state));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
