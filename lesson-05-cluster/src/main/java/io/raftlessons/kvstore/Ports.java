package io.raftlessons.kvstore;

import io.raftlessons.emptypage.replica.LocalHttpServer;
import io.raftlessons.runtime.Reasons;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;

/**
 * The ports of a cluster: HTTP and gRPC of the servers 0 to 2, S3, and then the further servers.
 */
record Ports(int first) {
  // The distance from the first port, by server
  private static final List<Integer> HTTP = List.of(0, 1, 2, 7, 8, 9, 10);
  private static final List<Integer> GRPC = List.of(3, 4, 5, 11, 12, 13, 14);
  private static final int S3 = 6;

  int http(int server) {
    return first + HTTP.get(server);
  }

  String httpUrl(int server) {
    return "http://" + LocalHttpServer.HOST + ":" + http(server);
  }

  List<InetSocketAddress> grpcAddresses() {
    return GRPC.stream()
        .map(distance -> new InetSocketAddress(LocalHttpServer.HOST, first + distance))
        .toList();
  }

  int s3() {
    return first + S3;
  }

  URI s3Url() {
    return URI.create("http://" + LocalHttpServer.HOST + ":" + s3());
  }

  static IOException unusable(String ports, Exception cause) {
    String problem = "cannot use the " + ports + ": " + Reasons.of(cause);
    return new IOException(problem + ". Stop the other program, or choose another -Dport", cause);
  }
}
