package io.raftlessons.cluster.services.sim;

import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.sim.Violation;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Checks that the calls of {@link AbandoningHandler} do not stop their deployment. The run must
 * have so few slots or file descriptors that these calls could take all of them.
 */
final class AbandonedClosureCheck {
  private static final long SECOND = 1_000_000_000;
  private static final int CALLS_PER_HANDLER = 5;

  /** Enough for all calls to pass one slot, and far less than a default timeout. */
  private static final long LONGEST_DELAY = 40 * SECOND;

  private final SimWorld world;
  private final ServiceClients clients;

  /** Whether the closures fail. Otherwise they never start. */
  private final boolean fails;

  private int unanswered;

  AbandonedClosureCheck(SimWorld world, SimRandom random, ServiceClients clients) {
    this.world = world;
    this.clients = clients;
    fails = random.chance(0.5);
  }

  /** Returns the deployment that must be registered before the {@link #check}. */
  ServiceCommand deployment() {
    // Each attempt with an open closure keeps its slot for the inactivity timeout (JN-28).
    return Deployments.abandoning(Duration.ofSeconds(1));
  }

  /**
   * Runs the check in a cluster that is idle and has no faults.
   *
   * @param wait runs the world until a condition holds
   */
  void check(BiConsumer<String, BooleanSupplier> wait) {
    Set<String> patient = new TreeSet<>();
    Set<String> insisting = new TreeSet<>();
    for (int i = 0; i < CALLS_PER_HANDLER; i++) {
      call(AbandoningHandler.WAIT, patient::add);
      call(AbandoningHandler.POLL, patient::add);
      call(AbandoningHandler.INSIST, insisting::add);
    }
    wait.accept("new calls", () -> patient.size() + insisting.size() == unanswered);
    world.runUntil(world.now() + 2 * SECOND);

    insisting.forEach(clients::cancel);
    for (int i = 0; i < CALLS_PER_HANDLER; i++) {
      call(AbandoningHandler.PING, id -> {});
    }
    if (!world.runUntil(world.now() + LONGEST_DELAY, () -> unanswered <= patient.size())) {
      throw new Violation(
          "AbandonedClosuresDelayNoOthers",
          String.format(
              Locale.ROOT,
              "%d calls have waited %d s for handlers whose closure %s",
              unanswered - patient.size(),
              LONGEST_DELAY / SECOND,
              input()));
    }
    world.reach().count("call passes handlers whose closure " + input());
    patient.forEach(clients::cancel);
    wait.accept("calls with abandoned closures", () -> unanswered == 0);
  }

  private String input() {
    return fails ? AbandoningHandler.FAILS : AbandoningHandler.NEVER_STARTS;
  }

  private void call(String handler, Consumer<String> accepted) {
    unanswered++;
    clients.callService(AbandoningHandler.SERVICE, handler, input(), accepted, () -> unanswered--);
  }
}
