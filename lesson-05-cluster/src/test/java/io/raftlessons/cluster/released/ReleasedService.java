package io.raftlessons.cluster.released;

import static io.raftlessons.cluster.services.machine.ServiceMessages.END;
import static io.raftlessons.cluster.services.machine.ServiceMessages.completePromise;
import static io.raftlessons.cluster.services.machine.ServiceMessages.output;
import static io.raftlessons.cluster.services.machine.ServiceMessages.setState;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.services.invoker.ServiceClient;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.FrameDecoder;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.Completion;
import io.raftlessons.cluster.services.protocol.wire.InputCommand;
import io.raftlessons.cluster.services.protocol.wire.Start;
import io.raftlessons.cluster.services.wire.Deployment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.stream.Stream;

/**
 * Plays one attempt of a handler in {@code released-data/service.mjs}. The handlers that hang or
 * fail there succeed here.
 */
final class ReleasedService implements ServiceClient.Stream {
  private final String handler;
  private final ServiceClient.Listener listener;
  private final FrameDecoder decoder = new FrameDecoder();

  /** The state of the object at the start of the attempt. */
  private int sum;

  private ReleasedService(String handler, ServiceClient.Listener listener) {
    this.handler = handler;
    this.listener = listener;
  }

  /** See {@link ServiceClient#open}. */
  static ReleasedService open(
      Deployment deployment, String path, String id, ServiceClient.Listener listener) {
    listener.started(200);
    return new ReleasedService(path.substring(path.lastIndexOf('/') + 1), listener);
  }

  @Override
  public void send(ByteString bytes) {
    try {
      for (Frame frame : decoder.take(bytes)) {
        handle(frame);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void handle(Frame frame) throws IOException {
    if (frame.type() == MessageType.START) {
      Start.parseFrom(frame.content()).getStateMapList().stream()
          .filter(entry -> entry.getKey().toStringUtf8().equals("sum"))
          .forEach(entry -> sum = Integer.parseInt(entry.getValue().toStringUtf8()));
    } else if (frame.type() == MessageType.INPUT) {
      begin(InputCommand.parseFrom(frame.content()).getValue().getContent().toStringUtf8());
    } else if (MessageType.isNotification(frame.type())) {
      // A handler that waits returns the first value that it gets. Signals have the same field.
      Completion result = Completion.parseFrom(frame.content());
      if (result.hasValue()) {
        answer(output(result.getValue().getContent().toStringUtf8()), END);
      }
    }
  }

  private void begin(String input) {
    switch (handler) {
      case "add", "slowAdd" -> {
        String next = Integer.toString(sum + Integer.parseInt(input));
        answer(setState("sum", next), output(next), END);
      }
      case "echo", "slowEcho", "failingEcho" -> answer(output(input), END);
      case "total" -> answer(output(Integer.toString(sum)), END);
      case "slowLength" -> answer(output(Integer.toString(input.length())), END);
      case "approve" -> answer(completePromise(1, "approval", input), output(input), END);
      default -> {} // The journal already has the command for whose result the handler waits.
    }
  }

  private void answer(Frame... frames) {
    listener.received(
        ByteString.copyFrom(Stream.of(frames).map(Frame::toBytes).toList()),
        () -> listener.ended(""));
  }

  @Override
  public void endRequest() {}

  @Override
  public void abort() {}
}
