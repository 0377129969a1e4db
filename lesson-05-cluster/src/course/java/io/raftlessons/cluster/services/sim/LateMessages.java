package io.raftlessons.cluster.services.sim;

import io.raftlessons.cluster.group.Place;
import io.raftlessons.cluster.node.Node;
import io.raftlessons.cluster.services.ServiceCommands;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import java.util.Map;
import java.util.TreeMap;

/**
 * Appends messages of an older attempt again when a newer attempt has spoken, as a slow leader
 * would do. The state machine must drop them. Also repeats the records that receive messages from
 * other partitions, after later ones.
 */
final class LateMessages {
  private static final long MILLI = 1_000_000;

  private final SimWorld world;
  private final SimRandom random;
  private final Map<String, Node> servers;

  /** For each running invocation, the command that contains the latest messages of its service. */
  private final Map<String, ServiceCommand> latest = new TreeMap<>();

  private boolean active = true;

  LateMessages(SimWorld world, SimRandom random, Map<String, Node> servers) {
    this.world = world;
    this.random = random;
    this.servers = servers;
  }

  /** Records messages that have taken effect. */
  void applied(Place place, ServiceCommand command) {
    ServiceCommand before = latest.put(command.getTold().getId(), command);
    if (!active || before == null) {
      return;
    }
    boolean ofOlderLeader = before.getEpoch() < command.getEpoch();
    boolean older = ofOlderLeader || before.getTold().getAttempt() < command.getTold().getAttempt();
    if (older && random.chance(ofOlderLeader ? 0.5 : 0.05)) {
      String sender = ofOlderLeader ? "leader" : "attempt";
      world.after(
          random.between(0, 5 * MILLI),
          () -> append(place, before, "late message of an older " + sender));
    }
  }

  void received(Place place, ServiceCommand receive) {
    if (active && random.chance(0.1)) {
      world.after(random.between(0, 50 * MILLI), () -> append(place, receive, "repeated delivery"));
    }
  }

  void ended(String id) {
    latest.remove(id);
  }

  void stop() {
    active = false;
  }

  private void append(Place place, ServiceCommand late, String fault) {
    Node server = servers.get(world.ids().get(random.nextInt(world.ids().size())));
    if (server != null && world.fault(fault)) {
      world.reach().count("fault: " + fault);
      server
          .partitions()
          .groups()
          .get(place.partition())
          .append(ServiceCommands.encode(late), 100 * MILLI);
    }
  }
}
