package io.raftlessons.emptypage.network;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Server;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftlessons.wire.plain.PeerGrpc;
import io.raftlessons.wire.plain.Wire.Packet;
import io.raftlessons.wire.plain.Wire.Receipt;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** A gRPC server that records its calls, and ends each with the same status. */
final class RecordingPeer extends PeerGrpc.PeerImplBase implements AutoCloseable {
  final List<Packet> packets = new CopyOnWriteArrayList<>();
  final List<Deadline> deadlines = new CopyOnWriteArrayList<>();
  final AtomicInteger connections = new AtomicInteger();
  final AtomicInteger closedConnections = new AtomicInteger();
  private final Status answer;
  private final Server server;

  RecordingPeer(InetSocketAddress address, Status answer) throws IOException {
    this.answer = answer;
    ServerTransportFilter counter =
        new ServerTransportFilter() {
          @Override
          public Attributes transportReady(Attributes attributes) {
            connections.incrementAndGet();
            return attributes;
          }

          @Override
          public void transportTerminated(Attributes attributes) {
            closedConnections.incrementAndGet();
          }
        };
    server =
        NettyServerBuilder.forAddress(address)
            .addService(this)
            .addTransportFilter(counter)
            .build()
            .start();
  }

  @Override
  public void deliver(Packet packet, StreamObserver<Receipt> response) {
    Optional.ofNullable(Context.current().getDeadline()).ifPresent(deadlines::add);
    packets.add(packet);
    if (answer.isOk()) {
      response.onNext(Receipt.getDefaultInstance());
      response.onCompleted();
    } else {
      response.onError(answer.asException());
    }
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
