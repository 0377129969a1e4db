package io.raftlessons.cluster.ingress;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.ingress.Exchange.AnswerWriter;
import io.raftlessons.cluster.ingress.Exchange.AnswerWriter.Unread;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.Test;

class AnswerWriterTest {
  /** Larger than the socket buffers of the operating system. */
  private static final int LARGE = 16 << 20;

  private final CompletableFuture<String> outcome = new CompletableFuture<>();

  @Test
  void connectionIsClosedWhenTheAnswerIsNotReadInTime() throws Exception {
    Server server = new Server();
    ServerConnector connector = new ServerConnector(server);
    connector.setHost("127.0.0.1");
    server.addConnector(connector);
    AnswerWriter tested = new AnswerWriter(Duration.ofMillis(100), () -> LARGE, System::nanoTime);
    server.setHandler(
        new Handler.Abstract() {
          @Override
          public boolean handle(Request request, Response response, Callback callback) {
            tested.send(
                request,
                response,
                ByteString.copyFrom(new byte[LARGE]),
                Callback.from(
                    () -> outcome.complete("the client has read its answer"),
                    failure -> outcome.complete(String.valueOf(failure))));
            return true;
          }
        });
    server.start();
    try (Socket client = new Socket("127.0.0.1", connector.getLocalPort())) {
      String request = "GET / HTTP/1.1\r\nHost: x\r\n\r\n";
      client.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      assertThat(outcome.get(60, TimeUnit.SECONDS)).contains("Exception");
    } finally {
      server.stop();
    }
  }

  private final List<String> givenUp = new ArrayList<>();
  private long seconds;
  private final AnswerWriter answers =
      new AnswerWriter(Duration.ZERO, () -> 10, () -> seconds * 1_000_000_000);

  private Unread add(String name, int size) {
    return answers.add(size, () -> givenUp.add(name));
  }

  @Test
  void oldestAnswersAreGivenUpWhenMemoryIsFull() {
    add("first", 5);
    add("second", 5);
    seconds = 2;
    assertThat(givenUp).isEmpty();
    add("third", 1);
    assertThat(givenUp).containsExactly("first");
    add("fourth", 10);
    assertThat(givenUp).containsExactly("first", "second");
  }

  @Test
  void youngAnswersAreNeverGivenUp() {
    add("first", 10);
    seconds = 1;
    add("second", 10);
    assertThat(givenUp).isEmpty();
  }

  @Test
  void answersThatWereReadTakeNoMemory() {
    Unread first = add("first", 10);
    answers.remove(first);
    answers.remove(first);
    add("second", 10);
    seconds = 2;
    assertThat(givenUp).isEmpty();
    add("third", 1);
    assertThat(givenUp).containsExactly("second");
  }
}
