package io.raftlessons.cluster.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.io.ByteArrayEndPoint;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.junit.jupiter.api.Test;

class TimedConnectionTest {
  /** Jetty's timer reads the idle time, the turn begins, and only then does the timer report. */
  @Test
  void idleTimeoutFromTheTimeInTheQueueDoesNotCloseAConnectionThatHasItsTurn() {
    ByteArrayEndPoint socket = new ByteArrayEndPoint();
    socket.setIdleTimeout(HttpConnector.IDLE.toMillis());
    TimedConnection connection =
        new TimedConnection(
            new HttpConfiguration(), new ServerConnector(new Server()), socket, "test");

    connection.enterQueue();
    connection.leaveQueue();

    assertThat(connection.onIdleExpired(new TimeoutException())).isFalse();
  }
}
