package io.raftlessons.emptypage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.replica.LocalHttpServer.Response;
import io.raftlessons.emptypage.run.Answer;
import io.raftlessons.emptypage.run.HttpCalls;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LocalHttpServerTest {
  @Test
  void callAboveTheLimitIsRefusedWhileTheOthersWait() throws Exception {
    CountDownLatch arrived = new CountDownLatch(LocalHttpServer.MAX_OPEN_CALLS);
    CompletableFuture<Response> response = new CompletableFuture<>();
    LocalHttpServer.Handler waits =
        exchange -> {
          arrived.countDown();
          return response.join();
        };
    ExecutorService clients = Executors.newCachedThreadPool();
    try (LocalHttpServer server = LocalHttpServer.start(0, waits)) {
      Supplier<Answer> call =
          () -> HttpCalls.attempt("GET", "http://127.0.0.1:" + server.port() + "/kv/k", "");
      var accepted =
          Stream.generate(() -> CompletableFuture.supplyAsync(call, clients))
              .limit(LocalHttpServer.MAX_OPEN_CALLS)
              .toList();
      assertThat(arrived.await(1, TimeUnit.MINUTES)).isTrue();

      assertThat(call.get().text()).contains("not done", "too many open calls");

      response.complete(new Response(200, "ok"));
      assertThat(accepted).allMatch(each -> each.join().status() == 200);
      assertThat(call.get().status()).isEqualTo(200);
    } finally {
      response.cancel(false);
      clients.shutdownNow();
    }
  }
}
