package io.raftlessons.runtime;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.raftlessons.wire.Frame;
import io.raftlessons.wire.FrameAck;
import io.raftlessons.wire.PeerGrpc;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sending end of a stream over gRPC. Each stream has a channel of its own, because a channel's
 * reconnect would wait from one second to two minutes. gRPC's keepalive is too slow as well: a
 * client may not ping more often than every 10 seconds.
 */
final class GrpcOutgoing implements StreamLayer.Outgoing {
  private static final Logger LOG = LoggerFactory.getLogger(GrpcOutgoing.class);
  private static final int MAX_ACK_BYTES = 1 << 10;

  private final GrpcOptions options;
  private final NettyThread thread;

  /** The channel and its call; null before {@link #open}. */
  private volatile @Nullable ManagedChannel channel;

  private @Nullable ClientCall<Frame, FrameAck> call;

  GrpcOutgoing(GrpcOptions options, NettyThread thread) {
    this.options = options;
    this.thread = thread;
  }

  @Override
  public void open(
      Address target, InetAddress host, StreamHeader hello, StreamLayer.Listener listener) {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(new InetSocketAddress(host, target.port()))
            .overrideAuthority(target.toString());
    if (options.tls().isPresent()) {
      builder.sslContext(options.tls().get().client());
    } else {
      builder.usePlaintext();
    }
    ManagedChannel opened =
        builder
            .eventLoopGroup(thread.group())
            .channelType(NioSocketChannel.class)
            .withOption(
                ChannelOption.CONNECT_TIMEOUT_MILLIS,
                (int) Math.min(options.aliveTimeout().toMillis(), Integer.MAX_VALUE))
            // Lets a server on this machine listen at the port that this connection happens to get.
            .withOption(ChannelOption.SO_REUSEADDR, true)
            .executor(thread.executor())
            .flowControlWindow(GrpcStreamLayer.WINDOW_BYTES)
            .maxInboundMessageSize(MAX_ACK_BYTES)
            .disableRetry()
            .disableServiceConfigLookUp()
            .proxyDetector(any -> null)
            .build();
    channel = opened;
    ClientCall<Frame, FrameAck> started =
        opened.newCall(PeerGrpc.getStreamMethod(), CallOptions.DEFAULT);
    call = started;
    started.start(new Answers(started, hello.to(), listener), GrpcHeaders.of(hello));
    started.request(2);
  }

  @Override
  public boolean isReady() {
    return call != null && call.isReady();
  }

  @Override
  public void send(Frame frame) {
    Objects.requireNonNull(call).sendMessage(frame);
  }

  @Override
  public void close(String why) {
    if (call != null) {
      call.cancel(why, null);
    }
    ManagedChannel open = channel;
    if (open != null) {
      open.shutdownNow();
    }
  }

  @Override
  public void awaitClosed(long seconds) throws InterruptedException {
    ManagedChannel last = channel;
    if (last != null && !last.awaitTermination(seconds, TimeUnit.SECONDS)) {
      LOG.debug("the connection to {} takes long to close", last.authority());
    }
  }

  /** Passes the events of a call to the listener of the stream. */
  private final class Answers extends ClientCall.Listener<FrameAck> {
    private final ClientCall<Frame, FrameAck> source;
    private final String peer;
    private final StreamLayer.Listener listener;

    Answers(ClientCall<Frame, FrameAck> source, String peer, StreamLayer.Listener listener) {
      this.source = source;
      this.peer = peer;
      this.listener = listener;
    }

    @Override
    public void onHeaders(Metadata headers) {
      String refusalReason = PeerTls.refusalReason(options.tls(), source.getAttributes(), peer);
      if (refusalReason == null) {
        identify(headers);
      } else {
        listener.ended(StreamEnd.insecure(refusalReason));
      }
    }

    private void identify(Metadata answer) {
      try {
        listener.identified(GrpcHeaders.process(answer), GrpcHeaders.contentVersion(answer));
      } catch (IllegalArgumentException e) {
        listener.ended(StreamEnd.malformed(Reasons.of(e)));
      }
    }

    @Override
    public void onMessage(FrameAck ack) {
      listener.alive(ack);
      source.request(1);
    }

    @Override
    public void onReady() {
      listener.ready();
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      identify(trailers);
      String insecure = PeerTls.failure(status.getCause());
      String reason = GrpcReasons.of(status);
      if (status.getCause() != null) {
        reason += ": " + Reasons.of(status.getCause()); // The description is only "io exception".
      }
      listener.ended(
          insecure == null
              ? new StreamEnd(status.getCode().name(), reason)
              : StreamEnd.insecure(insecure));
    }
  }
}
