package io.raftlessons.runtime;

import com.google.protobuf.MessageLite;
import io.raftlessons.wire.TcpAnswer;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;

/** A client of a {@link TcpTransport} that sends whatever a test wants. */
final class RawClient implements AutoCloseable {
  private final Socket socket;
  private final DataInputStream in;
  private boolean sawMagic;

  RawClient(NetworkTransport server) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
    socket.setSoTimeout((int) NetworkFixture.SOON.toMillis());
    socket.setTcpNoDelay(true);
    in = new DataInputStream(socket.getInputStream());
  }

  /** Connects, and sends the start of a stream. */
  static RawClient greeting(NetworkTransport server, StreamHeader hello) throws IOException {
    RawClient client = new RawClient(server);
    client.write(number(FramedSocket.MAGIC));
    client.write(framed(TcpOutgoing.message(hello)));
    return client;
  }

  static byte[] number(int value) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(value).array();
  }

  static byte[] framed(MessageLite message) {
    return framed(message.toByteArray());
  }

  static byte[] framed(byte[] bytes) {
    return ByteBuffer.allocate(Integer.BYTES + bytes.length)
        .putInt(bytes.length)
        .put(bytes)
        .array();
  }

  void write(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
  }

  TcpAnswer answer() throws IOException {
    if (!sawMagic) {
      sawMagic = in.readInt() == FramedSocket.MAGIC;
    }
    return TcpAnswer.parseFrom(in.readNBytes(in.readInt()));
  }

  /**
   * Reads until the server closes the connection. The server's reports that it is alive would keep
   * the socket's timeout from expiring, so the test's own timeout ends a hopeless wait.
   */
  void awaitClose() throws IOException, InterruptedException {
    try {
      while (in.read() >= 0) {
        if (Thread.interrupted()) {
          throw new InterruptedException("the server keeps the connection open");
        }
      }
    } catch (SocketException reset) {
      // A server that closes a connection with unread bytes resets it.
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
