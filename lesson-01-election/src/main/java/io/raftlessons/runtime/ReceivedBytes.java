package io.raftlessons.runtime;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes that arrive on each connection of a gRPC server. gRPC reports only whole
 * messages, and a thin link may need many seconds for one. Only the network thread uses an
 * instance.
 */
final class ReceivedBytes {
  /** The counters of the open connections, by the address of the client. */
  private final Map<SocketAddress, Counter> counters = new ConcurrentHashMap<>();

  /** Returns the handler for a new connection, which must precede those of TLS and HTTP/2. */
  ChannelHandler newCounter() {
    return new Counter();
  }

  /** Returns how many bytes a client has sent on its connection; 0 if it has none. */
  long from(@Nullable SocketAddress client) {
    Counter counter = client == null ? null : counters.get(client);
    return counter == null ? 0 : counter.bytes;
  }

  private final class Counter extends ChannelInboundHandlerAdapter {
    /** The address of the client; null until the connection is active. */
    private @Nullable SocketAddress client;

    private long bytes;

    @Override
    public void channelActive(ChannelHandlerContext context) {
      client = context.channel().remoteAddress();
      if (client != null) {
        counters.put(client, this);
      }
      context.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      bytes += ((ByteBuf) message).readableBytes();
      context.fireChannelRead(message);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      if (client != null) {
        counters.remove(client, this);
      }
      context.fireChannelInactive();
    }
  }
}
