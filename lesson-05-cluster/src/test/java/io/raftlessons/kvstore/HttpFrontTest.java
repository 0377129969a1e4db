package io.raftlessons.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.replica.LocalHttpServer;
import io.raftlessons.emptypage.replica.LocalHttpServer.Response;
import io.raftlessons.emptypage.replica.MainLoop;
import io.raftlessons.emptypage.replica.RaftReplica;
import io.raftlessons.emptypage.run.HttpCalls;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class HttpFrontTest {
  private static final Duration TICK = Duration.ofMillis(10);

  @Test
  void requestThatMeetsAFullInboxIsRefusedInsteadOfTimingOut() throws IOException {
    try (LocalHttpServer server = overloadedFront(TICK).listen(0)) {
      String url = "http://127.0.0.1:" + server.port();
      assertThat(HttpCalls.attempt("PUT", url + "/kv/k", "v").text()).startsWith("not done");
      assertThat(HttpCalls.attempt("GET", url + "/status", "").text()).contains("overloaded");
      assertThat(HttpCalls.attempt("PUT", url + "/voters/3", "").text()).contains("overloaded");
    }
  }

  /** Reads the JDK's setting, because the timeout itself takes 25 seconds. */
  @Test
  void connectionOutlastsACallWithLongTicks() throws IOException {
    Duration tick = Duration.ofMillis(250);
    overloadedFront(tick).listen(0).close();
    assertThat(Duration.ofSeconds(Long.getLong("sun.net.httpserver.maxRspTime")))
        .isGreaterThan(new Timeouts(tick).longestWait());
  }

  /** The JDK closes the connection of an unread request after 10 seconds, whatever the tick is. */
  @Test
  void changeOfTheVotersReadsItsWholeRequest() throws IOException {
    HttpFront front = overloadedFront(TICK);
    LocalHttpServer.Handler showsTheRest =
        exchange -> {
          front.handle(exchange);
          return new Response(200, LocalHttpServer.value(exchange).toStringUtf8());
        };
    try (LocalHttpServer server = LocalHttpServer.start(0, showsTheRest)) {
      String url = "http://127.0.0.1:" + server.port() + "/voters/3";
      assertThat(HttpCalls.attempt("PUT", url, "unused").text()).isEmpty();
    }
  }

  private static HttpFront overloadedFront(Duration tick) {
    MainLoop<RaftReplica<Node>> loop = new MainLoop<>(tick);
    for (int i = 0; i < 10_000; i++) {
      loop.offer(RaftReplica::tick);
    }
    return new HttpFront(loop, new Ports(8001), new Timeouts(tick));
  }
}
