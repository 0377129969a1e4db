package io.raftlessons.replication.sim;

import io.raftlessons.core.RaftCore;
import io.raftlessons.core.Role;
import io.raftlessons.replication.Applied;
import io.raftlessons.replication.RaftException;
import io.raftlessons.replication.keyvalue.KeyValueCommands;
import io.raftlessons.replication.keyvalue.wire.Reply;
import io.raftlessons.replication.keyvalue.wire.Request;
import io.raftlessons.sim.LastingFault;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.sim.Violation;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A group of {@link CountingMachine}s with clients that call it during the whole run. These rules
 * are checked:
 *
 * <ul>
 *   <li>Every acknowledged command is in the log once, at the index that its client got.
 *   <li>Its index is above those of all commands that were acknowledged before it was proposed.
 *   <li>Reads that add no log entry see all acknowledged commands.
 *   <li>When all faults have ended, a new command succeeds, and all members reach the same log and
 *       the same state.
 *   <li>In the end all keys are read, and the history of all clients is linearizable.
 *   <li>After a {@link LastingFault}, the majority commits a new command.
 * </ul>
 */
public final class SimService implements Clients.Group {
  private static final long MILLI = 1_000_000;
  private static final long LIVENESS_BOUND = 20_000 * MILLI;

  /** How long a client waits for an answer before it proposes another command. */
  private static final long RETRY = 200 * MILLI;

  private final SimWorld world;
  private final SimRandom random;
  private final LogChecks logs;
  private final Clients clients;
  private final SimReads reading;
  private final Map<String, SimServer> servers = new TreeMap<>();
  private final Map<String, CountingMachine> machines = new TreeMap<>();
  private long proposed;
  private boolean writing = true;
  private long lastAcknowledged;

  /**
   * @param random shared with the scenario
   */
  public SimService(SimWorld world, SimRandom random, LogChecks logs) {
    this.world = world;
    this.random = random;
    this.logs = logs;
    clients = new Clients(world, random.split(), this);
    reading = new SimReads(world, random.split(), logs, servers, machines, this::target);
  }

  /** Notes that a server runs, so that clients can call it. */
  public void started(String id, SimServer server, CountingMachine machine) {
    servers.put(id, server);
    machines.put(id, machine);
    machine.onApplied(clients::applied);
  }

  /** Notes that a server no longer runs. */
  public void crashed(String id) {
    servers.remove(id);
    machines.remove(id);
  }

  /** Lets the clients begin to call. */
  public void begin() {
    world.after(0, this::writeRepeatedly);
    world.after(0, reading::readRepeatedly);
  }

  /**
   * Checks that a write succeeds and a read is confirmed after all faults.
   *
   * @param healed when the last fault ended
   */
  public void checkLiveness(long healed) {
    long before = acknowledged();
    if (!world.runUntil(healed + LIVENESS_BOUND, () -> acknowledged() > before)) {
      throw new Violation(
          "Liveness", "no write succeeds although all faults have ended:" + world.describe());
    }
    long read = reading.confirmed();
    if (!world.runUntil(healed + LIVENESS_BOUND, () -> reading.confirmed() > read)) {
      throw new Violation(
          "Liveness", "no read succeeds although all faults have ended:" + world.describe());
    }
  }

  /** Stops the clients. */
  public void end() {
    reading.stop();
    writing = false;
    clients.stop();
  }

  /**
   * Checks that all members reach the same log and the same state.
   *
   * @param members returns the current members
   */
  public void checkConvergence(long healed, Supplier<? extends Collection<String>> members) {
    if (!world.runUntil(healed + LIVENESS_BOUND, () -> haveConverged(members.get()))) {
      throw new Violation(
          "Liveness",
          "some servers do not catch up although all faults have ended:" + world.describe());
    }
    checkEqualStates(members.get());
  }

  /** Reads all keys, and checks that the history of all clients is linearizable. */
  public void checkLinearizability() {
    clients.readEverything();
    if (!world.runUntil(world.now() + LIVENESS_BOUND, clients::hasReadEverything)) {
      throw new Violation("Liveness", "a read gets no answer:" + world.describe());
    }
    HistoryCheck.check(clients.history(), clients::completion, world.reach());
  }

  /**
   * Causes a {@link LastingFault} in some runs, and checks that the majority commits a new command.
   * This must be the last check of a run.
   */
  public void checkLivenessWithoutMinority(Collection<String> voters) {
    LastingFault.cause(world, voters).ifPresent(this::majorityCommits);
  }

  private void majorityCommits(LastingFault fault) {
    long until = world.now() + LIVENESS_BOUND;
    boolean[] committed = new boolean[1];
    while (!committed[0]) {
      if (world.now() >= until) {
        throw new Violation(
            "Liveness",
            "the majority commits no command while " + fault.words() + ":" + world.describe());
      }
      for (String id : fault.majority()) {
        if (world.leads(id)) {
          propose(
              id,
              KeyValueCommands.openSession(),
              (applied, failure) -> committed[0] |= applied != null);
        }
      }
      world.runUntil(world.now() + RETRY, () -> committed[0]);
    }
    world.reach().count("commit without a minority");
  }

