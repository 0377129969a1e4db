package io.raftlessons.runtime;

import io.raftlessons.wire.Frame;
import io.raftlessons.wire.FrameAck;
import java.io.IOException;
import java.net.InetAddress;

/**
 * The part of a {@link NetworkTransport} that differs between gRPC and plain sockets: it opens and
 * accepts streams of frames. Handshake, queues and reconnecting are the same for both.
 */
interface StreamLayer {
  /** The sending end of a stream. Only the network thread uses it. */
  interface Outgoing {
    /**
     * Begins to connect, and returns at once.
     *
     * @param host one of the IP addresses of the target's host
     */
    void open(Address target, InetAddress host, StreamHeader hello, Listener listener);

    /** Returns whether the frames so far have left, so that another one may be sent. */
    boolean isReady();

    void send(Frame frame);

    /** Closes the stream without waiting. Idempotent. */
    void close(String why);

    /** Waits for the end of a {@link #close}. May be called from any thread. */
    default void awaitClosed(long seconds) throws InterruptedException {}
  }

  /** Receives the events of an outgoing stream, on the network thread. */
  interface Listener {
    /** The peer has named its process and its content version; see {@link StreamHeader}. */
    void identified(long process, long content);

    /** The peer has accepted the stream, reports again that it is alive, or confirms a mark. */
    void alive(FrameAck ack);

    /** The stream has room for another frame. */
    void ready();

    void ended(StreamEnd end);
  }

  /** The receiving end of a stream. Only the network thread uses it. */
  interface Incoming {
    /**
     * Tells the sender that the stream is accepted, and which process accepts it.
     *
     * @param first the first answer on the stream
     */
    void accept(long process, FrameAck first);

    /**
     * Tells the sender that this server is alive, unless the sender does not read.
     *
     * @param report the answer, to which this method adds how many bytes have arrived
     */
    void sendKeepAlive(FrameAck report);

    /** Tells the sender that the frame with a mark has arrived, unless the sender does not read. */
    void confirm(long mark);

    /**
     * Ends the stream, and tells the sender why.
     *
     * @param process the number of this process, or 0 if the sender need not know it
     */
    void close(StreamEnd end, long process);
  }

  /** Returns the thread that runs all streams. */
  NetworkThread thread();

  /** Returns the name of the class with the settings, for messages to users. */
  String optionsName();

  /**
   * Starts to accept streams.
   *
   * @return the port
   * @throws IOException if the port cannot be bound
   */
  int listen(PeerService service) throws IOException;

  Outgoing newStream();

  /** Closes the port and the accepted streams, and waits until they are closed. */
  void stopListening(long seconds) throws InterruptedException;
}
