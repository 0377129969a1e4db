package io.raftlessons.runtime;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs why a client of the server cannot connect: only one of the two uses TLS, or one refuses the
 * other's certificate. gRPC itself logs either nothing or a stack trace for every attempt.
 */
final class HandshakeMonitor extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(HandshakeMonitor.class);

  /** The first byte of each TLS connection. */
  private static final byte TLS = 22;

  private static final int SETTINGS_FRAME = 4;
  private static final int GO_AWAY_FRAME = 7;
  private static final int INADEQUATE_SECURITY = 12;
  private static final byte[] REASON = "this server uses TLS".getBytes(US_ASCII);

  private enum State {
    /** No byte has arrived. */
    NEW,
    ACCEPTED,
    REFUSED
  }

  private final String server;
  private final boolean expectsTls;
  private final RareEvent failure;
  private final TlsCancellation cancellation = new TlsCancellation();
  private State state = State.NEW;

  private HandshakeMonitor(String server, boolean expectsTls, RareEvent failure) {
    this.server = server;
    this.expectsTls = expectsTls;
    this.failure = failure;
  }

  /** A server socket that monitors each connection. */
  static final class ServerSocket extends NioServerSocketChannel {
    private final String server;
    private final boolean expectsTls;
    private final ReceivedBytes received;
    private final RareEvent failure = new RareEvent();

    /**
     * @param server the id of the server, for the log
     */
    ServerSocket(String server, boolean expectsTls, ReceivedBytes received) {
      this.received = received;
      this.server = server;
      this.expectsTls = expectsTls;
    }

    @Override
    protected int doReadMessages(List<Object> accepted) throws Exception {
      int count = super.doReadMessages(accepted);
      for (Object connection : accepted) {
        ((Channel) connection)
            .pipeline()
            .addLast(received.newCounter(), new HandshakeMonitor(server, expectsTls, failure));
      }
      return count;
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    if (state == State.NEW && bytes.isReadable()) {
      boolean usesTls = bytes.getByte(bytes.readerIndex()) == TLS;
      state = usesTls == expectsTls ? State.ACCEPTED : State.REFUSED;
      if (state == State.REFUSED) {
        report(context, usesTls ? "it uses TLS, this server does not" : "it does not use TLS");
        context.writeAndFlush(refusal()).addListener(ChannelFutureListener.CLOSE);
      }
    }
    if (state == State.ACCEPTED && expectsTls) {
      cancellation.read(bytes);
    }
    if (state == State.REFUSED) {
      ReferenceCountUtil.release(message);
    } else {
      context.fireChannelRead(message);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    SslHandler tls = context.pipeline().get(SslHandler.class);
    if (tls != null && state == State.ACCEPTED && !cancellation.isCancelled()) {
      String why = PeerTls.failure(tls.handshakeFuture().cause());
      if (why != null) {
        report(context, why);
      }
    }
    context.fireChannelInactive();
  }

  private void report(ChannelHandlerContext context, String why) {
    if (failure.isDue()) {
      LOG.warn("{} refuses a client at {}: {}", server, context.channel().remoteAddress(), why);
    }
  }

  /**
   * Returns two frames of HTTP/2, which a client without TLS understands: empty settings, and the
   * end of the connection with a reason.
   */
  private static ByteBuf refusal() {
    return Unpooled.buffer()
        .writeMedium(0)
        .writeByte(SETTINGS_FRAME)
        .writeZero(5) // no flags, stream 0
        .writeMedium(8 + REASON.length)
        .writeByte(GO_AWAY_FRAME)
        .writeZero(5)
        .writeInt(Integer.MAX_VALUE) // with 0, clients would hide the reason and retry
        .writeInt(INADEQUATE_SECURITY)
        .writeBytes(REASON);
  }
}
