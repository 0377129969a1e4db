package io.raftlessons.cluster.services.sim;

import io.raftlessons.cluster.services.invoker.ServiceClient;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.sim.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The process in which the scripted services run, and its connections to the servers. It has no
 * memory of its own: after a crash, everything that it needs comes from the journals.
 */
final class SimulatedServices {
  private static final long MILLI = 1_000_000;

  /** About the wall clock of the simulated servers at the beginning of a run. */
  static final long START_MILLIS = 1_700_000_000_000L;

  /** The longest time that a closure takes in a run without faults, in nanoseconds. */
  static final long LONG_CLOSURE = 1_500 * MILLI;

  private final SimWorld world;
  private final SimRandom random;
  private final RunLimits limits;
  private final ProgramFailures failures;
  private final double cutProbability;
  private final List<ServiceStream> streams = new ArrayList<>();
  private final Set<String> unreachableFrom = new TreeSet<>();
  private boolean up = true;
  private boolean faulty = true;
  private long slowestNanos = 2 * MILLI;
  private long lastUnique;

  /** Whether the run has no faults, so that no closure may run twice. */
  private boolean faultless;

  /** For each invocation, the completion ids of the closures that began since its last error. */
  private final Map<String, Set<Integer>> closures = new TreeMap<>();

  /** The service whose answers stop before their end; empty if there is none. */
  private String stalledService = "";

  SimulatedServices(SimWorld world, SimRandom random, RunLimits limits, ProgramFailures failures) {
    this.failures = failures;
    this.limits = limits;
    this.world = world;
    this.random = random;
    cutProbability = random.chance(0.7) ? random.nextDouble() * 0.03 : 0;
  }

  ProgramFailures failures() {
    return failures;
  }

  RunLimits limits() {
    return limits;
  }

  /** Returns the client by which a server opens streams. */
  ServiceClient clientOf(String server) {
    return (deployment, path, id, listener) -> open(server, deployment.getUri(), path, listener);
  }

  private ServiceClient.Stream open(
      String server, String uri, String path, ServiceClient.Listener listener) {
    ServiceStream stream = new ServiceStream(this, server, uri, path, listener, random.split());
    boolean overloaded = random.chance(0.01);
    if (!up) {
      count("connection refused");
      stream.refuse(MILLI, "connection refused");
    } else if (unreachableFrom.contains(server)) {
      stream.refuse(50 * MILLI, "no connection within 50 ms");
    } else {
      streams.removeIf(ServiceStream::isOver);
      streams.add(stream);
      boolean refused = faulty && overloaded && world.fault("service answers with status 503");
      if (refused) {
        count("fault: status 503");
      }
      stream.accept(refused ? 503 : 200);
    }
    return stream.request();
  }

  /** Returns whether the stream breaks at this message, and breaks it. */
  boolean breaks(ServiceStream stream) {
    if (faulty
        && random.chance(cutProbability)
        && world.fault("stream of " + stream.server() + " to a service breaks")) {
      count("fault: broken stream");
      stream.cut();
      return true;
    }
    return false;
  }

  void crash() {
    up = false;
    streams.forEach(ServiceStream::crash);
    streams.clear();
  }

  void restart() {
    up = true;
  }

  /** Sets the longest delay of a message between a server and the services. */
  void slow(long nanos) {
    slowestNanos = nanos;
  }

  void disconnect(String server) {
    unreachableFrom.add(server);
    streams.stream().filter(stream -> stream.server().equals(server)).forEach(ServiceStream::cut);
  }

  /** Breaks the streams of a server that has crashed. */
  void serverCrashed(String server) {
    streams.stream().filter(stream -> stream.server().equals(server)).forEach(ServiceStream::cut);
  }

  /** Stops each further answer of this service before its end, until {@link #endStall}. */
  void stall(String service) {
    stalledService = service;
  }

  boolean isStalled(String path) {
    return !stalledService.isEmpty() && path.contains("/" + stalledService + "/");
  }

  void endStall() {
    stalledService = "";
    streams.forEach(ServiceStream::endStall);
  }

  void connectAll() {
    unreachableFrom.clear();
  }

  /** Ends all faults. */
  void heal() {
    faulty = false;
    slowestNanos = 2 * MILLI;
    connectAll();
    restart();
  }

  /** Causes no faults in this run, and lets closures take long enough to meet a handover. */
  void runWithoutFaults() {
    heal();
    faultless = true;
  }

  /** Notes that a closure begins, and returns how long it takes in nanoseconds. */
  long closureBegins(String invocation, int completion, SimRandom of) {
    boolean isFirst = closures.computeIfAbsent(invocation, id -> new TreeSet<>()).add(completion);
    if (faultless && !isFirst) {
      throw new Violation(
          "NoStepRepeatsWithoutAFault",
          String.format(Locale.ROOT, "closure %d of %s runs twice", completion, invocation));
    }
    long longest = faultless ? LONG_CLOSURE : 200 * MILLI;
    return of.between(0, of.chance(faultless ? 0.3 : 0.1) ? longest : 3 * MILLI);
  }

  /** Notes that a handler has failed. Its next attempt repeats the closures without a result. */
  void handlerFailed(String invocation) {
    closures.remove(invocation);
  }

  SimWorld world() {
    return world;
  }

  long delay(SimRandom of) {
    return of.between(MILLI / 20, slowestNanos);
  }

  long clockMillis() {
    return START_MILLIS + world.now() / MILLI;
  }

  String unique() {
    return "result-" + ++lastUnique;
  }

  void count(String what) {
    world.reach().count(what);
  }
}
