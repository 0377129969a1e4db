package io.raftlessons.cluster.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ConfigLoader;
import io.raftlessons.cluster.http.HttpSecurity;
import io.raftlessons.cluster.security.SocketTable.Entry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the answers of the real kernel about real connections, under any account. */
@EnabledOnOs(OS.LINUX)
class SockDiagTest {
  private final SockDiag kernel = new SockDiag();
  private final AllowedAccounts accounts = AllowedAccounts.of(kernel, kernel.ownUid(), List.of());

  SockDiagTest() throws IOException {}

  /** Both ends of a connection. */
  private static final class Connection implements AutoCloseable {
    final SocketChannel client;
    final SocketChannel accepted;
    final InetSocketAddress nodeEnd;
    final InetSocketAddress clientEnd;

    Connection() throws IOException {
      this("127.0.0.1", StandardProtocolFamily.INET);
    }

    Connection(String address, StandardProtocolFamily clientFamily) throws IOException {
      try (var server = ServerSocketChannel.open().bind(new InetSocketAddress(address, 0))) {
        client = SocketChannel.open(clientFamily);
        client.connect(server.getLocalAddress());
        accepted = server.accept();
      }
      nodeEnd = (InetSocketAddress) accepted.getLocalAddress();
      clientEnd = (InetSocketAddress) accepted.getRemoteAddress();
    }

    void reset() throws IOException {
      client.setOption(StandardSocketOptions.SO_LINGER, 0).close();
      assertThatIOException().isThrownBy(() -> accepted.read(ByteBuffer.allocate(1)));
    }

    void awaitEndOfInput() throws IOException {
      assertThat(accepted.read(ByteBuffer.allocate(1))).isNegative();
    }

    Optional<String> refusalBy(AllowedAccounts accounts) {
      return accounts.refusal(nodeEnd, clientEnd);
    }

    @Override
    public void close() throws IOException {
      client.close();
      accepted.close();
    }
  }

  @ParameterizedTest
  @CsvSource({"127.0.0.1,INET", "127.0.0.2,INET", "127.0.0.1,INET6", "::1,INET6"})
  void lookUpAndSearchFindTheAccountOfAClient(
      String address, StandardProtocolFamily family, @TempDir Path own) throws IOException {
    assumeTrue(
        family == StandardProtocolFamily.INET
            || NetworkInterface.getByInetAddress(InetAddress.ofLiteral("::1")) != null,
        "this machine has no IPv6");
    long uid = Integer.toUnsignedLong((int) Files.getAttribute(own, "unix:uid"));
    try (Connection open = new Connection(address, family)) {
      Entry client = kernel.find(open.clientEnd, open.nodeEnd).orElseThrow();
      assertThat(client.uid()).isEqualTo(uid).isEqualTo(kernel.ownUid());
      assertThat(client.isEstablished()).isTrue();
      assertThat(kernel.search(open.clientEnd, open.nodeEnd)).contains(client);
      assertThat(open.refusalBy(accounts)).isEmpty();

      var others = new AllowedAccounts(kernel, Set.of(uid + 1), new AccountNames(""));
      assertThat(open.refusalBy(others).orElseThrow()).contains("uid " + uid);
    }
  }

  @Test
  void halfClosedClientIsServedAndClosedOneIsRefused() throws IOException {
    try (Connection connection = new Connection()) {
      connection.client.shutdownOutput();
      connection.awaitEndOfInput();
      assertThat(connection.refusalBy(accounts)).isEmpty();
      connection.client.close();
      assertThat(connection.refusalBy(accounts).orElseThrow()).contains("closed its connection");
    }
  }

  @Test
  void clientThatHasResetItsConnectionIsRefusedEvenIfAListenerHasItsPort() throws IOException {
    try (Connection connection = new Connection();
        ServerSocketChannel listener = ServerSocketChannel.open()) {
      connection.reset();
      assertThat(connection.refusalBy(accounts)).isPresent();
      listener.bind(connection.clientEnd);
      assertThat(connection.refusalBy(accounts)).isPresent();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, '', true",
    "localhost, '', true",
    "::1, '', true",
    "127.0.0.1, 'root, 33', true",
    "127.0.0.1, *, false",
    "0.0.0.0, '', false"
  })
  void onlyALoopbackPortChecksAccounts(String address, String listed, boolean isChecked) {
    ClusterConfig config =
        ConfigLoader.load(Map.of("bind-address", address), Map.of("RAFT_ALLOWED_ACCOUNTS", listed));
    HttpSecurity security = HttpSecurity.of(config, Optional.empty(), Optional.empty());
    assertThat(security.accounts().isPresent()).isEqualTo(isChecked);
    assertThat(AllowedAccounts.of(config).isPresent()).isEqualTo(isChecked);
  }

  @Test
  void tokenEndsTheCheckOnlyAtItsOwnPortAndTlsAtAll() {
    String token = "0123456789abcdef";
    ClusterConfig tokens =
        ConfigLoader.load(Map.of(), Map.of("RAFT_ADMIN_TOKEN", token, "RAFT_INGRESS_TOKEN", token));
    assertThat(HttpSecurity.of(tokens, Optional.empty(), Optional.of(token)).accounts()).isEmpty();
    assertThat(AllowedAccounts.of(tokens)).isPresent();

    Map<String, String> files =
        Map.of("tls.ca-file", "ca.pem", "tls.certificate-file", "a.pem", "tls.key-file", "b.pem");
    assertThat(AllowedAccounts.of(ConfigLoader.load(files, Map.of()))).isEmpty();
  }
}
