package io.raftlessons.runtime;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.raftlessons.wire.Frame;
import io.raftlessons.wire.FrameAck;
import io.raftlessons.wire.PeerGrpc;
import org.jspecify.annotations.Nullable;

/** The receiving end of a stream over gRPC. */
final class GrpcIncoming extends ServerCall.Listener<Frame> implements StreamLayer.Incoming {
  private final ServerCall<Frame, FrameAck> call;
  private final ReceivedBytes received;

  /** The stream; null if it was refused. */
  private PeerService.@Nullable Stream stream;

  private GrpcIncoming(ServerCall<Frame, FrameAck> call, ReceivedBytes received) {
    this.call = call;
    this.received = received;
  }

  /** Returns the gRPC service that passes each call to a {@link PeerService}. */
  static ServerServiceDefinition service(
      GrpcOptions options, PeerService peers, ReceivedBytes received) {
    return ServerServiceDefinition.builder(PeerGrpc.SERVICE_NAME)
        .addMethod(
            PeerGrpc.getStreamMethod(),
            (call, headers) -> {
              GrpcIncoming incoming = new GrpcIncoming(call, received);
              incoming.open(options, peers, headers);
              return incoming;
            })
        .build();
  }

  private void open(GrpcOptions options, PeerService peers, Metadata headers) {
    StreamHeader hello;
    try {
      hello = GrpcHeaders.read(headers);
    } catch (IllegalArgumentException e) {
      peers.refuse(this, StreamEnd.malformed(Reasons.of(e)));
      return;
    }
    String impostor = PeerTls.refusalReason(options.tls(), call.getAttributes(), hello.from());
    if (impostor == null) {
      stream = peers.open(this, hello);
    } else {
      peers.refuseImpostor(this, hello, impostor);
    }
  }

  @Override
  public void accept(long process, FrameAck first) {
    call.sendHeaders(GrpcHeaders.answer(process));
    call.sendMessage(first);
    call.request(2);
  }

  @Override
  public void sendKeepAlive(FrameAck report) {
    if (call.isReady()) {
      long bytes = received.from(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
      call.sendMessage(report.toBuilder().setReceivedBytes(bytes).build());
    }
  }

  @Override
  public void confirm(long mark) {
    if (call.isReady()) {
      call.sendMessage(FrameAck.newBuilder().setMark(mark).build());
    }
  }

  @Override
  public void close(StreamEnd end, long process) {
    call.close(
        Status.fromCode(Status.Code.valueOf(end.code())).withDescription(end.reason()),
        process == 0 ? new Metadata() : GrpcHeaders.answer(process));
  }

  @Override
  public void onMessage(Frame frame) {
    if (stream != null) {
      stream.receive(frame);
      call.request(1);
    }
  }

  @Override
  public void onHalfClose() {
    if (forget()) {
      call.close(Status.OK, new Metadata());
    }
  }

  @Override
  public void onCancel() {
    forget();
  }

  @Override
  public void onComplete() {
    forget();
  }

  /** Returns whether the stream was still open. */
  private boolean forget() {
    return stream != null && stream.ended();
  }
}
