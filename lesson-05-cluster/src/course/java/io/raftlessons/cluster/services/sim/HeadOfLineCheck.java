package io.raftlessons.cluster.services.sim;

import io.raftlessons.cluster.services.sim.Program.Target;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.sim.Violation;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * Checks that calls which keep running delay no call of another service for long. The services stop
 * at a random byte of each answer of one service, within a message or between two. The run must
 * have so little memory for attempts that these answers could fill it.
 */
final class HeadOfLineCheck {
  private static final long SECOND = 1_000_000_000;
  private static final long LONGEST_DELAY = 4 * SECOND;
  private static final int JOBS_PER_KEY = 8;

  private final SimWorld world;
  private final SimulatedServices services;
  private final ServiceClients clients;
  private int unanswered;

  HeadOfLineCheck(SimWorld world, SimulatedServices services, ServiceClients clients) {
    this.world = world;
    this.services = services;
    this.clients = clients;
  }

  /**
   * Runs the check in a cluster that is idle and has no faults.
   *
   * @param wait runs the world until a condition holds
   */
  void check(BiConsumer<String, BooleanSupplier> wait) {
    String stalled = Target.objects().get(0).service();
    List<Target> jobs = Target.objects().stream().filter(t -> t.service().equals(stalled)).toList();
    services.stall(stalled);
    for (int i = 0; i < JOBS_PER_KEY; i++) {
      jobs.forEach(this::read);
    }
    world.runUntil(world.now() + SECOND / 2);

    int running = unanswered;
    Target.objects().stream().filter(target -> !jobs.contains(target)).forEach(this::read);
    if (!world.runUntil(world.now() + LONGEST_DELAY, () -> unanswered <= running)) {
      throw new Violation(
          "RunningCallsDelayNoOthers",
          String.format(
              Locale.ROOT,
              "%d calls have waited %d s for calls of the service %s",
              unanswered - running,
              LONGEST_DELAY / SECOND,
              stalled));
    }
    world.reach().count("full: call passes stalled calls");
    services.endStall();
    wait.accept("stalled calls", () -> unanswered == 0);
  }

  private void read(Target target) {
    unanswered++;
    clients.read(target, state -> unanswered--);
  }
}