  private long acknowledged() {
    return world.reach().of("write acknowledged");
  }

  /** Makes one call or several at once, and schedules the next call of this method. */
  private void writeRepeatedly() {
    if (!writing) {
      return;
    }
    int burst = random.chance(0.1) ? random.nextInt(40) : 1;
    String target = target();
    for (int i = 0; i < burst; i++) {
      clients.act(target);
    }
    world.after(random.between(MILLI / 2, 40 * MILLI), this::writeRepeatedly);
  }

  /** Makes clients send each call only once from now on. See {@link #replaced}. */
  public void callOnce() {
    clients.callOnce();
  }

  /**
   * Notes that an operator replaces the whole state, possibly by an earlier one. {@link #callOnce}
   * must have been called before.
   *
   * @param state a state that {@link CountingMachine#state} has returned
   */
  public Replacement replaced(byte[] state) {
    CountingMachine machine = CountingMachine.of(state);
    return clients.replacement(key -> machine.query(KeyValueCommands.get(key)).getText());
  }

  /** Makes many client calls at once at one server. */
  public void burst(String server, int calls) {
    for (int i = 0; i < calls; i++) {
      clients.act(server);
    }
  }

  /** Returns the server for the next call: usually the leader, and sometimes any server. */
  @Override
  public String target() {
    String any = world.ids().get(random.nextInt(world.ids().size()));
    if (random.chance(0.1)) {
      return any;
    }
    for (String id : world.ids()) {
      RaftCore core = world.core(id);
      if (core != null && core.role() == Role.LEADER && random.chance(0.7)) {
        return id;
      }
    }
    return any;
  }

  @Override
  public long propose(String server, byte[] command, Clients.Answer answer) {
    SimServer called = servers.get(server);
    if (called == null) {
      return 0;
    }
    long after = lastAcknowledged;
    byte[] numbered =
        ByteBuffer.allocate(CountingMachine.NUMBER_BYTES + command.length)
            .putLong(++proposed)
            .put(command)
            .array();
    long number = proposed;
    called
        .apply(numbered)
        .whenComplete(
            (applied, failure) -> {
              try {
                checkAnswer(server, numbered, after, applied, failure);
                answer.answered(applied, failure);
              } catch (Violation broken) {
                // An exception thrown here would only fail a future that nobody checks.
                world.violated(broken);
              } catch (RuntimeException e) {
                world.violated(new Violation("AnswersMakeSense", applied + ": " + e));
              }
            });
    return number;
  }

  @Override
  public void query(String server, Request query, Consumer<@Nullable Reply> answer) {
    SimServer called = servers.get(server);
    CountingMachine machine = machines.get(server);
    if (called == null || machine == null) {
      return;
    }
    called
        .read(() -> machine.query(query))
        .whenComplete(
            (reply, failure) -> {
              if (failure == null || failure instanceof RaftException) {
                answer.accept(reply);
              } else {
                world.violated(new Violation("OnlyRaftExceptions", String.valueOf(failure)));
              }
            });
  }

  private void checkAnswer(
      String server,
      byte[] command,
      long after,
      @Nullable Applied applied,
      @Nullable Throwable failure) {
    if (failure instanceof RaftException refused) {
      world.reach().count("write failed: " + refused.getClass().getSimpleName());
    } else if (failure != null) {
      throw new Violation("OnlyRaftExceptions", String.valueOf(failure));
    } else if (applied != null) {
      world.reach().count("write acknowledged");
      lastAcknowledged = Math.max(lastAcknowledged, applied.index());
      if (applied.index() <= after) {
        throw new Violation(
            "RealTimeOrder",
            "a write got index " + applied.index() + " after " + after + " was acknowledged");
      }
      logs.acknowledged(applied.index(), command, server);
    }
  }

  private boolean haveConverged(Collection<String> members) {
    byte[] first = null;
    for (String id : members) {
      CountingMachine machine = machines.get(id);
      if (machine == null || logs.handedOut(id) < logs.committed()) {
        return false;
      }
      if (first == null) {
        first = machine.past();
      }
      if (!Arrays.equals(machine.past(), first)) {
        return false;
      }
    }
    return true;
  }

  private void checkEqualStates(Collection<String> members) {
    byte[] first = null;
    for (String id : members) {
      CountingMachine machine = machines.get(id);
      byte[] state = machine == null ? new byte[0] : machine.state();
      if (first == null) {
        first = state;
      }
      if (!Arrays.equals(state, first)) {
        throw new Violation(
            "SameState", id + " has applied the same commands but has another state");
      }
    }
  }
}
