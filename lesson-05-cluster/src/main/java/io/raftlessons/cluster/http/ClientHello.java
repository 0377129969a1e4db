package io.raftlessons.cluster.http;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CancellationException;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Invocable.InvocationType;

/**
 * The first message of a TLS handshake, while it waits in {@link Handshakes}. The end of the input
 * lies behind that message, so this class reads ahead to notice when the client leaves. Even a
 * client that has closed only its sending half cannot finish a handshake. Thread-safe.
 */
final class ClientHello {
  /** The size of one read, which is enough for a usual message. */
  private static final int READ_BYTES = 2 << 10;

  /** The size at which reading ahead stops. All bytes must fit into Jetty's buffer for a record. */
  private static final int MAX_BYTES = 8 << 10;

  private final TimedConnection connection;
  private final Runnable onLeft;

  /** Ignores failures, because {@link #answer} also finds out that the socket is closed. */
  private final Callback onReadable =
      Callback.from(InvocationType.NON_BLOCKING, this::watch, failure -> {});

  private ByteString bytes = ByteString.EMPTY;

  /** Whether {@link #answer} has taken over the socket. */
  private boolean taken;

  ClientHello(TimedConnection connection, Runnable onLeft) {
    this.connection = connection;
    this.onLeft = onLeft;
  }

  /** Closes the connection as soon as the client leaves, unless the handshake has begun. */
  void watch() {
    synchronized (this) {
      if (taken) {
        return;
      }
      if (readAhead()) {
        if (bytes.size() < MAX_BYTES) {
          connection.socket().fillInterested(onReadable);
        }
        return;
      }
    }
    discard();
  }

  /** Begins the handshake, unless the client has left. */
  void answer() {
    if (take()) {
      connection.beginHandshake(bytes.asReadOnlyByteBuffer());
    } else {
      discard();
    }
  }

  private synchronized boolean take() {
    taken = true;
    // A socket can have only one pending read, and a failure is Jetty's way to cancel it.
    connection.socket().getFillInterest().onFail(new CancellationException());
    return readAhead();
  }

  /** Reads the bytes that have arrived, and returns whether the client can send more. */
  private boolean readAhead() {
    ByteBuffer buffer = BufferUtil.allocate(READ_BYTES);
    try {
      while (bytes.size() < MAX_BYTES) {
        int count = connection.socket().fill(buffer);
        if (count <= 0) {
          return count == 0;
        }
        bytes = bytes.concat(ByteString.copyFrom(buffer));
      }
      return true;
    } catch (IOException reset) {
      return false;
    }
  }

  private void discard() {
    onLeft.run();
    connection.socket().close();
  }
}
