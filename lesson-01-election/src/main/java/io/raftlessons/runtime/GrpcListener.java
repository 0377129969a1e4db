package io.raftlessons.runtime;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.raftlessons.wire.PeerGrpc;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC server of a {@link GrpcTransport}. It accepts the streams of peers on the receiving
 * thread, and calls of the additional {@link GrpcOptions#services} on threads of their own.
 */
final class GrpcListener {
  private static final int SERVICE_THREADS = 4;
  private static final int MAX_CALLS_PER_CONNECTION = 256;

  /** The least time for a handshake. Peers give up earlier, but operators' clients may not. */
  private static final long MIN_HANDSHAKE_MILLIS = 10_000;

  private final GrpcOptions options;
  private final Server server;

  /** Runs the additional services; null if there are none. */
  private final @Nullable ExecutorService serviceThreads;

  /**
   * @param peers handles the streams of peers
   * @param guard see {@link GuardedGrpc#transport}
   */
  GrpcListener(
      GrpcOptions options,
      NettyThread receiving,
      PeerService peers,
      Consumer<ServerBuilder<?>> guard) {
    this.options = options;
    ReceivedBytes received = new ReceivedBytes();
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(options.bindHost(), options.bindPort()))
            .bossEventLoopGroup(receiving.group())
            .workerEventLoopGroup(receiving.group())
            .channelFactory(
                () ->
                    new HandshakeMonitor.ServerSocket(
                        options.localId(), options.tls().isPresent(), received))
            .directExecutor()
            .flowControlWindow(GrpcStreamLayer.WINDOW_BYTES)
            .maxInboundMessageSize(options.tcp().maxFrameBytes())
            .maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
            .handshakeTimeout(
                Math.max(MIN_HANDSHAKE_MILLIS, options.aliveTimeout().toMillis()),
                TimeUnit.MILLISECONDS)
            // gRPC raises a time below 10 s to 10 s. PeerService sends its own signs of life.
            .keepAliveTime(options.aliveInterval().toNanos(), TimeUnit.NANOSECONDS)
            .keepAliveTimeout(options.aliveTimeout().toNanos(), TimeUnit.NANOSECONDS)
            .permitKeepAliveTime(1, TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(true)
            .addService(GrpcIncoming.service(options, peers, received));
    options.tls().ifPresent(tls -> builder.sslContext(tls.server()));
    guard.accept(builder);
    if (options.services().isEmpty()) {
      serviceThreads = null;
    } else {
      serviceThreads = Executors.newFixedThreadPool(SERVICE_THREADS, this::serviceThread);
      options.services().forEach((BindableService added) -> builder.addService(added));
      builder.callExecutor(forServices(serviceThreads));
    }
    server = builder.build();
  }

  private Thread serviceThread(Runnable task) {
    Thread thread = new Thread(task, "service-" + options.localId());
    thread.setDaemon(true);
    return thread;
  }

  /** Keeps other services away from the receiving thread, because they may block. */
  private static ServerCallExecutorSupplier forServices(Executor threads) {
    return new ServerCallExecutorSupplier() {
      @Override
      public <Q, A> @Nullable Executor getExecutor(ServerCall<Q, A> call, Metadata metadata) {
        return PeerGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())
            ? null
            : threads;
      }
    };
  }

  /**
   * Starts to listen.
   *
   * @return the port
   * @throws IOException if the port cannot be bound
   */
  int start() throws IOException {
    return server.start().getPort();
  }

  /** Closes the port and all connections, and waits until they are closed. */
  void stop(long timeout, TimeUnit unit) throws InterruptedException {
    server.shutdownNow();
    server.awaitTermination(timeout, unit);
  }

  /**
   * Ends the threads of the additional services. Call this after the receiving thread has ended,
   * because that thread still passes events of closed calls to them.
   */
  void stopServices() {
    if (serviceThreads != null) {
      serviceThreads.shutdownNow();
    }
  }
}
