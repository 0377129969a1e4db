package io.raftlessons.replication.sim;

import io.raftlessons.replication.StateMachine;
import io.raftlessons.sim.SimHost;
import io.raftlessons.sim.SimRandom;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.BooleanSupplier;

/** A state machine that needs some time for each batch, and sometimes several seconds. */
final class SlowMachine implements StateMachine {
  private static final long MILLI = 1_000_000;

  private final StateMachine machine;
  private final SimHost host;
  private final SimRandom random;
  private final BooleanSupplier mayStall;

  /**
   * @param mayStall whether a batch may take seconds. A stall is a fault: with further stalls, no
   *     time limit would hold for a server that is far behind
   */
  SlowMachine(StateMachine machine, SimHost host, SimRandom random, BooleanSupplier mayStall) {
    this.machine = machine;
    this.host = host;
    this.random = random;
    this.mayStall = mayStall;
  }

  @Override
  public List<byte[]> apply(List<Command> batch) {
    long nanos =
        mayStall.getAsBoolean() && random.chance(0.02)
            ? random.between(500 * MILLI, 3_000 * MILLI)
            : random.between(0, 5 * MILLI);
    host.busy("apply", nanos);
    return machine.apply(batch);
  }

  @Override
  public Snapshot snapshot() {
    return machine.snapshot();
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    machine.restore(snapshot);
  }
}
