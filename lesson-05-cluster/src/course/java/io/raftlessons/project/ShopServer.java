package io.raftlessons.project;

import io.raftlessons.emptypage.check.LoopTurns;
import io.raftlessons.replication.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The student's shop on one server. As a state machine, this class passes each call on to the
 * shop's machine, with a new limit for its loops.
 */
final class ShopServer implements StateMachine {
  private final Shop shop;
  private final StateMachine machine;
  private final Consumer<Command> applied;

  /**
   * Wraps a new shop.
   *
   * @param applied receives each command before the machine does
   */
  ShopServer(Shop shop, Consumer<Command> applied) {
    this.shop = shop;
    this.applied = applied;
    machine = Objects.requireNonNull(shop.machine(), "machine() has returned null");
  }

  Shop shop() {
    return shop;
  }

  @Override
  public List<byte[]> apply(List<Command> batch) {
    batch.forEach(applied);
    LoopTurns.restart();
    return machine.apply(batch);
  }

  @Override
  public Snapshot snapshot() {
    LoopTurns.restart();
    return machine.snapshot();
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    LoopTurns.restart();
    machine.restore(snapshot);
  }
}
