package io.raftlessons.runtime;

import io.grpc.ServerBuilder;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Carries each stream as one call of gRPC. */
final class GrpcStreamLayer implements StreamLayer {
  /**
   * The window of HTTP/2 flow control, per stream and connection. A fixed size keeps gRPC from
   * measuring the bandwidth. The receiver renews the window when half of it is used, and that half
   * must cover a round trip: 100 Mbit/s with 100 ms need 1.25 MB.
   */
  static final int WINDOW_BYTES = 4 << 20;

  private final GrpcOptions options;
  private final NettyThread thread;
  private final Consumer<ServerBuilder<?>> guard;

  /** The server that peers connect to; null before the start. */
  private volatile @Nullable GrpcListener listener;

  GrpcStreamLayer(GrpcOptions options, NettyThread thread, Consumer<ServerBuilder<?>> guard) {
    this.options = options;
    this.thread = thread;
    this.guard = guard;
  }

  @Override
  public NetworkThread thread() {
    return thread;
  }

  @Override
  public String optionsName() {
    return GrpcOptions.class.getSimpleName();
  }

  @Override
  public int listen(PeerService service) throws IOException {
    GrpcListener starting = new GrpcListener(options, thread, service, guard);
    int port = starting.start();
    listener = starting;
    thread.whenEnded(starting::stopServices);
    return port;
  }

  @Override
  public Outgoing newStream() {
    return new GrpcOutgoing(options, thread);
  }

  @Override
  public void stopListening(long seconds) throws InterruptedException {
    GrpcListener listening = listener;
    if (listening != null) {
      listening.stop(seconds, TimeUnit.SECONDS);
    }
  }
}
