package io.raftlessons.runtime;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.wire.Frame;
import io.raftlessons.wire.TcpAnswer;
import io.raftlessons.wire.TcpHello;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The sending end of a stream over a plain socket. */
final class TcpOutgoing implements StreamLayer.Outgoing {
  private final SelectorThread thread;

  /** The connection; null before {@link #open}, or if no socket could be created. */
  private @Nullable FramedSocket socket;

  TcpOutgoing(SelectorThread thread) {
    this.thread = thread;
  }

  @Override
  public void open(
      Address target, InetAddress host, StreamHeader hello, StreamLayer.Listener listener) {
    SocketChannel channel = null;
    try {
      channel = SocketChannel.open();
      channel.configureBlocking(false);
      // Lets a server on this machine listen at the port that this connection happens to get.
      channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
      channel.connect(new InetSocketAddress(host, target.port()));
      socket = new FramedSocket(thread, channel, new Answers(listener));
      socket.send(message(hello));
    } catch (IOException | RuntimeException e) {
      if (channel != null) {
        SelectorThread.close(channel);
      }
      listener.ended(StreamEnd.unavailable(e.toString()));
    }
  }

  static TcpHello message(StreamHeader hello) {
    return TcpHello.newBuilder()
        .setVersion(hello.version())
        .setCluster(hello.cluster())
        .setFrom(hello.from())
        .setTo(hello.to())
        .setAddress(hello.address())
        .setLane(hello.lane().text())
        .setProcess(hello.process())
        .setContent(hello.content())
        .setMaxMessageBytes(hello.maxMessageBytes())
        .build();
  }

  @Override
  public boolean isReady() {
    return socket != null && socket.isReady();
  }

  @Override
  public void send(Frame frame) {
    Objects.requireNonNull(socket).send(frame);
  }

  @Override
  public void close(String why) {
    if (socket != null) {
      socket.close();
    }
  }

  /** Passes the events of the socket to the listener of the stream. */
  private final class Answers implements FramedSocket.Handler {
    private final StreamLayer.Listener listener;

    Answers(StreamLayer.Listener listener) {
      this.listener = listener;
    }

    @Override
    public void received(byte[] bytes, int offset, int length)
        throws InvalidProtocolBufferException {
      TcpAnswer answer = TcpAnswer.parser().parseFrom(bytes, offset, length);
      if (answer.getProcess() != 0) {
        listener.identified(answer.getProcess(), answer.getContent());
      }
      if (!answer.getCode().isEmpty()) {
        listener.ended(new StreamEnd(answer.getCode(), answer.getReason()));
        return;
      }
      listener.alive(answer.getAck());
    }

    @Override
    public void drained() {
      listener.ready();
    }

    @Override
    public void failed(StreamEnd end) {
      listener.ended(end);
    }
  }
}
