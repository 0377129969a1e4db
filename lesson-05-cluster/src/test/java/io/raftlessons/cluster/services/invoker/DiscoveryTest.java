package io.raftlessons.cluster.services.invoker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.log.RuleLevel;
import io.raftlessons.cluster.security.TestAuthority;
import io.raftlessons.cluster.services.ServiceCallException;
import io.raftlessons.cluster.services.wire.Deployment;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.Promise;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a registration says about servers on this machine. No name reaches the real DNS. */
class DiscoveryTest {
  private static final Map<String, String> HOSTS =
      Map.of("127.0.0.1", "127.0.0.1", "my_service", "127.0.0.1", "any_address", "0.0.0.0");

  private final JettyServiceClient client =
      new JettyServiceClient(1_000, DiscoveryTest::resolve, null);
  private final Discovery discovery = new Discovery(client, () -> RuleLevel.LATEST);
  private CannedService service;

  private static void resolve(
      String host, int port, Map<String, Object> context, Promise<List<InetSocketAddress>> found) {
    if (HOSTS.containsKey(host)) {
      found.succeeded(List.of(new InetSocketAddress(HOSTS.get(host), port)));
    } else {
      found.failed(new UnknownHostException(host));
    }
  }

  @BeforeEach
  void serve() throws IOException {
    service = new CannedService();
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    service.close();
  }

  private static Deployment address(String uri, boolean http11) {
    return Deployment.newBuilder().setUri(uri).setHttp11(http11).build();
  }

  private String refusal(String uri, boolean http11) {
    ServiceCallException refusal =
        assertThatExceptionOfType(ServiceCallException.class)
            .isThrownBy(() -> discovery.discover(address(uri, http11)))
            .actual();
    return refusal.httpStatus() + " " + refusal.getMessage();
  }

  @ParameterizedTest
  @CsvSource({
    "401, additional_headers",
    "403, additional_headers",
    "407, additional_headers",
    "404, Check the port and the path",
    "415, Use a newer SDK",
    "308, follows no redirects",
    "503, try again",
    "500, the log of the service"
  })
  void statusOfTheServiceIsNamedWithWhatToDo(int status, String advice) {
    service.status = status;
    assertThat(refusal(service.uri(), true))
        .startsWith("502 ")
        .contains("HTTP status " + status, advice)
        .doesNotContain("Start it");
  }

  @Test
  void bodyOfAFailedDiscoveryIsShownAsOneShortLine() {
    service.status = 500;
    service.manifest = "unknown feature\n\u001b[2J" + "x".repeat(100_000);
    assertThat(refusal(service.uri(), true))
        .contains("Its answer was: unknown feature\\n\\u001b[2Jxxx")
        .endsWith("x...")
        .hasSizeLessThan(700);
  }

  @Test
  void discoveryAcceptsVersion5OfTheManifest() {
    discovery.discover(address(service.uri(), true));
    assertThat(service.accept).contains("endpointmanifest.v5+json", "endpointmanifest.v3+json");
  }

  @ParameterizedTest
  @CsvSource({"V0_20, 0", "V0_21, 7"})
  void j42Version7IsChosenOnlyIfAllMembersKnowIt(RuleLevel level, int stored) {
    service.manifest =
        CannedService.MANIFEST.replace("\"maxProtocolVersion\":6", "\"maxProtocolVersion\":7");
    Deployment found = new Discovery(client, () -> level).discover(address(service.uri(), true));
    assertThat(found.getProtocolVersion()).isEqualTo(stored);
  }

  @Test
  void serviceThatDoesNotRunIsToBeStarted() {
    String uri = service.uri();
    service.close();
    assertThat(refusal(uri, false)).contains("Start it first").doesNotContain("use_http_11");
  }

  @Test
  void serverThatSpeaksOnlyHttp1IsNamedWithWhatToDo() {
    assertThat(refusal(service.uri(), false))
        .endsWith("register it with \"use_http_11\": true")
        .doesNotContain("Start it");
    service.status = 401;
    assertThat(refusal(service.uri(), false)).contains("use_http_11", "HTTP status 401");
  }

  @Test
  void tlsProblemsAreToldApart(@TempDir Path directory) throws Exception {
    Server server = new Server();
    ServerConnector tls =
        new ServerConnector(
            server, new TestAuthority(directory, "test").node("node-1").httpServer());
    ServerConnector plain = new ServerConnector(server);
    for (ServerConnector connector : List.of(tls, plain)) {
      connector.setHost("127.0.0.1");
      server.addConnector(connector);
    }
    server.start();
    try {
      assertThat(refusal("https://127.0.0.1:" + tls.getLocalPort(), false))
          .contains("does not trust its certificate", "lacks an intermediate certificate");
      assertThat(refusal("http://127.0.0.1:" + tls.getLocalPort(), false))
          .endsWith("must begin with https://");
      assertThat(refusal("https://127.0.0.1:" + plain.getLocalPort(), false))
          .endsWith("register it with http://");
    } finally {
      server.stop();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "no_such_host, 400 the host no_such_host is unknown",
    "any_address, 400 services must not have the address 0.0.0.0"
  })
  void hostWithoutAnAllowedAddressIsRefused(String host, String message) {
    assertThat(refusal(service.uri().replace("127.0.0.1", host), true)).startsWith(message);
  }

  @Test
  void hostWithAnUnderscoreIsDiscoveredAndCalled() throws Exception {
    String uri = service.uri().replace("127.0.0.1", "my_service");
    Deployment found = discovery.discover(address(uri, true));
    assertThat(found.getUri()).isEqualTo(uri);

    CompletableFuture<String> answer = new CompletableFuture<>();
    ServiceClient.Stream call =
        client.open(
            found,
            "/invoke/Shop/buy",
            "inv_1",
            new ServiceClient.Listener() {
              @Override
              public void started(int status) {
                answer.complete("status " + status);
              }

              @Override
              public void received(ByteString bytes, Runnable more) {
                more.run();
              }

              @Override
              public void ended(String reason) {
                answer.complete(reason);
              }
            });
    call.send(ByteString.copyFromUtf8("start"));
    call.endRequest();
    assertThat(answer.get(10, TimeUnit.SECONDS)).isEqualTo("status 200");
  }

  @Test
  void refusalOfALargeManifestNamesItsSizeAndTheLimit() {
    service.manifest = " ".repeat(2_400_000);
    assertThat(refusal(service.uri(), true))
        .startsWith("502 ")
        .contains("2400000", "2097152")
        .doesNotContain("no service answers");
  }
}
