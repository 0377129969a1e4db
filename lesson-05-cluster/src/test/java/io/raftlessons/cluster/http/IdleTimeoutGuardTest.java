package io.raftlessons.cluster.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.LocalConnector;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Jetty considers a connection idle until the handling of a request on it has begun. */
@Timeout(60)
class IdleTimeoutGuardTest {
  private final CountDownLatch foundIdle = new CountDownLatch(1);
  private final AtomicReference<Throwable> failed = new AtomicReference<>();

  @Test
  void idleTimeoutDoesNotFailARequestInProgress() throws Exception {
    Server server = new Server();
    LocalConnector connector = new LocalConnector(server);
    server.addConnector(connector);
    server.setHandler(new Watcher());
    IdleTimeoutGuard tested = new IdleTimeoutGuard();
    server.getTail().setHandler(tested);
    tested.setHandler(new LikeServlets());
    server.start();
    try {
      String answer =
          connector.getResponse("GET / HTTP/1.1\r\nHost: x\r\n\r\n", 30, TimeUnit.SECONDS);
      assertThat(answer).startsWith("HTTP/1.1 200 OK");
      assertThat(failed).hasNullValue();
    } finally {
      server.stop();
    }
  }

  /** Notices the idle timeout before all other listeners. */
  private final class Watcher extends Handler.Wrapper {
    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
      request.addIdleTimeoutListener(
          timeout -> {
            foundIdle.countDown();
            return false;
          });
      return super.handle(request, response, callback);
    }
  }

  /** Declares the connection idle, as Jetty's servlets do. Answers only after the idle timeout. */
  private final class LikeServlets extends Handler.Abstract {
    @Override
    public boolean handle(Request request, Response response, Callback callback) {
      request.addIdleTimeoutListener(timeout -> true);
      request.addFailureListener(failed::set);
      EndPoint connection = request.getConnectionMetaData().getConnection().getEndPoint();
      connection.setIdleTimeout(10);
      CompletableFuture.runAsync(
          () -> {
            try {
              foundIdle.await();
              connection.setIdleTimeout(30_000);
              callback.succeeded();
            } catch (InterruptedException e) {
              callback.failed(e);
            }
          },
          Thread.ofPlatform().daemon()::start);
      return true;
    }
  }
}
