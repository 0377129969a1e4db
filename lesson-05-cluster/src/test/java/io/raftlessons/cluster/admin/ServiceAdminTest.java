package io.raftlessons.cluster.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.http.HttpSecurity;
import io.raftlessons.cluster.services.invoker.Discovery;
import io.raftlessons.cluster.services.invoker.JettyServiceClient;
import io.raftlessons.cluster.services.machine.LocalPartitions;
import io.raftlessons.cluster.services.machine.ServiceMessages;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.Handler;
import io.raftlessons.cluster.services.wire.Service;
import io.raftlessons.runtime.EventLoop;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which requests may change the registered services. No service is running. */
class ServiceAdminTest {
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final LocalPartitions partitions = new LocalPartitions(3);
  private final JettyServiceClient client = new JettyServiceClient();
  private Optional<String> obstacle = Optional.empty();
  private final NodeMetrics metrics = new NodeMetrics(new FakeNode());
  private final AdminServer admin =
      AdminServer.start(
          "127.0.0.1",
          0,
          HttpSecurity.NONE,
          new FakeNode(),
          metrics,
          new ServiceAdmin(
              partitions.calls(new DirectLoop()), new Discovery(client), () -> obstacle));

  /** Runs each task at once. */
  private static final class DirectLoop implements EventLoop {
    @Override
    public long now() {
      return 0;
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
      return () -> {};
    }
  }

  @AfterEach
  void stop() throws IOException {
    admin.close();
    metrics.close();
    client.close();
  }

