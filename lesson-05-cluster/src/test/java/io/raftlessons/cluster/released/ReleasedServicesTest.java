package io.raftlessons.cluster.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.raftlessons.cluster.released.ReleasedData.Exchange;
import io.raftlessons.cluster.services.machine.Placement;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceCommand.KindCase;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens the data of a program that ran registered services in the Raft group. {@link
 * WriteReleasedData} has left each kind of call twice: in a snapshot, and in the log after it.
 */
class ReleasedServicesTest {
  @TempDir Path directory;

  /**
   * Nodes 2 and 3 took one more snapshot when node 1 was killed. Without that of node 3, the nodes
   * start from snapshots before, after and between the two series of calls.
   */
  @BeforeEach
  void copyData() throws IOException {
    ReleasedData.copyServices(directory);
    MoreFiles.deleteRecursively(
        directory.resolve("node-3/snapshots/3-64-1798225660909"),
        RecursiveDeleteOption.ALLOW_INSECURE);
  }

  @Test
  void callsOfTheRaftGroupGoOnInThePartitions() throws Exception {
    assertCallsGoOn();
  }

  @Test
  @Tag("slow")
  void callsGoOnIfTheUpgradeIsInterruptedAfterEachStep() throws Exception {
    for (KindCase step : List.of(KindCase.DIVIDE, KindCase.RECEIVE, KindCase.TOLD)) {
      try (ReopenedCluster cluster = open(command -> command.getKindCase() == step)) {
        cluster.awaitInterruption();
      }
    }
    assertCallsGoOn();
  }

  private ReopenedCluster open(Predicate<ServiceCommand> isLast) throws IOException {
    return new ReopenedCluster(directory, ReleasedData.SERVICES_DUE, ReleasedService::open, isLast);
  }

  private void assertCallsGoOn() throws Exception {
    try (ReopenedCluster cluster = open(command -> false)) {
      // The nodes answer with status 503 until they have a leader.
      List<Exchange> ended = expected("snapshot").subList(0, 1);
      await().untilAsserted(() -> assertThat(cluster.repeat(ended)).isEqualTo(ended));
      for (String name : List.of("snapshot", "log")) {
        List<Exchange> expected = expected(name);
        assertThat(cluster.repeat(expected)).containsExactlyElementsOf(expected);
      }
    }
  }

  /** A request with a known idempotency key has the input 0, so a second invocation would show. */
  private static List<Exchange> expected(String name) throws IOException {
    Placement placement = new Placement(0, 4, new TreeSet<>());
    assertThat(placement.of("Tally", "sender-" + name, "", ""))
        .isNotEqualTo(placement.of("Tally", "receiver-" + name, "", ""));
    String own = "/Tally/own-" + name;
    String gate = "/Tally/gate-" + name;
    String awakeable = "/restate/awakeables/" + recorded(gate + "/awakeable", "");
    String workflow = "/Signup/" + name;
    return List.of(
        post(own + "/add", "ended", "0", "200 40"),
        post(own + "/slowAdd", "running", "0", "200 42"),
        post(own + "/add", "queued", "0", "200 142"),
        post(own + "/add", "", "1", "200 143"),
        post("/Tally/later-" + name + "/add", "scheduled", "0", "200 7"),
        post("/Tally/sender-" + name + "/forward", "waiting", "0", "200 5"),
        post("/Tally/receiver-" + name + "/add", "", "1", "200 6"),
        post(awakeable + "/resolve", "", "8", "202 "),
        post(gate + "/wait", "waiting", "0", "200 8"),
        post("/Echo/echo", "ended-" + name, "0", "200 1"),
        post("/Echo/slowEcho", "running-" + name, "0", "200 2"),
        attach("invocation/" + recorded("/Echo/slowEcho/send", "running-" + name), "200 2"),
        post(workflow + "/approve", "", "9", "200 9"),
        attach("workflow" + workflow, "200 9"),
        attach("invocation/" + recorded(workflow + "/run/send", ""), "200 9"));
  }

  /** Returns the id of an invocation or of an awakeable from a recorded answer. */
  private static String recorded(String path, String idempotencyKey) throws IOException {
    return ReleasedData.answersOfServices().stream()
        .filter(sent -> sent.path().equals(path) && sent.idempotencyKey().equals(idempotencyKey))
        .map(sent -> sent.answer().replaceAll(".*\"((inv|sign)_[^\"]+).*", "$1"))
        .findFirst()
        .orElseThrow();
  }

  private static Exchange post(String path, String idempotencyKey, String body, String answer) {
    return new Exchange("POST", path, idempotencyKey, body, answer);
  }

  private static Exchange attach(String target, String answer) {
    return new Exchange("GET", "/restate/" + target + "/attach", "", "", answer);
  }
}
