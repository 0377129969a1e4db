package io.raftlessons.cluster.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ConfigLoader;
import io.raftlessons.cluster.config.NodePorts;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.http.AdminHttp;
import io.raftlessons.cluster.http.LocalHttp;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import software.amazon.awssdk.services.s3.S3Client;
import tools.jackson.databind.node.ObjectNode;

/** Tests the clients that cannot set SO_REUSEADDR, with a node whose port is an ephemeral one. */
@Tag("cluster")
class ReservedPortsTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  /** Whether the node's port was reserved when the server received a request. */
  private final CompletableFuture<Boolean> reservedInRequest = new CompletableFuture<>();

  private HttpServer server;
  private URI url;
  private InetSocketAddress node;
  private ClusterConfig config;

  @BeforeEach
  void start() throws IOException {
    server = LocalHttp.server();
    server.createContext(
        "/",
        request -> {
          reservedInRequest.complete(isReserved());
          request.sendResponseHeaders(200, -1);
          request.close();
        });
    server.start();
    url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    try (ServerSocket free = new ServerSocket(0, 1, LOOPBACK)) {
      node = new InetSocketAddress(LOOPBACK, free.getLocalPort());
    }
    config =
        ConfigLoader.load(
            Map.of(),
            Map.of(
                Settings.port(3, Settings.Listener.NODE).variable(),
                "" + node.getPort(),
                Settings.S3_ENDPOINT_URL.variable(),
                url.toString(),
                Settings.S3_ACCESS_KEY_ID.variable(),
                "test-user",
                Settings.S3_SECRET_ACCESS_KEY.variable(),
                "test-password"));
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private boolean isReserved() throws IOException {
    try (Socket client = new Socket()) {
      client.bind(node);
      return false;
    } catch (BindException e) {
      return true;
    }
  }

  private void assertReservedOnlyDuringTheRequest() {
    assertThat(reservedInRequest).isCompletedWithValue(OS.LINUX.isCurrentOs());
    await().until(() -> !isReserved());
  }

  @Test
  void requestToAnAdminPortReservesTheNodesPorts() {
    new AdminHttp(config).send("GET", url, Duration.ofSeconds(30), ObjectNode.class).join();
    assertReservedOnlyDuringTheRequest();
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void requestToS3ReservesTheNodesPorts() throws IOException {
    try (S3Client client = S3Config.of(config).connect(true)) {
      client.headBucket(request -> request.bucket("bucket"));
      assertReservedOnlyDuringTheRequest();
    }
  }

  @Test
  void reservedPortRefusesConnectionsUntilItsNodeListens() throws IOException {
    NodePorts.Reservation reservation = NodePorts.of(config).reserve();
    try (reservation;
        ServerSocket listener = new ServerSocket()) {
      assertThatThrownBy(() -> new Socket(LOOPBACK, node.getPort()).close())
          .isInstanceOf(ConnectException.class);
      listener.setReuseAddress(true);
      listener.bind(node);
      new Socket(LOOPBACK, node.getPort()).close();
    }
  }
}
