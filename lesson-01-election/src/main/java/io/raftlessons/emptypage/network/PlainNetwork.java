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
  /** Limits how long the packets for a frozen server stay in memory. */
  private static final int DEADLINE_SECONDS = 3;

  private final Consumer<Packet> inbox;
  private final Server server;
  private final List<ManagedChannel> channels = new ArrayList<>();

  public PlainNetwork(int me, List<InetSocketAddress> servers, Consumer<Packet> inbox)
      throws IOException {
    this.inbox = inbox;
    NettyServerBuilder builder = NettyServerBuilder.forAddress(servers.get(me));
    server = builder.maxInboundMessageSize(MAX_PACKET_BYTES).addService(this).build().start();
    for (InetSocketAddress address : servers) {
      channels.add(NettyChannelBuilder.forAddress(address).usePlaintext().build());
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
