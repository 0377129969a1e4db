package io.raftlessons.cluster.services.machine;

import io.raftlessons.cluster.config.Reads;
import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.group.CallException.Outcome;
import io.raftlessons.cluster.group.Group;
import io.raftlessons.cluster.group.Place;
import io.raftlessons.cluster.log.RuleLevel;
import io.raftlessons.cluster.router.VirtualLoop;
import io.raftlessons.cluster.services.calls.ServiceCalls;
import io.raftlessons.cluster.services.wire.Due;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Two partitions, and client requests that meet a fault at one of their commands. */
final class InterruptedPartitions {
  private static final long TIMEOUT_NANOS = 1_000_000_000;

  enum Fault {
    /** The sender stops before the command, and the machines restart from a snapshot. */
    CRASH_BEFORE,
    /** The command is applied, the sender stops, and the machines restart from a snapshot. */
    CRASH_AFTER,
    /** The leader changes, and the command is lost. */
    LOST_COMMAND,
    /** The leader changes, and the command is applied without a reply. */
    LOST_REPLY,
    /** The leader refuses the command and all later ones. */
    REFUSAL,
    /** The command waits for {@link #resume}. */
    DELAY;

    boolean isLeaderChange() {
      return this == LOST_COMMAND || this == LOST_REPLY;
    }
  }

  final LocalPartitions node;
  private final VirtualLoop loop = new VirtualLoop();
  private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();

  InterruptedPartitions(Limits limits) {
    node = new LocalPartitions(1, 2, limits);
    node.room.setRetention(3_600_000).setOutputBytes(1 << 20);
    use(RuleLevel.LATEST);
    node.register(Replica.deployment("dp_1"));
  }

  void use(RuleLevel level) {
    level.writeTo(node.room);
  }

  CompletableFuture<ServiceReply> send(ServiceCommand.Builder request) {
    return send(request, Fault.REFUSAL, Integer.MAX_VALUE);
  }

  /** Sends a request whose command with this number, counted from 0, meets the fault. */
  CompletableFuture<ServiceReply> send(ServiceCommand.Builder request, Fault fault, int number) {
    int[] commands = {0};
    ServiceCalls calls =
        node.calls(
            loop,
            group ->
                new Group() {
                  @Override
                  public CompletableFuture<byte[]> append(byte[] command, long timeoutNanos) {
                    int current = commands[0]++;
                    if (current == number || (current > number && fault == Fault.REFUSAL)) {
                      return inject(fault, () -> group.append(command, timeoutNanos));
                    }
                    return group.append(command, timeoutNanos);
                  }

                  @Override
                  public CompletableFuture<byte[]> read(byte[] query, Reads reads, long nanos) {
                    return group.read(query, reads, nanos);
                  }
                });
    CompletableFuture<ServiceReply> reply = calls.append(request.build(), TIMEOUT_NANOS);
    loop.advance(2 * TIMEOUT_NANOS);
    return reply;
  }

  private CompletableFuture<byte[]> inject(Fault fault, Supplier<CompletableFuture<byte[]>> apply) {
    return switch (fault) {
      case CRASH_BEFORE -> {
        restart();
        yield new CompletableFuture<>();
      }
      case CRASH_AFTER -> apply.get().thenCompose(reply -> inject(Fault.CRASH_BEFORE, apply));
      case LOST_COMMAND ->
          CompletableFuture.failedFuture(new CallException(Outcome.PERHAPS_DONE, "no leader"));
      case LOST_REPLY -> apply.get().thenCompose(reply -> inject(Fault.LOST_COMMAND, apply));
      case REFUSAL -> CompletableFuture.failedFuture(new CallException(Outcome.OVERLOADED, "busy"));
      case DELAY -> resumed.thenCompose(now -> apply.get());
    };
  }

  void resume() {
    resumed.complete(true);
    loop.advance(2 * TIMEOUT_NANOS);
  }

  void restart() {
    try {
      node.restore(node.snapshot());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void passAMinute() {
    node.time += 60_000;
    for (Place place : Place.partitions(2)) {
      node.apply(place, ServiceCommand.newBuilder().setDue(Due.getDefaultInstance()));
    }
  }
}
