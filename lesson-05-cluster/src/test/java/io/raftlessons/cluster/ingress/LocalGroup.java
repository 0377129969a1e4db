package io.raftlessons.cluster.ingress;

import io.raftlessons.cluster.config.Reads;
import io.raftlessons.cluster.group.Group;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.replication.keyvalue.KeyValueMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A group that consists of a single state machine without a log. */
final class LocalGroup implements Group {
  private final KeyValueMachine machine = new KeyValueMachine();
  private final List<Runnable> held = new ArrayList<>();
  private long index;
  private boolean holding;

  /** What the latest query asked for. */
  volatile Reads reads = Reads.LEADER;

  @Override
  public CompletableFuture<byte[]> append(byte[] command, long timeoutNanos) {
    return carryOut(
        () ->
            machine
                .apply(
                    List.of(new StateMachine.Command(++index, System.currentTimeMillis(), command)))
                .get(0));
  }

  @Override
  public CompletableFuture<byte[]> read(byte[] query, Reads reads, long timeoutNanos) {
    this.reads = reads;
    return carryOut(() -> machine.query(query));
  }

  private synchronized CompletableFuture<byte[]> carryOut(Supplier<byte[]> what) {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    Runnable carryOut = () -> answer.complete(what.get());
    if (holding) {
      held.add(carryOut);
    } else {
      carryOut.run();
    }
    return answer;
  }

  /** Holds all calls back until {@link #release}. */
  synchronized void hold() {
    holding = true;
  }

  synchronized int held() {
    return held.size();
  }

  /** Executes the held calls, and stops holding back new calls. */
  synchronized void release() {
    holding = false;
    held.forEach(Runnable::run);
    held.clear();
  }
}
