package io.raftlessons.cluster.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.raftlessons.cluster.operator.NodeCalls;
import io.raftlessons.cluster.operator.OperatorClient;
import io.raftlessons.runtime.CapturedLog;
import io.raftlessons.runtime.GrpcOptions;
import io.raftlessons.runtime.GrpcTransport;
import io.raftlessons.runtime.PeerTls;
import io.raftlessons.wire.Envelope;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Tests which servers a {@link GrpcTransport} with TLS accepts, and what both ends log. */
@Timeout(120)
@Tag("slow")
@Tag("release")
class NodeConnectionsTest {
  private static final Duration SOON = Duration.ofSeconds(20);
  private static final String CLUSTER = "test-cluster";
  private static final long FINGERPRINT = 7;

  /** The first byte of a TLS record with a message of the handshake. */
  private static final int HANDSHAKE_RECORD = 22;

  @TempDir Path temporary;

  @AutoClose private final CapturedLog log = new CapturedLog("io.raftlessons.runtime");
  private final List<GrpcTransport> open = new ArrayList<>();
  private TestAuthority authority;

  @BeforeEach
  void prepare() throws IOException {
    authority = new TestAuthority(temporary, CLUSTER);
  }

  @AfterEach
  void close() {
    open.forEach(GrpcTransport::close);
  }

  private static GrpcOptions.Builder options(String id) {
    return GrpcOptions.builder(id, FINGERPRINT)
        .backoff(Duration.ofMillis(10), Duration.ofMillis(100));
  }

  private GrpcTransport start(GrpcOptions.Builder options) throws IOException {
    GrpcTransport transport = new GrpcTransport(options.build());
    open.add(transport);
    transport.start();
    return transport;
  }

  private GrpcTransport start(String id, PeerTls tls) throws IOException {
    return start(options(id).tls(tls));
  }

  /** Gives two nodes each other's address. */
  private static void introduce(GrpcTransport one, GrpcTransport two) {
    one.addPeer("node-2", two.advertisedAddress());
    two.addPeer("node-1", one.advertisedAddress());
  }

  private static boolean isConnected(GrpcTransport transport, String peer) {
    return transport.stats().get("peer." + peer + ".connected") == 1;
  }

  private static Envelope message(String from, String to) {
    return Envelope.newBuilder().setFrom(from).setTo(to).setCluster(FINGERPRINT).build();
  }

