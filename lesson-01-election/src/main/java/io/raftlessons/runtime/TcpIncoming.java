package io.raftlessons.runtime;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.runtime.StreamHeader.Lane;
import io.raftlessons.wire.Frame;
import io.raftlessons.wire.FrameAck;
import io.raftlessons.wire.TcpAnswer;
import io.raftlessons.wire.TcpHello;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/** The receiving end of a stream over a plain socket. */
final class TcpIncoming implements StreamLayer.Incoming, FramedSocket.Handler {
  /** Even with three bytes for each character, the answer stays below its limit. */
  private static final int MAX_REASON_LENGTH = 1_000;

  private final TcpListener listener;
  private final TcpOptions options;
  private final PeerService peers;
  private final FramedSocket socket;
  private final String remoteAddress;

  /** The stream; null before the handshake, and after the end of the stream. */
  private PeerService.@Nullable Stream stream;

  /** Whether the stream has ended, and the connection waits until the sender has read why. */
  private boolean closing;

  /** Whether the sender had been silent for {@code aliveTimeout} at the last check. */
  private boolean wasSilent;

  TcpIncoming(
      TcpListener listener,
      TcpOptions options,
      PeerService peers,
      SelectorThread thread,
      SocketChannel channel)
      throws IOException {
    this.listener = listener;
    this.options = options;
    this.peers = peers;
    remoteAddress = String.valueOf(channel.getRemoteAddress());
    socket = new FramedSocket(thread, channel, this);
  }

  @Override
  public void received(byte[] bytes, int offset, int length) throws InvalidProtocolBufferException {
    if (stream != null) {
      stream.receive(Frame.parser().parseFrom(bytes, offset, length));
    } else if (!closing) {
      open(TcpHello.parser().parseFrom(bytes, offset, length));
    }
  }

  private void open(TcpHello message) {
    StreamHeader hello;
    try {
      hello = header(message);
    } catch (IllegalArgumentException e) {
      peers.refuse(this, StreamEnd.malformed(Reasons.of(e)));
      return;
    }
    stream = peers.open(this, hello);
  }

  private static StreamHeader header(TcpHello hello) {
    StreamHeader.checkVersion(hello.getVersion());
    return new StreamHeader(
            hello.getVersion(),
            hello.getCluster(),
            hello.getFrom(),
            hello.getTo(),
            hello.getAddress(),
            Lane.parse(hello.getLane()),
            hello.getProcess(),
            hello.getContent(),
            hello.getMaxMessageBytes())
        .checked();
  }

  @Override
  public void accept(long process, FrameAck first) {
    listener.hasStream(this);
    socket.maxMessageBytes(options.maxFrameBytes());
    socket.send(answer(process).setAck(first).build());
  }

  @Override
  public void sendKeepAlive(FrameAck report) {
    if (socket.isReady()) {
      FrameAck.Builder ack = report.toBuilder().setReceivedBytes(socket.receivedBytes());
      socket.send(TcpAnswer.newBuilder().setAck(ack).build());
    }
    // After a pause of this process, unread bytes may wait. So one late check proves nothing.
    boolean silent = socket.idleNanos() > options.aliveTimeout().toNanos();
    if (silent && wasSilent) {
      disconnect();
    }
    wasSilent = silent;
  }

  @Override
  public void confirm(long mark) {
    if (socket.isReady()) {
      socket.send(TcpAnswer.newBuilder().setAck(FrameAck.newBuilder().setMark(mark)).build());
    }
  }

  /** Leaves the connection open for a moment, because a close could destroy the unread answer. */
  @Override
  public void close(StreamEnd end, long process) {
    closing = true;
    stream = null;
    listener.hasNoStream(this);
    String reason = end.reason().substring(0, Math.min(end.reason().length(), MAX_REASON_LENGTH));
    socket.send(answer(process).setCode(end.code()).setReason(reason).build());
  }

  /** Returns an answer that names this server's process and content version. */
  private static TcpAnswer.Builder answer(long process) {
    return TcpAnswer.newBuilder().setProcess(process).setContent(StreamHeader.CONTENT_VERSION);
  }

  @Override
  public void failed(StreamEnd end) {
    if (end.isRefusal()) {
      listener.report(remoteAddress, end);
    }
    disconnect();
  }

  /** Closes the connection at once. Idempotent. */
  void disconnect() {
    socket.close();
    listener.closed(this);
    if (stream != null) {
      stream.ended();
    }
  }
}
