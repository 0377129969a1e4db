package io.raftlessons.cluster.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlessons.cluster.launcher.ThreeNodes;
import io.raftlessons.replication.history.Budget;
import io.raftlessons.replication.history.KeyValueModel;
import io.raftlessons.replication.history.Linearizability;
import io.raftlessons.replication.history.Operation;
import io.raftlessons.replication.history.Operation.Kind;
import io.raftlessons.replication.history.Operation.Status;
import io.raftlessons.replication.history.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * Kills, hangs and restarts the three processes of a cluster while clients call all of them. At the
 * end, every node is read completely. The whole history that the clients saw must be linearizable.
 * The test writes the history to a file that other checkers can read.
 */
@Tag("slow")
@Tag("cluster")
class ClusterFaultsTest {
  private static final List<Integer> ALL = List.of(1, 2, 3);
  private static final Path FILE = Path.of("target", "histories", "cluster-faults.jsonl");
  private static final Logger log = LoggerFactory.getLogger("io.raftlessons.reach");

  @TempDir Path temporary;

  private ThreeNodes cluster;
  private Traffic traffic;
  private final Set<Long> termsWithLeader = new TreeSet<>();
  private int leadersKilled;

  @BeforeEach
  void start() throws IOException {
    cluster = new ThreeNodes(temporary.resolve("raft-data"));
    traffic = new Traffic(new Ingresses(cluster));
  }

