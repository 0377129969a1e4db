package io.raftlessons.runtime;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.wire.Frame;
import io.raftlessons.wire.TcpAnswer;
import io.raftlessons.wire.TcpHello;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The sending end of a stream over a plain socket. */
final class TcpOutgoing implements StreamLayer.Outgoing {
  private final SelectorThread thread;
  private final HostResolver resolver;

  /** The connection; null until the name of the host is resolved. */
  private @Nullable FramedSocket socket;

  private boolean closed;

  TcpOutgoing(SelectorThread thread, HostResolver resolver) {
    this.thread = thread;
    this.resolver = resolver;
  }

  @Override
  public void open(Address target, StreamHeader hello, StreamLayer.Listener listener) {
    var unused =
        resolver
            .resolve(target.host())
            .whenCompleteAsync(
                (hosts, failure) -> {
                  if (failure != null) {
                    listener.ended(StreamEnd.unavailable("cannot resolve the host: " + failure));
                  } else if (!closed) {
                    new Attempt(List.of(hosts), target.port(), hello, listener).connect();
                  }
                },
                thread::post);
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
    closed = true;
    if (socket != null) {
      socket.close();
    }
  }

  /** Connects to the first of some addresses, and passes the events to the stream's listener. */
  private final class Attempt implements FramedSocket.Handler {
    private final List<InetAddress> hosts;
    private final int port;
    private final StreamHeader hello;
    private final StreamLayer.Listener listener;
    private boolean answered;

    Attempt(List<InetAddress> hosts, int port, StreamHeader hello, StreamLayer.Listener listener) {
      this.hosts = hosts;
      this.port = port;
      this.hello = hello;
      this.listener = listener;
    }

    void connect() {
      SocketChannel channel = null;
      try {
        channel = SocketChannel.open();
        channel.configureBlocking(false);
        channel.connect(new InetSocketAddress(hosts.get(0), port));
        socket = new FramedSocket(thread, channel, this);
        socket.send(message(hello));
      } catch (IOException | RuntimeException e) {
        if (channel != null) {
          SelectorThread.close(channel);
        }
        failed(StreamEnd.unavailable(e.toString()));
      }
    }

    @Override
    public void received(byte[] bytes, int offset, int length)
        throws InvalidProtocolBufferException {
      TcpAnswer answer = TcpAnswer.parser().parseFrom(bytes, offset, length);
      answered = true;
      if (answer.getProcess() != 0) {
        listener.identified(answer.getProcess(), answer.getContent());
      }
      if (!answer.getCode().isEmpty()) {
        listener.ended(new StreamEnd(answer.getCode(), answer.getReason()));
        return;
      }
      listener.alive();
      if (isReady()) {
        send(Frame.getDefaultInstance()); // The receiver closes a connection that stays silent.
      }
    }

    @Override
    public void drained() {
      listener.ready();
    }

    @Override
    public void failed(StreamEnd end) {
      if (answered || end.isRefusal() || hosts.size() == 1) {
        listener.ended(end);
      } else {
        // A name often has an IPv4 and an IPv6 address, and the peer listens on only one of them.
        new Attempt(hosts.subList(1, hosts.size()), port, hello, listener).connect();
      }
    }
  }
}
