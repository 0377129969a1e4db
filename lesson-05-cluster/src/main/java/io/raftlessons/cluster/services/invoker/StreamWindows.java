package io.raftlessons.cluster.services.invoker;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.eclipse.jetty.http2.BufferingFlowControlStrategy;
import org.eclipse.jetty.http2.api.Session;
import org.eclipse.jetty.http2.api.Stream;
import org.eclipse.jetty.http2.frames.WindowUpdateFrame;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP/2 flow control of one connection, with stream windows that can be wider for a while. A
 * window returns to its usual size as the additional bytes are read. Thread-safe.
 */
final class StreamWindows extends BufferingFlowControlStrategy {
  /** The attribute of a stream that holds by how many bytes its window is wider than usual. */
  private static final String EXTRA_BYTES = StreamWindows.class.getName();

  /** Jetty's default: the service gets an update when half of a window is read. */
  private static final float UPDATE_RATIO = 0.5f;

  StreamWindows() {
    super(UPDATE_RATIO);
  }

  @Override
  public void onStreamCreated(Stream stream) {
    super.onStreamCreated(stream);
    stream.setAttribute(EXTRA_BYTES, new AtomicInteger());
  }

  /** Lets the service send this many further bytes on a stream, once. */
  void widen(Stream stream, int bytes) {
    if (!stream.isRemotelyClosed()
        && stream.getAttribute(EXTRA_BYTES) instanceof AtomicInteger extra) {
      extra.addAndGet(bytes);
      updateRecvWindow(stream, bytes);
      sendWindowUpdate(
          stream.getSession(), stream, List.of(new WindowUpdateFrame(stream.getId(), bytes)));
    }
  }

  @Override
  public void onDataConsumed(Session session, @Nullable Stream stream, int length) {
    int early = 0;
    if (stream != null && stream.getAttribute(EXTRA_BYTES) instanceof AtomicInteger extra) {
      early = Math.min(length, extra.getAndUpdate(bytes -> Math.max(0, bytes - length)));
    }
    // The stream has had its update for these bytes, but the connection has not.
    super.onDataConsumed(session, null, early);
    super.onDataConsumed(session, stream, length - early);
  }
}
