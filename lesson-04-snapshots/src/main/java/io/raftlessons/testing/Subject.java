package io.raftlessons.testing;

import io.raftlessons.replication.StateMachine;
import io.raftlessons.testing.StateMachineCheck.ThrowingFunction;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state machine under test, as the user has described it.
 *
 * @param isStored whether the factory uses its directory
 * @param state null if the user gave no function that shows the state
 * @param next the version with which the machine must agree; null if the user gave none
 */
record Subject<M extends StateMachine>(
    ThrowingFunction<Path, M> factory,
    boolean isStored,
    @Nullable ThrowingFunction<? super M, ?> state,
    @Nullable Subject<?> next) {
  /** Opens an empty machine of the next version. */
  MachineReplica<?> openNext() {
    return Objects.requireNonNull(next).open();
  }

  /** Opens an empty machine. */
  MachineReplica<M> open() {
    return new MachineReplica<>(this, null);
  }
}
