package io.raftlessons.cluster.bench;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.services.invoker.JettyServiceClient;
import io.raftlessons.cluster.services.invoker.ServiceClient;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.InputCommand;
import io.raftlessons.cluster.services.protocol.wire.Start;
import io.raftlessons.cluster.services.protocol.wire.Value;
import io.raftlessons.cluster.services.wire.Deployment;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/**
 * Calls a registered service without the cluster. It sends what the invoker sends, and stores
 * nothing. So it shows how fast calls through the cluster could be at best. Thread-safe.
 */
final class ServiceAlone implements AutoCloseable {
  private final JettyServiceClient client = new JettyServiceClient(1_000);
  private final Deployment deployment;
  private final String path;
  private final ByteString request;

  /**
   * @param handler such as {@code Greetings/plain}
   * @param input the body of each call
   */
  ServiceAlone(String uri, String handler, String input) {
    deployment = Deployment.newBuilder().setUri(uri).build();
    path = "/invoke/" + handler;
    Start start =
        Start.newBuilder()
            .setId(ByteString.copyFromUtf8("benchmark"))
            .setDebugId("benchmark")
            .setKnownEntries(1)
            .build();
    Value value = Value.newBuilder().setContent(ByteString.copyFromUtf8(input)).build();
    request =
        Frame.of(MessageType.START, start)
            .toBytes()
            .concat(
                Frame.of(MessageType.INPUT, InputCommand.newBuilder().setValue(value).build())
                    .toBytes());
  }

  /** Opens a client of the service. All clients share one HTTP/2 connection. */
  Load.Caller caller() {
    return new Load.Caller() {
      @Override
      public String call(int key) {
        CompletableFuture<String> ended = new CompletableFuture<>();
        ServiceClient.Stream stream = client.open(deployment, path, "benchmark", new Answer(ended));
        stream.send(request);
        stream.endRequest();
        return ended.join();
      }

      @Override
      public void close() {}
    };
  }

  /** Completes the future with the reason of a failure; with "" if the service has answered. */
  private record Answer(CompletableFuture<String> end) implements ServiceClient.Listener {
    @Override
    public void started(int status) {
      if (status != 200) {
        end.complete("HTTP status " + status);
      }
    }

    @Override
    public void received(ByteString bytes, Runnable more) {
      more.run();
    }

    @Override
    public void ended(String reason) {
      end.complete(reason);
    }
  }

  @Override
  public void close() throws IOException {
    client.close();
  }
}
