package io.raftlessons.cluster.ingress;

import io.raftlessons.cluster.config.Reads;
import io.raftlessons.cluster.group.Group;
import io.raftlessons.cluster.services.machine.ReferenceSuspensionRules;
import io.raftlessons.cluster.state.ClusterMachine;
import io.raftlessons.replication.StateMachine.Command;
import io.raftlessons.replication.keyvalue.KeyValueCommands;
import io.raftlessons.replication.keyvalue.KeyValueMachine;
import io.raftlessons.replication.keyvalue.KeyValuePartitions;
import io.raftlessons.replication.keyvalue.KeyValuePartitions.Division;
import io.raftlessons.replication.keyvalue.wire.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A group that consists of the state machine of one partition, without a log. */
final class LocalGroup implements Group {
  private final Division division = new Division(1, 1);
  private final ClusterMachine machine =
      new ClusterMachine(
          division, KeyValueMachine.Limits.defaults(), ReferenceSuspensionRules::new);
  private final List<Runnable> held = new ArrayList<>();
  private boolean holding;

  /** What the latest query asked for. */
  volatile Reads reads = Reads.LEADER;

  LocalGroup() {
    Request chain = KeyValueCommands.put(KeyValuePartitions.chainKey(division.cluster(), 0), "{}");
    machine.apply(
        List.of(
            new Command(1, 0, KeyValueCommands.openSession()),
            new Command(2, 0, KeyValueCommands.inSession(chain, 1, 1, 1))));
  }

  @Override
  public CompletableFuture<byte[]> append(byte[] command, long timeoutNanos) {
    return carryOut(
        () -> {
          Command record = new Command(machine.keys().next(0), System.currentTimeMillis(), command);
          return machine.apply(0, record, IngressFixture.ROOM).orElseThrow();
        });
  }

  @Override
  public CompletableFuture<byte[]> read(byte[] query, Reads reads, long timeoutNanos) {
    this.reads = reads;
    return carryOut(() -> machine.keys().query(0, query));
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
