package io.raftlessons.runtime;

import static java.nio.channels.SelectionKey.OP_CONNECT;
import static java.nio.channels.SelectionKey.OP_READ;
import static java.nio.channels.SelectionKey.OP_WRITE;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;

/**
 * A connection that carries messages, each after its length, and never blocks. {@code tcp.proto}
 * describes the format. Only the selector's thread uses an instance.
 */
final class FramedSocket {
  /** The bytes "Raft", with which each direction begins. */
  static final int MAGIC = 0x52616674;

  /** The size of the largest message of the handshake, in bytes. */
  static final int MAX_HANDSHAKE_BYTES = 8 << 10;

  /**
   * The most that one system call reads or writes. The JDK copies that much to native memory, and
   * the other connections have their turn after each read.
   */
  private static final int MAX_CALL_BYTES = 512 << 10;

  private static final int INITIAL_BYTES = 4 << 10;

  /** A larger buffer is released when it is empty. */
  private static final int KEPT_BYTES = 2 << 20;

  /** Receives the events of a connection. */
  interface Handler {
    /** Receives a message. The array is reused afterwards. */
    void received(byte[] bytes, int offset, int length) throws InvalidProtocolBufferException;

    /** Called when all bytes that had to wait are written. */
    default void drained() {}

    /** Called when the connection has closed by itself. */
    void failed(StreamEnd end);
  }

  private final SocketChannel channel;
  private final SelectionKey key;
  private final Handler handler;

  /** The received bytes that no complete message has consumed, from 0 to the position. */
  private ByteBuffer in = ByteBuffer.allocate(INITIAL_BYTES);

  /** The bytes that are not written yet, from the position to the limit. */
  private ByteBuffer out = ByteBuffer.allocate(INITIAL_BYTES).putInt(MAGIC).flip();

  private int maxMessageBytes = MAX_HANDSHAKE_BYTES;
  private boolean sawMagic;

  /** Whether {@link #close} was called. The channel cannot tell: a failed connect closes it too. */
  private boolean closed;

  /** When bytes last arrived, in nanoseconds of {@link System#nanoTime}. */
  private long heardAt = System.nanoTime();

  private long receivedBytes;

  /** Takes over a channel that does not block, and that is connected or connecting. */
  FramedSocket(SelectorThread thread, SocketChannel channel, Handler handler) throws IOException {
    this.channel = channel;
    this.handler = handler;
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    key =
        thread.register(
            channel, channel.isConnected() ? OP_READ | OP_WRITE : OP_CONNECT, this::ready);
  }

  /** Accepts messages up to this size from now on. */
  void maxMessageBytes(int bytes) {
    maxMessageBytes = bytes;
  }

  long idleNanos() {
    return System.nanoTime() - heardAt;
  }

  long receivedBytes() {
    return receivedBytes;
  }

  /** Returns whether the connection is open, and no bytes wait to be written. */
  boolean isReady() {
    return !closed && !out.hasRemaining();
  }

  /** Sends a message. The caller limits the memory: it sends much only while {@link #isReady}. */
  void send(MessageLite message) {
    if (closed) {
      return;
    }
    int size = message.getSerializedSize();
    int needed = out.remaining() + Integer.BYTES + size;
    out =
        needed <= out.capacity()
            ? out.compact()
            : ByteBuffer.allocate(needed + needed / 2).put(out);
    out.putInt(size);
    try {
      message.writeTo(CodedOutputStream.newInstance(out.array(), out.position(), size));
      out.position(out.position() + size).flip();
      if (channel.isConnected()) {
        write();
      }
    } catch (IOException e) {
      fail(StreamEnd.unavailable(e.toString()));
    }
  }

  /** Closes the connection without calling the handler. Idempotent. */
  void close() {
    closed = true;
    SelectorThread.close(channel);
  }

  private void fail(StreamEnd end) {
    if (!closed) {
      close();
      handler.failed(end);
    }
  }

  private void ready() {
    int operations = key.readyOps();
    try {
      if ((operations & OP_READ) != 0) {
        read();
      }
      boolean connected = (operations & OP_CONNECT) != 0 && channel.finishConnect();
      if ((connected || (operations & OP_WRITE) != 0) && !closed) {
        write();
        if (isReady()) {
          handler.drained();
        }
      }
    } catch (InvalidProtocolBufferException e) {
      fail(StreamEnd.malformed("a message is malformed: " + Reasons.of(e)));
    } catch (IOException e) {
      fail(StreamEnd.unavailable(e.toString()));
    } catch (RuntimeException | Error e) {
      // The buffers may be inconsistent, for example after an OutOfMemoryError.
      fail(StreamEnd.unavailable(e.toString()));
      throw e;
    }
  }

  private void write() throws IOException {
    int end = out.limit();
    boolean accepted = true;
    while (accepted && out.position() < end) {
      channel.write(out.limit(Math.min(end, out.position() + MAX_CALL_BYTES)));
      accepted = !out.hasRemaining();
    }
    out.limit(end);
    key.interestOps(accepted ? OP_READ : OP_READ | OP_WRITE);
    if (accepted && out.capacity() > KEPT_BYTES) {
      out = ByteBuffer.allocate(INITIAL_BYTES).flip();
    }
  }

  private void read() throws IOException {
    int count = channel.read(in.limit(Math.min(in.capacity(), in.position() + MAX_CALL_BYTES)));
    if (count < 0) {
      fail(StreamEnd.unavailable("the peer has closed the connection"));
      return;
    }
    receivedBytes += count;
    heardAt = System.nanoTime();
    int filled = in.position();
    in.flip();
    while (!closed && takeNext()) {}
    // The buffer grows with the bytes that arrive, and not with a length that anyone can claim.
    boolean tooSmall = filled == in.capacity() && (in.position() == 0 || filled < MAX_CALL_BYTES);
    if (tooSmall) {
      in = ByteBuffer.allocate(Math.min(2 * filled, maxMessageBytes + Integer.BYTES)).put(in);
    } else if (!in.hasRemaining() && in.capacity() > KEPT_BYTES) {
      in = ByteBuffer.allocate(INITIAL_BYTES);
    } else if (in.position() > 0) {
      in.compact();
    } else {
      in.position(filled); // compact() would copy a large message after each read
    }
  }

  /** Consumes the magic number or a message. Returns false if more bytes are needed. */
  private boolean takeNext() throws InvalidProtocolBufferException {
    if (in.remaining() < Integer.BYTES) {
      return false;
    }
    int start = in.position() + Integer.BYTES;
    int length = in.getInt(in.position());
    if (!sawMagic) {
      sawMagic = true;
      in.position(start);
      if (length != MAGIC) {
        fail(
            StreamEnd.malformed(
                "the peer does not use TcpTransport. All servers need the same transport"));
      }
    } else if (length < 0 || length > maxMessageBytes) {
      fail(
          StreamEnd.overLimit(
              "a message of "
                  + Integer.toUnsignedString(length)
                  + " bytes exceeds the limit of "
                  + maxMessageBytes));
    } else if (in.limit() - start < length) {
      return false;
    } else {
      in.position(start + length);
      handler.received(in.array(), start, length);
    }
    return true;
  }
}
