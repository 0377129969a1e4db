package io.raftlessons.replication.sim;

import io.raftlessons.replication.RaftException;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.sim.Violation;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads from the servers of a simulation during the whole run and checks the results. A read must
 * see everything that any server knew to be committed when the read began. Everything that was
 * acknowledged before belongs to that.
 */
final class SimReads {
  private static final long MILLI = 1_000_000;

  private final SimWorld world;
  private final SimRandom random;
  private final LogChecks logs;
  private final Map<String, SimServer> servers;
  private final Map<String, CountingMachine> machines;
  private final Supplier<String> target;
  private boolean active = true;

  /**
   * @param servers the servers that are running; changes during the run, and so does {@code
   *     machines}
   * @param target returns the server for the next read
   */
  SimReads(
      SimWorld world,
      SimRandom random,
      LogChecks logs,
      Map<String, SimServer> servers,
      Map<String, CountingMachine> machines,
      Supplier<String> target) {
    this.world = world;
    this.random = random;
    this.logs = logs;
    this.servers = servers;
    this.machines = machines;
    this.target = target;
  }

  /** Starts one read or several at once, and schedules the next call of this method. */
  void readRepeatedly() {
    if (!active) {
      return;
    }
    String server = target.get();
    int burst = random.chance(0.1) ? random.nextInt(10) : 1;
    for (int i = 0; i < burst; i++) {
      read(server);
    }
    world.after(random.between(MILLI, 80 * MILLI), this::readRepeatedly);
  }

  void stop() {
    active = false;
  }

  long confirmed() {
    return world.reach().of("read confirmed");
  }

  private void read(String server) {
    SimServer called = servers.get(server);
    CountingMachine machine = machines.get(server);
    if (called == null || machine == null) {
      return;
    }
    boolean early = logs.leadsWithoutCommit(server);
    boolean entries = random.chance(0.3);
    if (!world.operation()) {
      return;
    }
    if (entries) {
      check(server, early, "entries", logs.committed(), called.readIndex());
    } else {
      check(server, early, "commands", logs.committedCommands(), called.read(machine::count));
    }
  }

  private void check(
      String server, boolean early, String what, long atLeast, CompletableFuture<Long> read) {
    read.whenComplete(
        (seen, failure) -> {
          if (failure != null) {
            failed(failure);
          } else if (seen < atLeast) {
            world.violated(
                new Violation(
                    "LinearizableRead",
                    String.format(
                        Locale.ROOT,
                        "a read at %s saw %d %s, %d were committed when it began",
                        server,
                        seen,
                        what,
                        atLeast)));
          } else {
            world.reach().count("read confirmed");
            if (early) {
              world.reach().count("read waited for the first commit of the term");
            }
          }
        });
  }

  private void failed(@Nullable Throwable failure) {
    if (failure instanceof RaftException refused) {
      world.reach().count("read failed: " + refused.getClass().getSimpleName());
    } else {
      world.violated(new Violation("OnlyRaftExceptions", String.valueOf(failure)));
    }
  }
}
