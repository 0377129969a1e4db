package io.raftlessons.cluster.services.invoker;

import static io.raftlessons.cluster.services.machine.ServiceMessages.END;
import static io.raftlessons.cluster.services.machine.ServiceMessages.error;
import static io.raftlessons.cluster.services.machine.ServiceMessages.output;
import static io.raftlessons.cluster.services.machine.ServiceMessages.setState;
import static io.raftlessons.cluster.services.machine.ServiceMessages.sleep;
import static io.raftlessons.cluster.services.machine.ServiceMessages.suspension;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftlessons.cluster.http.LocalHttp;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.Failure;
import io.raftlessons.cluster.services.protocol.wire.OutputCommand;
import java.io.IOException;
import java.time.Instant;
import java.util.stream.Stream;

/** A service on the loopback address that speaks only HTTP/1.1. Each handler has one answer. */
public final class CannedService implements AutoCloseable {
  static final String MANIFEST =
      """
      {"protocolMode":"REQUEST_RESPONSE","minProtocolVersion":5,"maxProtocolVersion":6,"services":[
        {"name":"Shop","ty":"SERVICE","handlers":[{"name":"buy"},{"name":"refuse"},{"name":"crash"}]},
        {"name":"Tally","ty":"VIRTUAL_OBJECT","handlers":[
          {"name":"store","ty":"EXCLUSIVE"},{"name":"sleep","ty":"EXCLUSIVE"},{"name":"peek","ty":"SHARED"}]},
        {"name":"Signup","ty":"WORKFLOW","handlers":[{"name":"run","ty":"WORKFLOW"}]}]}""";

  private static final long FAR_FUTURE = Instant.parse("2200-01-01T00:00:00Z").toEpochMilli();

  private final HttpServer server;

  /** The HTTP status of all answers. */
  volatile int status = 200;

  public volatile String manifest = MANIFEST;

  /** The header "accept" of the latest request. */
  volatile String accept = "";

  public CannedService() throws IOException {
    server = LocalHttp.server();
    server.createContext("/", this::answer);
    server.start();
  }

  public String uri() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private void answer(HttpExchange exchange) throws IOException {
    exchange.getRequestBody().readAllBytes();
    accept = String.valueOf(exchange.getRequestHeaders().getFirst("accept"));
    String path = exchange.getRequestURI().getPath();
    ByteString body =
        switch (path.substring(path.lastIndexOf('/') + 1)) {
          case "discover" -> ByteString.copyFromUtf8(manifest);
          case "store" -> bytes(setState("sum", "7"), output("7"), END);
          case "sleep" -> bytes(sleep(1, FAR_FUTURE), suspension(1));
          case "crash" -> bytes(error("out of order"));
          case "refuse" -> bytes(terminalError(), END);
          default -> bytes(output("\"done\""), END);
        };
    exchange.sendResponseHeaders(status, body.size());
    body.writeTo(exchange.getResponseBody());
    exchange.close();
  }

  private static Frame terminalError() {
    Failure.Builder failure = Failure.newBuilder().setCode(402).setMessage("no money");
    return Frame.of(MessageType.OUTPUT, OutputCommand.newBuilder().setFailure(failure).build());
  }

  private static ByteString bytes(Frame... frames) {
    return ByteString.copyFrom(Stream.of(frames).map(Frame::toBytes).toList());
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
