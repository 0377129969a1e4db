package io.raftlessons.cluster.services.invoker;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.services.wire.Deployment;

/** Opens streams to services. No method blocks. */
public interface ServiceClient {
  /** How many bytes a service may send on a stream before this node has read them. */
  int WINDOW_BYTES = 64 << 10;

  /** The most bytes by which {@link Stream#widenWindow} may have widened a window at a time. */
  int MAX_EXTRA_WINDOW_BYTES = 4 << 20;

  /** The size from which a client sends bytes without copying them into one buffer. */
  int UNCOPIED_BYTES = 256 << 10;

  /**
   * Opens a stream. The caller must then {@link Stream#send} the first bytes of the request.
   *
   * @param path for example {@code /invoke/Counter/add}
   * @param id the invocation's id, for the log of the service
   * @param listener gets what the service answers, on any thread, one call at a time
   */
  Stream open(Deployment deployment, String path, String id, Listener listener);

  /** The request's half of a stream. */
  interface Stream {
    void send(ByteString bytes);

    /**
     * Sends bytes and reports when the client no longer holds them. The default is for streams
     * without flow control.
     *
     * @param sent is called on any thread, unless the stream ends first
     */
    default void send(ByteString bytes, Runnable sent) {
      send(bytes);
      sent.run();
    }

    /**
     * Lets the service send this many bytes beyond the window, once. A window limits a stream to
     * its size per round trip: 64 KiB allow about 1 MB/s at a distance of 40 ms.
     */
    default void widenWindow(int bytes) {}

    /** Ends the request. The service may still answer. */
    void endRequest();

    /** Cuts the stream in both directions. */
    void abort();
  }

  /** The answer's half of a stream. */
  interface Listener {
    void started(int status);

    /**
     * A part of the answer has arrived.
     *
     * @param more must be called when the next part may be read, by any thread. So a service that
     *     sends faster than the log accepts does not fill the memory
     */
    void received(ByteString bytes, Runnable more);

    /**
     * The stream has ended. No other call follows.
     *
     * @param reason why the stream has failed; empty if the service has ended it
     */
    void ended(String reason);
  }
}
