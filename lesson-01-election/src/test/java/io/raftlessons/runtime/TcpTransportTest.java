package io.raftlessons.runtime;

class TcpTransportTest extends NetworkTransportContract {
  @Override
  NetworkTransport create(GrpcOptions options) {
    return new TcpTransport(options.tcp());
  }
}
