package io.raftlessons.snapshots.sim;

import io.raftlessons.membership.sim.SimGroup;
import io.raftlessons.replication.Applied;
import io.raftlessons.replication.RaftException;
import io.raftlessons.replication.keyvalue.KeyValueCommands;
import io.raftlessons.replication.keyvalue.wire.KeyValueCommand;
import io.raftlessons.replication.sim.CountingMachine;
import io.raftlessons.sim.Check;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.sim.Violation;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.wire.Entry;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Simulates programs that call {@link Raft#submit} and the read with a timeout on any server, and
 * checks that each outcome is true. The commands have no session, and the checks of the log report
 * one that is committed twice.
 */
final class Submitters implements Check {
  private static final long MILLI = 1_000_000;
  private static final long LIVENESS_BOUND = 20_000 * MILLI;

  /** The number of the first command. The other clients never count so far. */
  private static final long FIRST_NUMBER = 1 << 24;

  private record Server(Raft raft, CountingMachine machine) {}

  private record Call(String server, Duration timeout, CompletableFuture<?> future) {}

  private final SimGroup.Setting setting;
  private final SimWorld world;
  private final SimRandom random;
  private final CommittedStates states;
  private final Map<String, Server> running = new TreeMap<>();

  /** The calls on the running servers. */
  private final List<Call> calls = new ArrayList<>();

  /** The numbers of the commands that must never take effect. */
  private final Set<Long> refused = new TreeSet<>();

  private long nextNumber = FIRST_NUMBER;
  private boolean active = true;

  Submitters(SimGroup.Setting setting, CommittedStates states) {
    this.setting = setting;
    this.states = states;
    world = setting.world();
    random = world.splitRandom();
  }

  void started(Raft raft, CountingMachine machine) {
    running.put(raft.id(), new Server(raft, machine));
  }

  @Override
  public void crashed(String server) {
    running.remove(server);
    calls.removeIf(call -> call.server().equals(server));
  }

  /** Makes one call or several at once, and schedules the next call of this method. */
  void callRepeatedly() {
    if (!active) {
      return;
    }
    Server server = running.get(world.ids().get(random.nextInt(world.ids().size())));
    int burst = random.chance(0.1) ? random.nextInt(12) : 1;
    for (int i = 0; i < burst; i++) {
      Duration timeout = Duration.ofMillis(random.chance(0.5) ? 0 : random.between(1, 1_000));
      boolean reads = random.chance(0.2);
      if (world.operation() && server != null) {
        CompletableFuture<?> future = reads ? read(server, timeout) : submit(server, timeout);
        calls.add(new Call(server.raft().id(), timeout, future));
      }
    }
    world.after(random.between(MILLI / 2, 40 * MILLI), this::callRepeatedly);
  }

  private CompletableFuture<?> submit(Server server, Duration timeout) {
    long number = nextNumber++;
    byte[] add =
        KeyValueCommand.newBuilder()
            .setRequest(KeyValueCommands.add("submitted", 1))
            .build()
            .toByteArray();
    byte[] command = ByteBuffer.allocate(Long.BYTES + add.length).putLong(number).put(add).array();
    return check(
        server.raft().submit(command, timeout),
        applied -> checkResult(server.raft().id(), command, applied),
        failure -> submitFailed(number, timeout, failure));
  }

  private void checkResult(String server, byte[] command, Applied applied) {
    setting.logs().acknowledged(applied.index(), command, server);
    if (!Arrays.equals(applied.result(), states.result(applied.index()))) {
      throw new Violation(
          "AnswersMakeSense", server + " gave a wrong result for entry " + applied.index());
    }
    world.reach().count(world.leads(server) ? "submit done: leader" : "submit done: follower");
  }

  private void submitFailed(long number, Duration timeout, Throwable failure) {
    if (failure instanceof RaftException.OutcomeUnknown) {
      world.reach().count(timeout.isZero() ? "submit hidden by a snapshot" : "submit unknown");
    } else if (failure instanceof RaftException.EnqueueTimeout && !timeout.isZero()) {
      world.reach().count("submit refused");
      refused.add(number);
    } else {
      demandShutdown(failure);
    }
  }

  private CompletableFuture<?> read(Server server, Duration timeout) {
    long committed = setting.logs().committedCommands();
    return check(
        server.raft().read(setting.readLevel(), server.machine()::count, timeout),
        seen -> checkRead(server.raft().id(), seen, committed),
        failure -> readFailed(timeout, failure));
  }

  private void checkRead(String server, long seen, long committed) {
    if (seen < committed) {
      throw new Violation(
          "LinearizableRead", server + " saw " + seen + " of " + committed + " committed commands");
    }
    world.reach().count("repeated read done");
  }

  private void readFailed(Duration timeout, Throwable failure) {
    if (failure instanceof TimeoutException && !timeout.isZero()) {
      world.reach().count("repeated read timed out");
    } else {
      demandShutdown(failure);
    }
  }

  private static void demandShutdown(Throwable failure) {
    if (!(failure instanceof RaftException.Shutdown)) {
      throw new Violation("OnlyKnownExceptions", String.valueOf(failure));
    }
  }

  private <T> CompletableFuture<T> check(
      CompletableFuture<T> call, Consumer<T> succeeded, Consumer<Throwable> failed) {
    return call.whenComplete(
        (result, failure) -> {
          try {
            if (failure == null) {
              succeeded.accept(result);
            } else {
              failed.accept(failure);
            }
          } catch (Violation broken) {
            world.violated(broken); // an exception would only fail the returned future
          }
        });
  }

  /** Makes no further calls, and checks that the open ones end. All faults must have ended. */
  void finish() {
    active = false;
    if (!world.runUntil(world.now() + LIVENESS_BOUND, this::allAnswered)) {
      throw new Violation("Liveness", "a submit or a read gets no answer:" + world.describe());
    }
  }

  private boolean allAnswered() {
    calls.removeIf(call -> call.future().isDone());
    // Without a timeout, a call waits until its server is a member.
    return calls.stream()
        .allMatch(call -> call.timeout().isZero() && !setting.committed().isMember(call.server()));
  }

  /** Checks that no refused command has taken effect. */
  void checkRefusals() {
    for (long index = 1; index <= states.last(); index++) {
      Entry entry = states.entry(index);
      if (entry.getType() == Entry.Type.COMMAND
          && refused.contains(ByteBuffer.wrap(entry.getData().toByteArray()).getLong())) {
        throw new Violation("NothingIsNothing", "entry " + index + " has a refused command");
      }
    }
  }
}