  private void awaitWarning(String begin, String reason) {
    await()
        .atMost(SOON)
        .untilAsserted(
            () ->
                assertThat(log.warnings())
                    .anySatisfy(line -> assertThat(line).startsWith(begin).contains(reason)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"test-cluster", "My_cluster.2"})
  void nodesOfOneClusterExchangeMessages(String cluster) throws IOException {
    TestAuthority signer = new TestAuthority(temporary, cluster);
    GrpcTransport one = start("node-1", signer.node("node-1").peers());
    GrpcTransport two = start("node-2", signer.node("node-2").peers());
    List<Envelope> received = new CopyOnWriteArrayList<>();
    two.handle(received::add);
    introduce(one, two);
    await().atMost(SOON).until(() -> isConnected(one, "node-2") && isConnected(two, "node-1"));
    one.send(message("node-1", "node-2"));
    await().atMost(SOON).until(() -> received.size() == 1);
    assertThat(received).containsExactly(message("node-1", "node-2"));
    assertThat(log.warnings()).isEmpty();
  }

  @Test
  void nodeWithACertificateOfAnotherAuthorityIsRefused() throws IOException {
    TestAuthority other = new TestAuthority(temporary, CLUSTER);
    GrpcTransport one = start("node-1", authority.node("node-1").peers());
    GrpcTransport two = start("node-2", other.node("node-2").peers());
    introduce(one, two);
    awaitWarning("node-1 has no secure connection to node-2", "it is not signed by an authority");
    awaitWarning("node-2 has no secure connection to node-1", "it is not signed by an authority");
    assertThat(one.refusals()).containsOnlyKeys("node-2");
    assertThat(one.stats()).containsEntry("learned", 0L);
  }

  @Test
  void callToANodeOfAnotherAuthorityFailsWithTheReason() throws IOException {
    TestAuthority other = new TestAuthority(temporary, CLUSTER);
    GrpcTransport one = start("node-1", authority.node("node-1").peers());
    try (NodeCalls calls = new NodeCalls(Optional.of(other.node("node-2").peers()))) {
      assertThatThrownBy(() -> OperatorClient.identify(one.advertisedAddress(), calls))
          .hasMessageContaining("it is not signed by an authority of cluster test-cluster");
    }
  }

  @Test
  void nodeWithAnExpiredCertificateIsRefused() throws IOException {
    Instant yesterday = Instant.now().minus(Duration.ofHours(20));
    GrpcTransport one = start("node-1", authority.node("node-1").peers());
    GrpcTransport two =
        start("node-2", authority.unchecked(authority.issue("node-2." + CLUSTER, yesterday)));
    two.addPeer("node-1", one.advertisedAddress());
    awaitWarning("node-1 refuses a client", "it expired on ");
    awaitWarning("node-2 has no secure connection to node-1", "certificate");
    assertThat(one.stats()).containsEntry("learned", 0L);
  }

  /** An authority may also sign for other programs, which are not part of the cluster. */
  @Test
  void certificateOfAnotherProgramIsRefused() throws IOException {
    Instant tomorrow = Instant.now().plus(Duration.ofHours(20));
    GrpcTransport one = start("node-1", authority.node("node-1").peers());
    GrpcTransport other =
        start("node-2", authority.unchecked(authority.issue("www." + CLUSTER, tomorrow)));
    other.addPeer("node-1", one.advertisedAddress());
    awaitWarning(
        "node-1 refuses a client",
        "it belongs to [www.test-cluster] and not to a node of cluster test-cluster");
  }

  @Test
  void nodeCannotUseTheCertificateOfAnotherNode() throws IOException {
    GrpcTransport one = start("node-1", authority.node("node-1").peers());
    GrpcTransport two = start("node-2", authority.node("node-3").peers());
    List<Envelope> received = new CopyOnWriteArrayList<>();
    two.handle(received::add);
    introduce(one, two);
    String reason = "the certificate belongs to node-3.test-cluster, not to node-2.test-cluster";
    awaitWarning("node-1 has no secure connection to node-2", reason);
    awaitWarning("node-1 refuses a server at " + two.advertisedAddress(), reason);
    awaitWarning("server node-1 at " + one.advertisedAddress() + " refuses node-2", reason);
    one.send(message("node-1", "node-2"));
    assertThat(one.stats()).containsEntry("learned", 0L).containsEntry("sent", 0L);
    assertThat(received).isEmpty();
  }

  @Test
  void nodeWithoutTlsIsReportedAtBothEnds() throws IOException {
    GrpcTransport one = start("node-1", authority.node("node-1").peers());
    GrpcTransport two = start(options("node-2"));
    introduce(one, two);
    awaitWarning("node-1 refuses a client", "it does not use TLS");
    awaitWarning("node-1 has no secure connection to node-2", "it does not use TLS");
    awaitWarning("node-2 refuses a client", "it uses TLS, this server does not");
    awaitWarning("node-2 has no secure connection to node-1", "this server uses TLS");
  }

  @Test
  void repeatedAttemptsWithoutTlsAreLoggedOnce() throws IOException {
    GrpcTransport one = start("node-1", authority.node("node-1").peers());
    for (int i = 0; i < 5; i++) {
      try (Socket client = new Socket(InetAddress.getLoopbackAddress(), one.port())) {
        client.getOutputStream().write('P');
        assertThat(client.getInputStream().readAllBytes())
            .asString()
            .endsWith("this server uses TLS");
      }
    }
    assertThat(log.warnings()).hasSize(1);
  }

  /**
   * A client that gives up after a timeout says so without encryption if it has no keys yet.
   *
   * @param alerts "user canceled" (90) and "close notify" (0), which the JDK sends together
   */
  @ParameterizedTest
  @ValueSource(strings = {"15030300020100", "1503030002015a15030300020100"})
  void clientThatGivesUpDuringTheHandshakeIsNotReported(String alerts) throws Exception {
    GrpcTransport one = start("node-1", authority.node("node-1").peers());
    SSLEngine tls = SSLContext.getDefault().createSSLEngine();
    tls.setUseClientMode(true);
    ByteBuffer hello = ByteBuffer.allocate(tls.getSession().getPacketBufferSize());
    tls.wrap(ByteBuffer.allocate(0), hello);
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), one.port())) {
      client.getOutputStream().write(hello.array(), 0, hello.position());
      assertThat(client.getInputStream().read()).isEqualTo(HANDSHAKE_RECORD);
      client.getOutputStream().write(HexFormat.of().parseHex(alerts));
      client.getInputStream().readAllBytes();
    }
    assertNothingWasReported(one);
  }

  /**
   * A server that has just started may be so slow that it reads the client's first message together
   * with the alerts. The network may also split the bytes at any place.
   *
   * @param held how many bytes of the alerts arrive only after the server has answered
   */
  @ParameterizedTest
  @ValueSource(ints = {0, 3, 10, 13})
  void clientThatGivesUpBeforeTheServerReadsIsNotReported(int held) throws Exception {
    GrpcTransport one = start("node-1", authority.node("node-1").peers());
    SSLEngine tls = SSLContext.getDefault().createSSLEngine();
    tls.setUseClientMode(true);
    ByteBuffer bytes = ByteBuffer.allocate(2 * tls.getSession().getPacketBufferSize());
    tls.wrap(ByteBuffer.allocate(0), bytes);
    bytes.put(HexFormat.of().parseHex("1503030002015a15030300020100"));
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), one.port())) {
      client.getOutputStream().write(bytes.array(), 0, bytes.position() - held);
      if (client.getInputStream().read() >= 0 && held > 7) {
        client.getOutputStream().write(bytes.array(), bytes.position() - held, held);
      }
      client.getInputStream().readAllBytes();
    }
    assertNothingWasReported(one);
  }

  /** A client that gives up later already has keys, so it encrypts its alerts. */
  @Test
  void clientThatGivesUpAfterTheServersFirstRecordIsNotReported() throws Exception {
    GrpcTransport one = start("node-1", authority.node("node-1").peers());
    SSLEngine tls = SSLContext.getDefault().createSSLEngine();
    tls.setUseClientMode(true);
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), one.port())) {
      send(tls, client);
      byte[] header = client.getInputStream().readNBytes(5);
      byte[] body = client.getInputStream().readNBytes(ByteBuffer.wrap(header).getShort(3));
      tls.unwrap(
          ByteBuffer.allocate(header.length + body.length).put(header).put(body).flip(),
          ByteBuffer.allocate(tls.getSession().getApplicationBufferSize()));
      tls.getDelegatedTask().run();
      tls.closeOutbound();
      send(tls, client);
      client.getInputStream().readAllBytes();
    }
    assertNothingWasReported(one);
  }

  /** Sends all records that the engine has for the server. */
  private static void send(SSLEngine tls, Socket client) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(2 * tls.getSession().getPacketBufferSize());
    do {
      tls.wrap(ByteBuffer.allocate(0), bytes);
    } while (tls.getHandshakeStatus() == HandshakeStatus.NEED_WRAP);
    client.getOutputStream().write(bytes.array(), 0, bytes.position());
  }

  @Test
  void clientThatEndsTheHandshakeWithAnErrorIsReported() throws Exception {
    GrpcTransport one = start("node-1", authority.node("node-1").peers());
    SSLEngine tls = SSLContext.getDefault().createSSLEngine();
    tls.setUseClientMode(true);
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), one.port())) {
      send(tls, client);
      client.getOutputStream().write(HexFormat.of().parseHex("15030300020228")); // a fatal alert
      awaitWarning("node-1 refuses a client", "no TLS connection");
    }
  }

  /**
   * A server that stops during a handshake sends the alert {@code close_notify}, and perhaps {@code
   * user_canceled} before it.
   */
  @ParameterizedTest
  @ValueSource(strings = {"15030300020100", "1503030002015a15030300020100", ""})
  void serverThatStopsDuringTheHandshakeDoesNotRefuseThisNode(String alerts) throws Exception {
    GrpcTransport one = start("node-1", authority.node("node-1").peers());
    try (ServerSocket two = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      one.addPeer("node-2", "127.0.0.1:" + two.getLocalPort());
      try (Socket first = two.accept()) {
        byte[] header = first.getInputStream().readNBytes(5);
        first.getInputStream().readNBytes(ByteBuffer.wrap(header).getShort(3));
        first.getOutputStream().write(HexFormat.of().parseHex(alerts));
        first.shutdownOutput();
        // A server connects again only after it has handled the end of the first connection.
        two.setSoTimeout(10);
        await().atMost(SOON).until(() -> connectsAgain(one, two));
      }
      assertThat(one.refusals()).isEmpty();
      assertThat(log.warnings()).isEmpty();
    }
  }

  private static boolean connectsAgain(GrpcTransport one, ServerSocket two) throws IOException {
    one.send(message("node-1", "node-2"));
    try {
      two.accept().close();
      return true;
    } catch (SocketTimeoutException e) {
      return false;
    }
  }

  private void assertNothingWasReported(GrpcTransport one) throws IOException {
    // The server reports only one failure a minute, so this one would be missing after another.
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), one.port())) {
      client.getOutputStream().write('P');
      client.getInputStream().readAllBytes();
    }
    assertThat(log.warnings()).singleElement().asString().contains("it does not use TLS");
  }

  @Test
  void restartedNodeMayHaveANewCertificate() throws IOException {
    GrpcTransport one = start("node-1", authority.node("node-1").peers());
    GrpcTransport two = start("node-2", authority.node("node-2").peers());
    int port = two.port();
    introduce(one, two);
    await().atMost(SOON).until(() -> isConnected(one, "node-2"));
    two.close();
    await().atMost(SOON).until(() -> !isConnected(one, "node-2"));
    start(options("node-2").tls(authority.node("node-2").peers()).bind("127.0.0.1", port));
    await().atMost(SOON).until(() -> isConnected(one, "node-2"));
  }

  /** A crashed server ends its connections without TLS's closing message. */
  @Test
  void brokenConnectionIsNotReportedAsATlsProblem() throws IOException {
    GrpcTransport one = start("node-1", authority.node("node-1").peers());
    GrpcTransport two = start("node-2", authority.node("node-2").peers());
    try (Relay relay = new Relay(two.port())) {
      one.addPeer("node-2", relay.address());
      for (long connects = 1; connects <= 3; connects++) {
        long expected = connects;
        await().atMost(SOON).until(() -> one.stats().get("peer.node-2.connects") == expected);
        relay.breakConnections();
      }
    }
    assertThat(log.warnings()).isEmpty();
  }

  /** Relays connections to a port, and can break them. */
  private static final class Relay implements Closeable {
    private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final int port;

    Relay(int port) throws IOException {
      this.port = port;
      daemon(this::accept);
    }

    String address() {
      return "127.0.0.1:" + listener.getLocalPort();
    }

    private static void daemon(Runnable task) {
      Thread thread = new Thread(task, "relay");
      thread.setDaemon(true);
      thread.start();
    }

    private void accept() {
      try {
        while (true) {
          Socket in = listener.accept();
          Socket out = new Socket(InetAddress.getLoopbackAddress(), port);
          sockets.addAll(List.of(in, out));
          daemon(() -> copy(in, out));
          daemon(() -> copy(out, in));
        }
      } catch (IOException e) {
        breakConnections(); // the relay was closed
      }
    }

    private static void copy(Socket from, Socket to) {
      try (from;
          to) {
        from.getInputStream().transferTo(to.getOutputStream());
      } catch (IOException e) {
        LoggerFactory.getLogger(Relay.class).debug("connection broken", e);
      }
    }

    void breakConnections() {
      for (Socket socket : sockets) {
        try {
          socket.close();
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
      sockets.clear();
    }

    @Override
    public void close() throws IOException {
      listener.close();
    }
  }

  private static final MethodDescriptor<Envelope, Envelope> ECHO =
      MethodDescriptor.<Envelope, Envelope>newBuilder()
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("test.Other/Echo")
          .setRequestMarshaller(ProtoUtils.marshaller(Envelope.getDefaultInstance()))
          .setResponseMarshaller(ProtoUtils.marshaller(Envelope.getDefaultInstance()))
          .build();

  @Test
  void otherServicesAcceptAnyNodeOfTheClusterAndNobodyElse() throws IOException {
    ServerServiceDefinition echo =
        ServerServiceDefinition.builder("test.Other")
            .addMethod(
                ECHO,
                ServerCalls.asyncUnaryCall(
                    (request, answer) -> {
                      answer.onNext(request);
                      answer.onCompleted();
                    }))
            .build();
    GrpcTransport one =
        start(options("node-1").tls(authority.node("node-1").peers()).service(() -> echo));
    Envelope request = message("operator", "node-1");
    NettyChannelBuilder address = NettyChannelBuilder.forAddress("127.0.0.1", one.port());
    PeerTls other = new TestAuthority(temporary, CLUSTER).node("node-3").peers();

    assertThat(call(address.sslContext(authority.node("node-3").peers().client()), request))
        .isEqualTo(request);
    assertThatThrownBy(() -> call(address.sslContext(other.client()), request))
        .isInstanceOf(StatusRuntimeException.class);
    assertThatThrownBy(() -> call(address.usePlaintext(), request))
        .isInstanceOf(StatusRuntimeException.class);
  }

  private static Envelope call(NettyChannelBuilder address, Envelope request) {
    ManagedChannel channel = address.build();
    try {
      return ClientCalls.blockingUnaryCall(channel, ECHO, CallOptions.DEFAULT, request);
    } finally {
      channel.shutdownNow();
    }
  }
}
