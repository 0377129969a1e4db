package io.raftlessons.cluster.services.invoker;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.FrameDecoder;
import io.raftlessons.cluster.services.wire.Deployment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Opens streams to a service whose answers the test writes. */
final class ScriptedClient implements ServiceClient {
  /** All streams that were opened, in this order. */
  final List<ScriptedStream> streams = new ArrayList<>();

  /** Whether the service does not read the requests of further streams. */
  boolean isBusy;

  @Override
  public Stream open(Deployment deployment, String path, String id, Listener listener) {
    ScriptedStream stream = new ScriptedStream(id, listener, isBusy);
    streams.add(stream);
    return stream;
  }

  /** Returns the stream that was opened last. */
  ScriptedStream latest() {
    return streams.get(streams.size() - 1);
  }

  /** A stream to the service: records what it was sent, and answers what the test says. */
  static final class ScriptedStream implements Stream {
    final String id;
    final List<Frame> received = new ArrayList<>();
    boolean requestEnded;
    boolean aborted;

    /** How many parts of the answer the attempt has not asked for yet. */
    int unread;

    /** The bytes by which the window was widened, in all. */
    int widenedBytes;

    /** A task for each part of the request that a busy service has not read. It reads that part. */
    final Deque<Runnable> unsent = new ArrayDeque<>();

    private final boolean isBusy;
    private final Listener listener;
    private final FrameDecoder decoder = new FrameDecoder();

    private ScriptedStream(String id, Listener listener, boolean isBusy) {
      this.isBusy = isBusy;
      this.id = id;
      this.listener = listener;
    }

    @Override
    public void send(ByteString bytes) {
      assertThat(requestEnded).as("the request has ended").isFalse();
      try {
        received.addAll(decoder.take(bytes));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void send(ByteString bytes, Runnable sent) {
      send(bytes);
      if (isBusy) {
        unsent.add(sent);
      } else {
        sent.run();
      }
    }

    @Override
    public void widenWindow(int bytes) {
      widenedBytes += bytes;
    }

    @Override
    public void endRequest() {
      requestEnded = true;
    }

    @Override
    public void abort() {
      aborted = true;
    }

    ScriptedStream answers(int status) {
      listener.started(status);
      return this;
    }

    /** Sends these messages in one piece. */
    void says(Frame... frames) {
      ByteString bytes = ByteString.EMPTY;
      for (Frame frame : frames) {
        bytes = bytes.concat(frame.toBytes());
      }
      says(bytes);
    }

    void says(ByteString bytes) {
      unread++;
      listener.received(bytes, () -> unread--);
    }

    void ends(String reason) {
      listener.ended(reason);
    }

    List<Integer> typesReceived() {
      return received.stream().map(Frame::type).toList();
    }
  }
}
