package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How both transports reach a host that has several addresses, an IPv6 address, or none. */
class HostAddressesTest extends NetworkFixture {
  private boolean grpc;
  private HostResolver.Lookup lookup = HostResolver.SYSTEM;

  @Override
  NetworkTransport create(GrpcOptions options) {
    return grpc ? new GrpcTransport(options, lookup) : new TcpTransport(options.tcp(), lookup);
  }

  /** Listens on IPv6 loopback, and never answers. Skips the test on a machine without IPv6. */
  private static ServerSocket silentOnIpv6(int port) throws IOException {
    try {
      return new ServerSocket(port, 5, InetAddress.getByName("::1"));
    } catch (SocketException e) {
      return abort("cannot listen on ::1: " + e);
    }
  }

  private void resolveToIpv6ThenIpv4() {
    lookup =
        host ->
            new InetAddress[] {InetAddress.getByName("::1"), InetAddress.getByName("127.0.0.1")};
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nextAddressIsTriedIfTheFirstRefuses(boolean overGrpc) {
    grpc = overGrpc;
    NetworkTransport b = start("b");
    resolveToIpv6ThenIpv4();
    NetworkTransport a = start("a");
    a.addPeer("b", "both.test:" + b.port());
    await().atMost(SOON).until(() -> stat(a, "peer.b.connected") == 1);
  }

  @Tag("slow")
  @Tag("release")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nextAddressIsTriedIfTheFirstIsSilent(boolean overGrpc) throws IOException {
    grpc = overGrpc;
    NetworkTransport b = start(options("b").alive(Duration.ofMillis(50), SOON));
    resolveToIpv6ThenIpv4();
    NetworkTransport a = start(options("a").alive(Duration.ofMillis(50), Duration.ofSeconds(1)));
    try (ServerSocket silent = silentOnIpv6(b.port())) {
      a.addPeer("b", "both.test:" + silent.getLocalPort());
      await().atMost(SOON).until(() -> stat(a, "peer.b.connected") == 1);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void ipv6AddressMayBeBoundWithOrWithoutBrackets(boolean overGrpc) throws IOException {
    grpc = overGrpc;
    silentOnIpv6(0).close();
    NetworkTransport a = start(options("a").bind("[::1]", 0));
    NetworkTransport b = start(options("b").bind("::1", 0));
    assertThat(a.advertisedAddress()).isEqualTo("[::1]:" + a.port());
    connect(a, "b", b);
    connect(b, "a", a);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void unknownHostIsNamedAsTheCause(boolean overGrpc) {
    grpc = overGrpc;
    lookup =
        host -> {
          throw new UnknownHostException(host);
        };
    NetworkTransport a = start("a");
    a.addPeer("b", "misspelt.test:7002");
    await().atMost(SOON).until(() -> !a.unreachable().isEmpty());
    assertThat(a.unreachable().get("b")).contains("misspelt.test:7002", "cannot resolve the host");
  }
}
