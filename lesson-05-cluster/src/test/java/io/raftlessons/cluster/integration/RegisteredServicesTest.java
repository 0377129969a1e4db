package io.raftlessons.cluster.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlessons.cluster.config.Settings.Listener;
import io.raftlessons.cluster.http.LocalHttp;
import io.raftlessons.cluster.integration.SdkServices.Closure;
import io.raftlessons.cluster.launcher.Commands.Result;
import io.raftlessons.cluster.launcher.ThreeNodes;
import io.raftlessons.cluster.services.machine.Placement;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Calls services of the real Java SDK through a cluster of three processes. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("slow")
@Tag("cluster")
@Tag("release")
class RegisteredServicesTest {
  private static final JsonMapper JSON = new JsonMapper();
  private static final HttpClient HTTP = LocalHttp.http11Client();

  @TempDir static Path temporary;

  private static SdkServices services;
  private static ThreeNodes cluster;

  @BeforeAll
  static void registerTheServices() throws Exception {
    cluster = new ThreeNodes(temporary.resolve("raft-data"));
    services = new SdkServices(temporary.resolve("services"));
    cluster.up("--detach"); // while Maven builds the services
    services.start();
    await()
        .atMost(ThreeNodes.TIMEOUT)
        .until(() -> register(2, body(services.uri())).statusCode(), status -> status == 201);
  }

  @AfterAll
  static void stopEverything() {
    try {
      services.close();
    } finally {
      cluster.close();
    }
  }

  private static String body(String uri) {
    return "{\"uri\":\"" + uri + "\"}";
  }

  private static HttpResponse<String> register(int node, String body)
      throws IOException, InterruptedException {
    return HTTP.send(
        LocalHttp.json("POST", cluster.port(node, Listener.ADMIN), "/deployments", body).build(),
        BodyHandlers.ofString());
  }

  /** Calls a handler through a node. */
  private static CompletableFuture<HttpResponse<String>> call(
      int node, String path, String... headers) {
    HttpRequest.Builder request =
        LocalHttp.request(cluster.port(node, Listener.INGRESS), path, headers)
            .POST(BodyPublishers.noBody());
    return HTTP.sendAsync(request.build(), BodyHandlers.ofString());
  }

  private static String answer(CompletableFuture<HttpResponse<String>> call) {
    HttpResponse<String> response = call.join();
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response.body();
  }

  private static Closure running(String name) throws InterruptedException {
    Closure closure = services.running();
    assertThat(closure.name()).isEqualTo(name);
    return closure;
  }

  @Test
  void callWaitsForAServiceThatIsDownAndCanBeCancelledOrKilled() throws Exception {
    services.kill();
    CompletableFuture<HttpResponse<String>> waiting = call(1, "/Visits/later/add");
    CompletableFuture<HttpResponse<String>> cancelled = call(2, "/Orders/a/idle");
    CompletableFuture<HttpResponse<String>> killed = call(3, "/Orders/b/idle");
    await()
        .atMost(ThreeNodes.TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(cluster.done("invocations").lines())
                    .filteredOn(line -> line.contains("the connection to the service failed"))
                    .hasSize(3));
    await()
        .atMost(ThreeNodes.TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(cluster.run("doctor").out())
                    .contains("calls of Orders/idle, Visits/add keep failing"));

    assertThat(cluster.done("invocations", idOf("Orders/b/idle"), "--kill")).isEqualTo("killed\n");
    assertThat(killed.join().statusCode()).isEqualTo(409);
    assertThat(killed.join().body()).contains("killed");

    services.start();
    assertThat(answer(waiting)).isEqualTo("1");
    String id = idOf("Orders/a/idle");
    await()
        .atMost(ThreeNodes.TIMEOUT)
        .untilAsserted(
            () -> assertThat(cluster.done("invocations", id)).contains("Input", "Sleep"));
    assertThat(cluster.done("invocations", id, "--cancel")).contains("asked the handler to end");
    assertThat(cancelled.join().statusCode()).isEqualTo(409);
    assertThat(cluster.done("invocations")).isEqualTo("no call is in progress\n");
    assertThat(cluster.done("invocations", id)).contains("ended", "Sleep");
  }

  private static String idOf(String target) {
    JsonNode answer = JSON.readTree(cluster.done("invocations", "--json"));
    for (JsonNode one : answer.path("invocations")) {
      if (one.path("target").asString("").equals(target)) {
        return one.path("id").asString();
      }
    }
    throw new AssertionError(target + " is missing in " + answer);
  }

  @Test
  void wrongCallsAndRegistrationsGetAnErrorThatSaysWhatIsRight() throws Exception {
    assertError(call(1, "/Nobody/greet").join(), 404, "there is no service Nobody");
    assertError(call(2, "/Visits/home/leave").join(), 404, "has the handlers add");
    assertError(call(3, "/Visits/add").join(), 404, "/Visits/KEY/HANDLER");
    assertError(call(1, "/Visits//add").join(), 400, "Visits needs a key");
    assertThat(answer(call(1, "/Visits/a%2Fb%20c/add"))).isEqualTo("1");

    assertThat(register(3, body(services.uri())).statusCode()).as("known already").isEqualTo(200);
    assertError(register(1, "{"), 400, "the body is not JSON");
    assertError(register(1, "{}"), 400, "the body must be like");
    assertError(register(1, body("ftp://127.0.0.1:9080")), 400, "must be like http://");
    assertError(register(1, body(services.otherServer())), 502, "no service answers at");
    assertThat(cluster.done("services")).contains("Orders", "Visits", services.uri());
    assertThat(cluster.run("invocations", "--kill").err()).contains("name the invocation");
    assertThat(cluster.run("invocations", "inv_7").err())
        .contains("inv_7 is not the id of an invocation");
    String unknown = "inv_" + "0".repeat(32);
    assertThat(cluster.run("invocations", unknown, "--kill").err()).contains(unknown, "unknown");
  }

