package io.raftlessons.cluster.services.sim;

import io.raftlessons.cluster.services.sim.Program.Target;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.sim.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/** Reads the state of all objects when all calls have ended, and compares it with the calls. */
final class FinalState {
  private final ServiceClients clients;
  private final ProgramFailures failures;
  private final SimWorld world;
  private final Map<String, String> states = new TreeMap<>();

  FinalState(ServiceClients clients, ProgramFailures failures, SimWorld world) {
    this.failures = failures;
    this.clients = clients;
    this.world = world;
  }

  /**
   * Reads and checks the state.
   *
   * @param wait runs the world until a condition holds
   */
  void check(BiConsumer<String, BooleanSupplier> wait) {
    List<Target> objects = Target.objects();
    for (Target object : objects) {
      clients.read(object, state -> states.put(ServiceClients.name(object), state));
    }
    wait.accept("reads", () -> states.size() == objects.size());
    ServiceClients.Additions additions = clients.additions();
    states.forEach(
        (object, state) ->
            check(
                object,
                state,
                additions.certain().getOrDefault(object, List.of()),
                additions.possible().getOrDefault(object, List.of())));
  }

  private void check(String object, String state, List<String> certain, List<String> possible) {
    String[] parts = state.split("\\|", -1);
    Tally tally = Tally.parse(parts[0], parts[1]);
    int count = tally.count();
    List<String> added = tally.added();
    world.reach().add("steps that have added", count);
    if (tally.uncounted() != failures.uncounted(object)) {
      throw new Violation("CountersAreExact", object + " has counted " + count + ": " + added);
    }
    List<String> missing = new ArrayList<>(certain);
    missing.removeAll(added);
    missing.removeIf(failures::mayHaveSkipped);
    missing.removeIf(failures::isErased);
    if (!missing.isEmpty()) {
      throw new Violation("CountersAreExact", object + " lacks the steps " + missing);
    }
    TreeSet<String> once = new TreeSet<>();
    String last = "";
    TreeSet<String> finished = new TreeSet<>();
    for (String step : added) {
      if (!once.add(step)) {
        throw new Violation("CountersAreExact", object + " has counted " + step + " twice");
      }
      if (!certain.contains(step) && !possible.contains(step)) {
        throw new Violation("CountersAreExact", object + " has counted " + step + " of no call");
      }
      String call = step.substring(0, step.indexOf('/'));
      if (!call.equals(last) && !finished.add(call)) {
        throw new Violation("OneCallAtATime", object + " mixes " + call + " with others: " + added);
      }
      last = call;
    }
  }
}
