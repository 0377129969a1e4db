package io.raftlessons.cluster.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.cluster.http.HttpSecurity.TokenGuard;
import io.raftlessons.cluster.security.CertificateAuthority.Identity;
import io.raftlessons.cluster.security.ClusterTls;
import io.raftlessons.cluster.security.TestAuthority;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests an HTTPS server that demands a token. */
@Timeout(60)
class HttpSecurityTest {
  private static final String TOKEN = "0123456789abcdef";

  @TempDir Path temporary;

  private final Server server = new Server();
  private TestAuthority authority;
  private int port;

  @BeforeEach
  void start() throws Exception {
    authority = new TestAuthority(temporary, "test");
    Identity identity =
        authority.issue(
            List.of("node-1.test", "localhost"), Instant.now().plus(Duration.ofHours(20)));
    ServerConnector connector =
        HttpConnector.create(
            server,
            SlowClientMonitor.makingRoom(
                new HttpConfiguration(), "test", SlowClientMonitor.ARRIVAL, 64),
            "127.0.0.1",
            0,
            Optional.of(authority.read("node-1", identity).httpServer()));
    server.addConnector(connector);
    TokenGuard guard = new TokenGuard(TOKEN, "admin", Set.of("/health"));
    guard.setHandler(
        new Handler.Abstract() {
          @Override
          public boolean handle(Request request, Response response, Callback callback) {
            response.write(true, null, callback);
            return true;
          }
        });
    server.setHandler(guard);
    server.start();
    port = connector.getLocalPort();
  }

  @AfterEach
  void stop() throws Exception {
    server.stop();
  }

  private HttpResponse<String> get(String path, String... headers)
      throws IOException, InterruptedException {
    return get(ClusterTls.httpClient("test", authority.file()), "127.0.0.1", path, headers);
  }

  private HttpResponse<String> get(SSLContext tls, String host, String path, String... headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("https://" + host + ":" + port + path));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return HttpClient.newBuilder()
        .sslContext(tls)
        .build()
        .send(request.build(), BodyHandlers.ofString());
  }

  /** The certificate contains the name of the node, but not the address. */
  @Test
  void requestWithTheTokenIsServed() throws Exception {
    assertThat(get("/cluster", "authorization", "Bearer " + TOKEN).statusCode()).isEqualTo(200);
    assertThat(get("/cluster", "authorization", "bearer " + TOKEN).statusCode()).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Bearer 0123456789abcdeF",
        "Bearer 0123456789abcde",
        "Bearer",
        "Basic " + TOKEN,
        TOKEN
      })
  void requestWithAWrongTokenIsRefused(String authorization) throws Exception {
    HttpResponse<String> answer = get("/cluster", "authorization", authorization);
    assertThat(answer.statusCode()).isEqualTo(401);
    assertThat(answer.body()).doesNotContain(TOKEN);
  }

  @Test
  void requestWithoutATokenIsRefusedWithTheUsualError() throws Exception {
    HttpResponse<String> answer = get("/cluster");
    assertThat(answer.statusCode()).isEqualTo(401);
    assertThat(answer.headers().firstValue("www-authenticate")).hasValue("Bearer");
    assertThat(answer.body())
        .isEqualTo(
            "{\"code\":401,\"message\":\"the request needs the right token: 'Authorization: Bearer"
                + " TOKEN'\",\"source\":\"admin\"}");
  }

  @Test
  void onlyTheExactOpenPathNeedsNoToken() throws Exception {
    assertThat(get("/health").statusCode()).isEqualTo(200);
    assertThat(get("/health?ready").statusCode()).isEqualTo(200);
    for (String path : new String[] {"/health/", "/health/../cluster", "/health;x", "/%68ealth"}) {
      assertThat(get(path).statusCode()).as(path).isEqualTo(401);
    }
  }

  @Test
  void openRequestThatNamesAnotherMethodNeedsTheToken() throws Exception {
    String header = "x-http-method-override";
    assertThat(get("/health", header, "POST").statusCode()).isEqualTo(401);
    assertThat(get("/health", header, "POST", "authorization", "Bearer " + TOKEN).statusCode())
        .isEqualTo(200);
  }

  @Test
  void clientOfAnotherClusterAcceptsOnlyHostsOfTheCertificate() throws Exception {
    SSLContext other = ClusterTls.httpClient("other", authority.file());
    assertThat(get(other, "localhost", "/health").statusCode()).isEqualTo(200);
    assertThatThrownBy(() -> get(other, "127.0.0.1", "/health"))
        .isInstanceOf(SSLHandshakeException.class);
  }

  @Test
  void clientRefusesAnotherAuthority() throws IOException {
    SSLContext other = ClusterTls.httpClient("test", new TestAuthority(temporary, "test").file());
    assertThatThrownBy(() -> get(other, "localhost", "/health"))
        .isInstanceOf(SSLHandshakeException.class);
  }
}
