package io.raftlessons.cluster.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.launcher.ThreeNodes;
import io.raftlessons.replication.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Clients that constantly call all three nodes, and the history of their calls. */
final class Traffic {
  private static final Logger log = LoggerFactory.getLogger(Traffic.class);

  /** Pause between two calls of a client. The pause leaves enough processor time for the nodes. */
  private static final long PAUSE_MILLIS = 150;

  private static final int CLIENTS_PER_NODE = 5;

  private final Ingresses ingresses;
  private final Queue<Operation> history = new ConcurrentLinkedQueue<>();
  private final Queue<String> complaints = new ConcurrentLinkedQueue<>();
  private final List<Phase> phases = new ArrayList<>();
  private final ScheduledExecutorService threads =
      Executors.newScheduledThreadPool(CLIENTS_PER_NODE * Settings.FIRST_NODES);
  private final CountDownLatch underWay =
      new CountDownLatch(CLIENTS_PER_NODE * Settings.FIRST_NODES);
  private volatile Phase phase = new Phase("before", List.of());
  private volatile boolean ending;
  private int readers;

  Traffic(Ingresses ingresses) {
    this.ingresses = ingresses;
  }

  /** Starts all clients. */
  void start() {
    for (int node = 1; node <= Settings.FIRST_NODES; node++) {
      client("appender-" + node, node, true, Workload.appends("a" + node));
      client("adder-" + node, node, true, Workload.increments());
      client("swapper-" + node, node, true, Workload.swaps("s" + node));
      // The following clients never retry.
      client("swaps-once-" + node, node, false, Workload.swaps("t" + node));
      boolean odd = node % 2 == 1;
      client(
          "once-" + node, node, false, odd ? Workload.appends("o" + node) : Workload.increments());
    }
  }

  private void client(String name, int home, boolean retries, Workload workload) {
    Client client = new Client(name, home, retries, workload, this);
    next(client, name);
  }

  private void next(Client client, String name) {
    threads.schedule(() -> attempt(client, name), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void attempt(Client client, String name) {
    boolean continues = false;
    try {
      continues = client.attempt(!ending) || !ending;
    } catch (RuntimeException e) {
      log.error("client {} failed", name, e);
      complain(name + ": " + e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (continues) {
      next(client, name);
    } else {
      underWay.countDown();
    }
  }

  Phase phase() {
    return phase;
  }

  Ingresses ingresses() {
    return ingresses;
  }

  void record(Operation operation) {
    history.add(operation);
  }

  void complain(String complaint) {
    complaints.add(complaint);
  }

  List<Operation> history() {
    return List.copyOf(history);
  }

  List<String> complaints() {
    return List.copyOf(complaints);
  }

  /** Returns all phases so far, in order. */
  List<Phase> phases() {
    return List.copyOf(phases);
  }

  /** Starts a new phase. Attempts that begin from now on are counted in it. */
  private Phase begin(String name, List<Integer> liveNodes) {
    Phase begun = new Phase(name, liveNodes);
    phases.add(begun);
    phase = begun;
    return begun;
  }

  /** Starts a phase, and waits until each live node has acknowledged some new writes. */
  Phase awaitNewWrites(String name, List<Integer> liveNodes) {
    Phase begun = begin(name, liveNodes);
    await().atMost(ThreeNodes.TIMEOUT).until(() -> begun.fewestWrites() >= 3);
    return begun;
  }

  /** Starts a phase, and waits until some new calls have failed. */
  Phase awaitFailures(String name) {
    Phase begun = begin(name, List.of());
    await().atMost(ThreeNodes.TIMEOUT).until(() -> begun.retries() >= 3);
    return begun;
  }

  /** Lets every client finish its current call, and starts no new ones. */
  void finish() throws InterruptedException {
    ending = true;
    assertThat(underWay.await(ThreeNodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
  }

  /** Reads all keys at one node, and adds the results to the history. */
  void readEverything(int node) throws InterruptedException {
    List<String> keys = new ArrayList<>(Workload.LISTS);
    keys.add(Workload.COUNTER);
    keys.add(Workload.REGISTER);
    Client reader =
        new Client(
            "reader-" + ++readers, node, true, number -> Workload.read(keys.get(number)), this);
    for (String key : keys) {
      long deadline = System.nanoTime() + ThreeNodes.TIMEOUT.toNanos();
      boolean underWay = reader.attempt(true);
      while (underWay) {
        assertThat(System.nanoTime()).as("%s is read in time", key).isLessThan(deadline);
        underWay = reader.attempt(false);
      }
    }
  }

  /** Stops all clients, even in the middle of a call. */
  void stop() throws InterruptedException {
    threads.shutdownNow();
    assertThat(threads.awaitTermination(ThreeNodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
  }
}
