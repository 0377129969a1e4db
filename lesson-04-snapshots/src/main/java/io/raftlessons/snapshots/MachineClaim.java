package io.raftlessons.snapshots;

import io.raftlessons.replication.DurableStateMachine;
import io.raftlessons.replication.StateMachine;
import java.io.Closeable;
import java.lang.ref.WeakReference;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Reserves a state machine in memory for one server. Each server applies its log from the start, so
 * a second server would apply the commands to that machine twice.
 */
final class MachineClaim implements Closeable {
  /** Identifies a machine without keeping it alive, and without calling its {@code equals}. */
  private static final class Key extends WeakReference<StateMachine> {
    private final int hash;

    Key(StateMachine machine) {
      super(machine);
      hash = System.identityHashCode(machine);
    }

    @Override
    public boolean equals(Object other) {
      StateMachine machine = get();
      return other == this
          || (machine != null && other instanceof Key key && key.refersTo(machine));
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }

  /** The machines in memory that a server uses or has changed. */
  private static final Set<Key> CLAIMED = ConcurrentHashMap.newKeySet();

  private final Key key;

  /** Whether the claim outlasts its server. A failed start may be repeated with its machine. */
  private volatile BooleanSupplier isKept = () -> false;

  /**
   * @throws IllegalArgumentException if another server uses the machine or has changed it
   */
  MachineClaim(StateMachine machine) {
    key = new Key(machine);
    CLAIMED.removeIf(claimed -> claimed.refersTo(null));
    // The checkpoint of a durable machine tells each server where to resume.
    if (!(machine instanceof DurableStateMachine) && !CLAIMED.add(key)) {
      throw new IllegalArgumentException(
          "another server has used this "
              + machine.getClass().getName()
              + ", so commands would count twice. Create a new state machine for each start of a server");
    }
  }

  /** Keeps the machine reserved for good, if the condition holds when its server has ended. */
  void keepIf(BooleanSupplier wasChanged) {
    isKept = wasChanged;
  }

  @Override
  public void close() {
    if (!isKept.getAsBoolean()) {
      CLAIMED.remove(key);
    }
  }
}