  private HttpResponse<String> send(String method, String path, String body, String... headers)
      throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + admin.port() + path))
            .method(method, BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return http.send(request.build(), BodyHandlers.ofString());
  }

  @ParameterizedTest
  @CsvSource({
    "POST, /deployments",
    "DELETE, /deployments/dp_1",
    "PATCH, /services/Greeter",
    "PATCH, /invocations/inv_1/cancel",
    "PATCH, /invocations/inv_1/kill",
    "PATCH, /invocations/inv_1/pause",
    "DELETE, /state?service=Greeter"
  })
  void webPageCannotChangeServices(String method, String path) throws Exception {
    String[] page = {"content-type", "application/json", "origin", "http://localhost:3000"};
    assertThat(send(method, path, "{}", page).statusCode()).isEqualTo(403);
    assertThat(partitions.commands()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "PATCH, /invocations/ID/cancel, 200",
    "PATCH, /invocations/ID/kill, 200",
    "PATCH, /invocations/ID/resume?deployment=latest, 200",
    "DELETE, /state?service=Greeter, 200"
  })
  void otherClientsCanChangeServices(String method, String path, int status) throws Exception {
    String id = callVisits();
    int before = partitions.commands();
    assertThat(send(method, path.replace("ID", id), "").statusCode()).isEqualTo(status);
    assertThat(partitions.commands()).isGreaterThan(before);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "/invocations/pause                            | 400 | add ?target=SERVICE",
        "/invocations/pause?status=PAUSED              | 400 | the status must be one of",
        "/invocations/inv_1/stop                       | 404 | there is no action stop",
        "/invocations/inv_1/restart-as-new?from=3      | 400 | only restart from its beginning",
        "/invocations/inv_1/restart-as-new             | 404 | inv_1 is unknown"
      })
  void wrongChangeOfCallsIsRefused(String path, int status, String message) throws Exception {
    HttpResponse<String> refused = send("PATCH", path, "");
    assertThat(refused.statusCode()).isEqualTo(status);
    assertThat(refused.body()).contains(message);
    assertThat(partitions.commands()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"text/plain", "application/x-www-form-urlencoded", "application/jsonp", "''"})
  void registrationNeedsTheContentTypeThatBrowsersAskFor(String type) throws Exception {
    HttpResponse<String> refused =
        type.isEmpty()
            ? send("POST", "/deployments", "{\"uri\":\"ftp://x\"}")
            : send("POST", "/deployments", "{\"uri\":\"ftp://x\"}", "content-type", type);
    assertThat(refused.statusCode()).as(refused.body()).isEqualTo(415);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{}                              | the body must be like",
        "{'public': 'no'}                | public must be true or false",
        "{'idempotency_retention': '-1'} | idempotency_retention must be like 30s",
        "{'idempotency_retention': '9999d'} | idempotency_retention must be like 30s",
        "{'inactivity_timeout': '1s'}    | inactivity_timeout cannot be changed here"
      })
  void wrongSettingOfAServiceIsRefused(String body, String message) throws Exception {
    HttpResponse<String> refused =
        send(
            "PATCH",
            "/services/Greeter",
            body.replace('\'', '"'),
            "content-type",
            "application/json");
    assertThat(refused.statusCode()).isEqualTo(400);
    assertThat(refused.body()).contains(message);
    assertThat(partitions.commands()).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{'uri': 1}                                     | the body must be like",
        "{'uri': 'http://x', 'dry_run': 'yes'}          | dry_run must be true or false",
        "{'uri': 'http://x', 'metadata': {'a': 1}}      | metadata must be like",
        "{'uri': 'http://x', 'additional_headers': 'a'} | additional_headers must be like",
        "{'uri': 'http://x', 'arn': 'arn:aws'}          | arn is not supported",
        "{'uri': 'http://x', 'forse': true}             | forse is not supported",
        "{'uri': 'http://127.0.0.1', 'additional_headers': {'a b': 'c'}} | invalid header: a b"
      })
  void registrationWithAnOptionThatHasNoEffectIsRefused(String body, String message)
      throws Exception {
    String json = body.replace('\'', '"');
    HttpResponse<String> refused =
        send("POST", "/deployments", json, "content-type", "application/json");
    assertThat(refused.statusCode()).isEqualTo(400);
    assertThat(refused.body()).contains(message);
    assertThat(partitions.commands()).isZero();
  }

  @Test
  void firstRegistrationIsRefusedWhileANodeDoesNotSupportServices() throws Exception {
    String[] json = {"content-type", "application/json; charset=utf-8"};
    String body = "{\"uri\":\"ftp://localhost\"}";
    assertThat(send("POST", "/deployments", body, json).statusCode()).isEqualTo(400);

    obstacle = Optional.of("node-3 runs an old version");
    HttpResponse<String> refused = send("POST", "/deployments", body, json);
    assertThat(refused.statusCode()).isEqualTo(409);
    assertThat(refused.body()).contains("node-3 runs an old version");
    assertThat(partitions.commands()).isZero();
  }

  /** The queries are those of the tool's version 1.7.12. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "SELECT id, target FROM sys_invocation_status WHERE target LIKE 'Visits/%' AND status != 'completed' LIMIT 500 | [{'id':'ID','target':'Visits/anna/add'}]",
        "SELECT id, target FROM sys_invocation_status WHERE target LIKE 'ID/%' AND status != 'completed' LIMIT 500     | [{'id':'ID','target':'Visits/anna/add'}]",
        "SELECT id, target FROM sys_invocation_status WHERE id = 'ID' AND status IN ('paused') LIMIT 500               | [{'id':'ID','target':'Visits/anna/add'}]",
        "SELECT id, target FROM sys_invocation_status WHERE target LIKE 'Visit/%' AND status != 'completed' LIMIT 500  | []",
        "SELECT id, target FROM sys_invocation_status WHERE target LIKE 'Visits/%' AND status = 'completed' LIMIT 500  | []",
        "SELECT target_service_name as service, COUNT(1) AS inv_count WHERE pinned_deployment_id = 'dp_1' AND status   | [{'service':'Visits','handler':'add','inv_count':1}]",
        "SELECT target_service_name as service, COUNT(1) AS inv_count WHERE pinned_deployment_id = 'dp_2' AND status   | []"
      })
  void restatesToolFindsCalls(String query, String rows) throws Exception {
    String id = callVisits();
    String body = "{\"query\":\"" + query.replace("ID", id) + "\"}";
    HttpResponse<String> answer =
        send("POST", "/v3/query", body, "content-type", "application/json");
    assertThat(answer.body().strip())
        .isEqualTo("{\"rows\":" + rows.replace('\'', '"').replace("ID", id) + "}");
  }

  @Test
  void listsNameThePartitionThatDidNotAnswerAndChangesAreRefused() throws Exception {
    String id = callVisits();
    partitions.silent.add(2);
    int commands = partitions.commands();

    assertThat(send("GET", "/invocations", "").body())
        .contains(id)
        .contains("\"silent_partitions\":[1]");
    assertThat(send("GET", "/state", "").body()).contains("\"silent_partitions\":[1]");
    assertThat(send("DELETE", "/deployments/dp_1", "").body())
        .contains("partition 1 does not answer");
    assertThat(send("PATCH", "/invocations/kill?target=Visits", "").statusCode()).isEqualTo(503);
    assertThat(partitions.commands()).isEqualTo(commands);
  }

  @Test
  void deploymentAndStateThatACallInAPartitionUsesAreNotRemoved() throws Exception {
    String id = callVisits();
    partitions.says(id, ServiceMessages.setState("count", "1"));

    assertThat(send("DELETE", "/deployments/dp_1", "").body()).contains(id + " needs deployment");
    assertThat(send("DELETE", "/state?service=Visits", "").body())
        .contains(id + " uses this state");
    partitions.says(id, ServiceMessages.output(""), ServiceMessages.END);
    assertThat(send("DELETE", "/state?service=Visits", "").statusCode()).isEqualTo(200);
    assertThat(send("GET", "/state", "").body()).doesNotContain("Visits");
    assertThat(send("DELETE", "/deployments/dp_1", "").statusCode()).isEqualTo(202);
  }

  private String callVisits() {
    Service visits =
        Service.newBuilder()
            .setName("Visits")
            .setType(Service.Type.VIRTUAL_OBJECT)
            .addHandlers(Handler.newBuilder().setName("add"))
            .build();
    Deployment deployment = Deployment.newBuilder().setId("dp_1").addServices(visits).build();
    return partitions.register(deployment).call("Visits/anna/add", "");
  }

  @Test
  void otherSqlIsRefusedWithTheCommandThatShowsCalls() throws Exception {
    HttpResponse<String> refused = send("POST", "/query", "{\"query\":\"SELECT 1\"}");
    assertThat(refused.statusCode()).isEqualTo(501);
    assertThat(refused.body()).contains("'cluster invocations'");
  }
}