  @AfterEach
  void noProcessIsLeft() throws InterruptedException {
    try {
      traffic.stop();
    } finally {
      cluster.close();
    }
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void historyIsLinearizableDespiteKilledAndHungNodes() throws Exception {
    cluster.up("--detach");
    traffic.start();
    traffic.awaitNewWrites("all run", ALL);

    startAgain(List.of(killLeader()));
    hangLeader();
    killAllAtOnce();
    startAgain(ALL);
    restartFollower();

    traffic.finish();
    assertThat(traffic.complaints()).as(cluster::warnings).isEmpty();
    for (int node : ALL) {
      traffic.readEverything(node);
    }
    assertNextLeaderHasTheSameState();
    assertThat(traffic.complaints()).as(cluster::warnings).isEmpty();
    assertAllFaultsOccurred();
    assertLinearizable(traffic.history());
  }

  private static void assertLinearizable(List<Operation> history) throws IOException {
    HistoryFile.write(FILE, history);
    long begun = System.nanoTime();
    Budget budget = Budget.ofNanos(TimeUnit.MINUTES.toNanos(1), System::nanoTime);
    Verdict verdict = Linearizability.check(history, new KeyValueModel(), budget);
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
    log.info("{} operations in {}, checked in {} ms", history.size(), FILE, millis);
    assertThat(verdict.outcome())
        .as("%s, the history is in %s", verdict.explanation(), FILE.toAbsolutePath())
        .isEqualTo(Verdict.Outcome.OK);
    assertThat(HistoryFile.read(FILE)).isEqualTo(history);
  }

  private int leader(List<Integer> nodes) {
    return ThreeNodes.numberOf(cluster.leaderOnceAllAgree(nodes));
  }

  /** Records the leader's term and returns the leader's number. */
  private int metLeader(int leader) {
    JsonNode view =
        await()
            .atMost(ThreeNodes.TIMEOUT)
            .until(() -> cluster.view(leader), Optional::isPresent)
            .orElseThrow();
    termsWithLeader.add(view.path("term").asLong(0));
    return leader;
  }

  private void meetLeaderOtherThan(int old) {
    metLeader(
        await()
            .atMost(ThreeNodes.TIMEOUT)
            .until(() -> leader(ThreeNodes.allBut(old)), leader -> leader != old));
  }

  /** Kills the leader and returns its number. */
  private int killLeader() {
    int leader = metLeader(leader(ALL));
    assertThat(cluster.run("kill", "" + leader).err()).isEmpty();
    leadersKilled++;
    traffic.awaitNewWrites("leader node-" + leader + " killed", ThreeNodes.allBut(leader));
    meetLeaderOtherThan(leader);
    return leader;
  }

  private void startAgain(List<Integer> nodes) {
    List<CompletableFuture<String>> starts =
        nodes.stream()
            .map(
                node ->
                    CompletableFuture.supplyAsync(
                        () -> cluster.run("start", "" + node).err(),
                        Thread.ofPlatform().daemon()::start))
            .toList();
    assertThat(starts.stream().map(CompletableFuture::join)).containsOnly("");
    traffic.awaitNewWrites("started " + nodes, ALL);
    cluster.processes();
  }

  private void hangLeader() throws Exception {
    int leader = metLeader(leader(ALL));
    ProcessHandle process = cluster.process(leader);
    signal("STOP", process);
    try {
      List<Integer> others = ThreeNodes.allBut(leader);
      Phase hung = traffic.awaitNewWrites("leader node-" + leader + " hung", others);
      meetLeaderOtherThan(leader);
      // The leader's client gets no answer, so the outcome of its calls is unknown.
      await().atMost(ThreeNodes.TIMEOUT).until(() -> hung.unknownOutcomes() > 0);
    } finally {
      signal("CONT", process);
    }
    traffic.awaitNewWrites("goes on", ALL);
  }

  private static void signal(String name, ProcessHandle process) throws Exception {
    Process kill = new ProcessBuilder("kill", "-" + name, "" + process.pid()).start();
    assertThat(kill.waitFor()).isZero();
  }

  private void killAllAtOnce() {
    List<ProcessHandle> nodes = ALL.stream().map(cluster::process).toList();
    nodes.forEach(process -> assertThat(process.destroyForcibly()).isTrue());
    leadersKilled++;
    ThreeNodes.awaitEndOf(nodes);
    // The launcher must have noticed the end too, or it would refuse to start the nodes.
    await()
        .atMost(ThreeNodes.TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(cluster.status().path("nodes"))
                    .allMatch(node -> node.path("state").asString("").equals("stopped")));
    traffic.awaitFailures("all killed");
  }

  private void restartFollower() {
    int follower = metLeader(leader(ALL)) % ALL.size() + 1;
    assertThat(cluster.run("stop", "" + follower).out()).contains("stopped");
    traffic.awaitNewWrites("follower stopped", ThreeNodes.allBut(follower));
    startAgain(List.of(follower));
  }

  /**
   * Kills the leader and reads everything again. Every answer comes from the leader's state
   * machine, so another node must lead to show that its state is the same.
   */
  private void assertNextLeaderHasTheSameState() throws InterruptedException {
    int leader = metLeader(leader(ALL));
    assertThat(cluster.run("kill", "" + leader).err()).isEmpty();
    leadersKilled++;
    meetLeaderOtherThan(leader);
    for (int node : ThreeNodes.allBut(leader)) {
      traffic.readEverything(node);
    }
  }

  private void assertAllFaultsOccurred() {
    List<Operation> history = traffic.history();
    log.info(
        "{} operations, {} leaders killed, leaders in terms {}",
        history.size(),
        leadersKilled,
        termsWithLeader);
    traffic.phases().forEach(phase -> log.info("{}", phase));
    // A connection may be closed as idle just when a request arrives, but only rarely.
    assertThat(traffic.ingresses().tooLate()).isLessThan(5);
    assertThat(leadersKilled).isEqualTo(3);
    // The first leader had a term, and a new one began after the first kill, the hang, the kill of
    // all nodes and the last kill.
    assertThat(termsWithLeader).hasSizeGreaterThanOrEqualTo(5);
    assertThat(traffic.phases().stream().filter(Phase::awaitsWrites))
        .hasSize(8)
        .allMatch(phase -> phase.fewestWrites() > 0);
    assertThat(traffic.phases()).anyMatch(phase -> phase.retries() > 0);
    for (Status status : Status.values()) {
      assertThat(history).anyMatch(operation -> operation.status() == status);
    }
    for (Kind kind : List.of(Kind.GET, Kind.APPEND, Kind.ADD, Kind.CAS)) {
      assertThat(history).anyMatch(o -> o.kind() == kind && o.status() == Status.OK);
    }
    assertThat(history).anyMatch(o -> o.kind() == Kind.CAS && o.output().equals("true"));
    assertThat(history).anyMatch(o -> o.kind() == Kind.CAS && o.output().equals("false"));
  }
}
