package io.raftlessons.cluster.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlessons.cluster.http.HttpSecurity;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the routes of the page. {@code ClusterPageBrowserTest} tests the page itself. */
@Tag("slow")
@Tag("release")
class ClusterPageTest {
  private static final JsonMapper JSON = new JsonMapper();
  @AutoClose private PageNodes nodes;

  private final HttpClient http = HttpClient.newHttpClient();

  @BeforeEach
  void start() {
    nodes = new PageNodes(new HttpSecurity(Optional.empty(), Optional.of(PageNodes.TOKEN)));
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(nodes.url(1) + path));
  }

  private HttpRequest.Builder withToken(String path) {
    return request(path).header("authorization", "Bearer " + PageNodes.TOKEN);
  }

  private int status(HttpRequest.Builder request) throws Exception {
    return http.send(request.build(), BodyHandlers.discarding()).statusCode();
  }

  private HttpResponse<InputStream> events(HttpRequest.Builder request) throws Exception {
    return http.send(request.build(), BodyHandlers.ofInputStream());
  }

  private static JsonNode firstState(HttpResponse<InputStream> events) throws IOException {
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(events.body(), StandardCharsets.UTF_8))) {
      String line = lines.readLine();
      while (!line.equals("event: state")) {
        line = lines.readLine();
      }
      return JSON.readTree(lines.readLine().substring("data: ".length()));
    }
  }

  @Test
  void eventsContainTheStateOfAllMembers() throws Exception {
    HttpResponse<InputStream> events = events(withToken("/events"));
    assertThat(events.headers().firstValue("content-type").orElseThrow())
        .startsWith("text/event-stream");
    JsonNode state = firstState(events);
    assertThat(state.path("node").asString()).isEqualTo("node-1");
    assertThat(state.path("members").size()).isEqualTo(3);
    for (JsonNode member : state.path("members")) {
      assertThat(member.path("failure").asString()).isEmpty();
      assertThat(member.path("view").path("log").path("commit_index").asLong()).isEqualTo(1_200);
    }
    assertThat(state.path("services").path("running").asInt()).isEqualTo(1);
  }

  @Test
  void stateHasTheProblemsThatDoctorFindsInTheHealthOfTheNodes() throws Exception {
    nodes.status = "the ingress hangs";
    JsonNode problems = firstState(events(withToken("/events"))).path("problems");
    assertThat(problems.toString()).contains("the ingress hangs");
  }

  @Test
  void onlyThePageItselfNeedsNoToken() throws Exception {
    assertThat(status(request("/"))).isEqualTo(200);
    assertThat(status(request("/events"))).isEqualTo(401);
    assertThat(status(request("/invocations/inv_1"))).isEqualTo(401);
    assertThat(status(request("/drills?action=kill&node=2").POST(BodyPublishers.noBody())))
        .isEqualTo(401);
    assertThat(nodes.drills).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "GET, /invocations",
    "GET, /invocations/inv_1",
    "GET, /events",
    "POST, /drills?action=kill&node=2",
    "PATCH, /invocations/kill"
  })
  void preflightThatNamesAnotherMethodNeedsTheToken(String method, String path) throws Exception {
    HttpRequest.Builder preflight = request(path).method("OPTIONS", BodyPublishers.noBody());
    assertThat(status(preflight)).isEqualTo(204);
    HttpResponse<InputStream> answer = events(preflight.header("X-HTTP-Method-Override", method));
    answer.body().close();
    assertThat(answer.statusCode()).isEqualTo(401);
    assertThat(nodes.drills).isEmpty();
  }

  /** The page continues with another node when its own one fails. */
  @Test
  void pageOfAnotherMemberMayReadTheEvents() throws Exception {
    HttpResponse<Void> preflight =
        http.send(
            request("/events")
                .method("OPTIONS", BodyPublishers.noBody())
                .header("origin", nodes.url(2))
                .build(),
            BodyHandlers.discarding());
    assertThat(preflight.statusCode()).isEqualTo(204);
    assertThat(preflight.headers().firstValue("access-control-allow-origin"))
        .contains(nodes.url(2));
    assertThat(preflight.headers().firstValue("access-control-allow-headers"))
        .contains("authorization");
  }

  @Test
  void otherPagesMayNeitherReadNorCauseFaults() throws Exception {
    for (String origin : List.of("http://evil.example", "http://localhost:3000", "null", "::")) {
      HttpResponse<InputStream> events = events(withToken("/events").header("origin", origin));
      events.body().close();
      assertThat(events.headers().map()).doesNotContainKey("access-control-allow-origin");
      HttpRequest calls = withToken("/invocations").header("origin", origin).build();
      assertThat(http.send(calls, BodyHandlers.discarding()).headers().map())
          .doesNotContainKey("access-control-allow-origin");
      HttpRequest.Builder kill =
          withToken("/drills?action=kill&node=2")
              .header("origin", origin)
              .POST(BodyPublishers.noBody());
      assertThat(status(kill)).isEqualTo(403);
    }
    assertThat(nodes.drills).isEmpty();
  }

  @Test
  void failedDrillSaysWhy() throws Exception {
    HttpResponse<String> answer =
        http.send(
            withToken("/drills?action=hand-over&node=2").POST(BodyPublishers.noBody()).build(),
            BodyHandlers.ofString());
    assertThat(answer.statusCode()).isEqualTo(409);
    assertThat(JSON.readTree(answer.body()).path("message").asString())
        .isEqualTo("nobody can take over");
    assertThat(status(withToken("/drills?action=kill&node=x").POST(BodyPublishers.noBody())))
        .isEqualTo(400);
  }

  @Test
  void headRequestsDoNotCountAsPages() throws Exception {
    for (int i = 0; i < 9; i++) {
      HttpRequest.Builder head = withToken("/v3/events").method("HEAD", BodyPublishers.noBody());
      assertThat(status(head)).isEqualTo(200);
    }
  }

  @Test
  void ninthPageIsRefusedUntilAnotherOneCloses() throws Exception {
    List<HttpResponse<InputStream>> open = new ArrayList<>();
    try {
      HttpResponse<InputStream> next = events(withToken("/events"));
      while (next.statusCode() == 200) {
        open.add(next);
        next = events(withToken("/events"));
      }
      assertThat(next.statusCode()).isEqualTo(503);
      assertThat(open).hasSize(8);
    } finally {
      for (HttpResponse<InputStream> page : open) {
        page.body().close();
      }
    }
    await()
        .until(
            () -> {
              HttpResponse<InputStream> next = events(withToken("/events"));
              next.body().close();
              return next.statusCode() == 200;
            });
  }
}
