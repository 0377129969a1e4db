package io.raftlessons.emptypage.network;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftlessons.wire.plain.PeerGrpc;
import io.raftlessons.wire.plain.Wire.Packet;
import io.raftlessons.wire.plain.Wire.Receipt;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Sends each packet in a gRPC call of its own, over one channel for each server. */
public final class PlainNetwork extends PeerGrpc.PeerImplBase implements Network {
  /** Limits how long a call to a frozen server stays open. */
  private static final int DEADLINE_SECONDS = 3;

  /** The time without an answer after which gRPC sends a ping. It allows no shorter time. */
  private static final int KEEP_ALIVE_SECONDS = 10;

  private final Consumer<Packet> inbox;
  private final Server server;
  private final List<ManagedChannel> channels = new ArrayList<>();

  public PlainNetwork(int me, List<InetSocketAddress> servers, Consumer<Packet> inbox)
      throws IOException {
    this.inbox = inbox;
    NettyServerBuilder builder = NettyServerBuilder.forAddress(servers.get(me));
    server = builder.maxInboundMessageSize(MAX_PACKET_BYTES).addService(this).build().start();
    for (InetSocketAddress address : servers) {
      NettyChannelBuilder client = NettyChannelBuilder.forAddress(address).usePlaintext();
      // When the socket to a frozen server is full, only closing the socket frees the packets.
      client.keepAliveTime(KEEP_ALIVE_SECONDS, SECONDS).keepAliveTimeout(1, SECONDS);
      channels.add(client.build());
    }
  }

  @Override
  public void deliver(Packet packet, StreamObserver<Receipt> response) {
    inbox.accept(packet);
    response.onNext(Receipt.getDefaultInstance());
    response.onCompleted();
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // a failed call is a lost packet, and Raft retries
  public void send(int to, Packet packet) {
    ManagedChannel channel = channels.get(to);
    // Otherwise gRPC waits up to two minutes before it connects to a restarted server.
    channel.resetConnectBackoff();
    PeerGrpc.newFutureStub(channel).withDeadlineAfter(DEADLINE_SECONDS, SECONDS).deliver(packet);
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    server.shutdownNow();
  }
}