  private static void assertError(HttpResponse<String> answer, int status, String message) {
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
    assertThat(JSON.readTree(answer.body()).path("message").asString("")).contains(message);
  }

  @Test
  @Order(Integer.MAX_VALUE) // One node stays dead.
  void eachStepIsStoredOnceIfAllNodesThenTheLeaderAndThenTheServiceAreKilled() throws Exception {
    for (int node = 1; node <= 3; node++) {
      assertThat(answer(call(node, "/Visits/home/add"))).isEqualTo("" + node);
    }
    String[] first = {"idempotency-key", "first"};
    CompletableFuture<HttpResponse<String>> lost = call(1, "/Orders/supplier/add", first);
    running("pay").returns("paid");
    Closure shipping = running("ship");
    runForAllNodesAtOnce("kill");
    assertThat(lost).failsWithin(ThreeNodes.TIMEOUT);
    shipping.returns("too late");
    runForAllNodesAtOnce("start");
    int leader = ThreeNodes.numberOf(cluster.leaderOnceAllAgree(List.of(1, 2, 3)));
    List<Integer> others = ThreeNodes.allBut(leader);
    CompletableFuture<HttpResponse<String>> repeated =
        call(others.get(0), "/Orders/supplier/add", first);
    running("ship").returns("shipped"); // The result of "pay" is stored.
    assertThat(answer(repeated)).isEqualTo("\"1 paid shipped\"");

    String[] second = {"idempotency-key", "second"};
    CompletableFuture<HttpResponse<String>> unused = call(leader, "/Orders/shop/delegate", second);
    Closure paying = running("pay");
    int payer = leaderOfObject("Orders", "supplier");
    cluster.done("kill", "" + payer);
    others = ThreeNodes.allBut(payer);
    paying.returns("too late");
    CompletableFuture<HttpResponse<String>> nested =
        call(others.get(0), "/Orders/shop/delegate", second);
    running("pay").returns("paid again"); // The next leader has no result, so the closure reruns.
    running("ship");
    services.kill();
    services.start();
    running("ship").returns("shipped again");
    assertThat(answer(nested)).isEqualTo("\"1 by supplier: 2 paid again shipped again\"");

    int last = others.get(1);
    assertThat(answer(call(last, "/Orders/supplier/add", first))).isEqualTo("\"1 paid shipped\"");
    assertThat(answer(call(last, "/Visits/home/add"))).isEqualTo("4");
    assertThat(cluster.done("invocations")).isEqualTo("no call is in progress\n");
    assertThat(services.noneRuns()).isTrue();
  }

  @Test
  void noStepIsRepeatedIfTheLeaderAndThenAllNodesAreStopped() throws Exception {
    String[] key = {"idempotency-key", "planned"};
    CompletableFuture<HttpResponse<String>> unused = call(1, "/Orders/planned/add", key);
    Closure paying = running("pay");
    String leader = "" + leaderOfObject("Orders", "planned");
    returnDuringDrain(paying, "paid", "stop", leader);
    Closure shipping = running("ship");
    cluster.done("start", leader);
    returnDuringDrain(shipping, "shipped", "down");
    cluster.up("--detach");

    assertThat(call(1, "/Orders/planned/add", key))
        .succeedsWithin(ThreeNodes.TIMEOUT)
        .extracting(HttpResponse::body)
        .isEqualTo("\"1 paid shipped\"");
    assertThat(services.noneRuns()).isTrue();
  }

  /** Runs a command, and ends a closure when a node has begun to wait for that closure. */
  private static void returnDuringDrain(Closure closure, String result, String... command)
      throws IOException {
    long earlier = countDrains();
    CompletableFuture<String> done =
        CompletableFuture.supplyAsync(
            () -> cluster.done(command), task -> new Thread(task).start());
    await().atMost(ThreeNodes.TIMEOUT).until(() -> countDrains() > earlier);
    closure.returns(result);
    assertThat(done).succeedsWithin(ThreeNodes.TIMEOUT);
  }

  private static long countDrains() throws IOException {
    long count = 0;
    for (int node = 1; node <= 3; node++) {
      count +=
          Files.readAllLines(temporary.resolve("raft-data/logs/node-" + node + ".log")).stream()
              .filter(line -> line.contains("for running handlers to finish their steps"))
              .count();
    }
    return count;
  }

  /** Returns the node that runs the handlers of an object. It need not lead the Raft group. */
  private static int leaderOfObject(String service, String key) throws Exception {
    HttpRequest request = LocalHttp.request(cluster.port(1, Listener.ADMIN), "/cluster").build();
    JsonNode partitions =
        new JsonMapper()
            .readTree(HTTP.send(request, BodyHandlers.ofString()).body())
            .required("partitions");
    int number = new Placement(0, partitions.size(), new TreeSet<>()).of(service, key, "", "");
    return ThreeNodes.numberOf(partitions.required(number).required("leader").asString());
  }

  /** Runs a command such as {@code cluster kill N} for each node, all at the same time. */
  private static void runForAllNodesAtOnce(String command) {
    List<CompletableFuture<Result>> results =
        IntStream.rangeClosed(1, 3)
            .mapToObj(
                node ->
                    CompletableFuture.supplyAsync(
                        () -> cluster.run(command, "" + node), task -> new Thread(task).start()))
            .toList();
    assertThat(results).allSatisfy(result -> assertThat(result.join().err()).isEmpty());
  }
}
