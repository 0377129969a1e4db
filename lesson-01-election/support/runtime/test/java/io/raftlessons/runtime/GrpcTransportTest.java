package io.raftlessons.runtime;

class GrpcTransportTest extends NetworkTransportContract {
  @Override
  NetworkTransport create(GrpcOptions options) {
    return new GrpcTransport(options);
  }
}
