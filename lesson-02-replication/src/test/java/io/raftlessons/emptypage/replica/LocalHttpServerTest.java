package io.raftlessons.emptypage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.replica.LocalHttpServer.Response;
import io.raftlessons.emptypage.run.Answer;
import io.raftlessons.emptypage.run.HttpCalls;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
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

  @Test
  void longAnswerArrivesWholeInWritesThatKeepTheConnectionsBufferSmall() throws Exception {
    String value = "0123456789".repeat(50_000);
    AtomicInteger longestWrite = new AtomicInteger();
    LocalHttpServer.Handler measures =
        exchange -> {
          OutputStream body =
              new FilterOutputStream(exchange.getResponseBody()) {
                @Override
                public void write(byte[] bytes, int from, int length) throws IOException {
                  longestWrite.accumulateAndGet(length, Math::max);
                  out.write(bytes, from, length);
                }
              };
          exchange.setStreams(exchange.getRequestBody(), body);
          return new Response(200, value);
        };
    try (LocalHttpServer server = LocalHttpServer.start(0, measures)) {
      String url = "http://127.0.0.1:" + server.port() + "/kv/k";
      assertThat(HttpCalls.attempt("GET", url, "").text()).isEqualTo(value);
    }
    assertThat(longestWrite).hasValueBetween(1, 16_384);
  }
}
