package io.raftlessons.cluster.services.sim;

import io.raftlessons.sim.SimHost;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import java.util.Map;

/** Causes random faults of the services until {@link #stop}, which ends all of them. */
final class ServiceFaults {
  private static final long MILLI = 1_000_000;

  private final SimWorld world;
  private final SimRandom random;
  private final SimulatedServices services;
  private final Map<String, SimHost> hosts;
  private boolean active = true;

  ServiceFaults(
      SimWorld world, SimRandom random, SimulatedServices services, Map<String, SimHost> hosts) {
    this.world = world;
    this.random = random;
    this.services = services;
    this.hosts = hosts;
  }

  void begin() {
    later(
        random.between(10 * MILLI, 400 * MILLI),
        () -> {
          act();
          begin();
        });
  }

  void stop() {
    active = false;
    services.heal();
  }

  private void later(long nanos, Runnable task) {
    world.after(
        nanos,
        () -> {
          if (active) {
            task.run();
          }
        });
  }

  private void act() {
    long pause = random.between(MILLI, random.chance(0.5) ? 50 * MILLI : 800 * MILLI);
    String server = world.ids().get(random.nextInt(world.ids().size()));
    switch (random.nextInt(5)) {
      case 0 -> {
        if (happens("crash of the services")) {
          services.crash();
          later(pause, services::restart);
        }
      }
      case 1 -> {
        if (happens("slow services")) {
          services.slow(pause);
          later(pause * 2, () -> services.slow(2 * MILLI));
        }
      }
      case 2 -> {
        if (happens("services unreachable for a server")) {
          services.disconnect(server);
          later(pause, services::connectAll);
        }
      }
      case 3 -> {
        if (happens("crash and restart of the services")) {
          services.crash();
          services.restart();
        }
      }
      default -> {
        SimHost host = hosts.get(server);
        if (happens("slow invoker") && host != null) {
          // A leader may lose its leadership and lead again before its invoker learns of it.
          host.busy("services", pause);
        }
      }
    }
  }

  private boolean happens(String fault) {
    boolean happens = world.fault(fault);
    if (happens) {
      world.reach().count("fault: " + fault);
    }
    return happens;
  }
}
