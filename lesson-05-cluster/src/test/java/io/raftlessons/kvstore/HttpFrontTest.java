package io.raftlessons.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.replica.LocalHttpServer;
import io.raftlessons.emptypage.replica.MainLoop;
import io.raftlessons.emptypage.replica.Replica;
import io.raftlessons.emptypage.run.HttpCalls;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class HttpFrontTest {
  private static final Duration TICK = Duration.ofMillis(10);

  @Test
  void requestThatMeetsAFullInboxIsRefusedInsteadOfTimingOut() throws IOException {
    MainLoop<Replica<Node>> loop = new MainLoop<>(TICK);
    for (int i = 0; i < 10_000; i++) {
      loop.offer(Replica::tick);
    }
    HttpFront front = new HttpFront(loop, new Ports(8001), new Timeouts(TICK));
    try (LocalHttpServer server = LocalHttpServer.start(0, front)) {
      String url = "http://127.0.0.1:" + server.port();
      assertThat(HttpCalls.attempt("PUT", url + "/kv/k", "v").text()).startsWith("not done");
      assertThat(HttpCalls.attempt("GET", url + "/status", "").text()).contains("overloaded");
      assertThat(HttpCalls.attempt("PUT", url + "/voters/3", "").text()).contains("overloaded");
    }
  }
}
