package io.raftlessons.runtime;

/**
 * Connects servers over plain sockets, like HashiCorp's {@code NewTCPTransport}. It is faster than
 * {@link GrpcTransport}, but has no encryption and no authentication, so use it only on loopback or
 * in a private network. {@link NetworkTransport} describes the behaviour.
 */
public final class TcpTransport extends NetworkTransport {
  /**
   * Creates a transport that does not listen until {@link #start}.
   *
   * @throws java.io.UncheckedIOException if the operating system gives this process no selector
   */
  public TcpTransport(TcpOptions options) {
    this(options, HostResolver.SYSTEM);
  }

  TcpTransport(TcpOptions options, HostResolver.Lookup lookup) {
    super(
        options,
        lookup,
        (name, died) -> new TcpStreamLayer(options, new SelectorThread(name, died)));
  }
}
