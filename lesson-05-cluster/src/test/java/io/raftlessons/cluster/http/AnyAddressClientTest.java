package io.raftlessons.cluster.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.raftlessons.cluster.http.RequestFailure.Kind;
import io.raftlessons.cluster.security.ClusterTls;
import io.raftlessons.cluster.security.TestAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Asks a node whose name has two addresses. The node listens only at the second one. */
class AnyAddressClientTest {
  private static final InetSocketAddress SECOND = new InetSocketAddress("127.0.0.1", 0);

  private final HttpClient.Builder builder =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(30));
  private HttpServer node;

  @AfterEach
  void stop() {
    node.stop(0);
  }

  private void serve(HttpServer server) {
    node = server;
    node.createContext(
        "/", exchange -> LocalHttp.answer(exchange, 200, exchange.getRequestURI().toString()));
    node.start();
  }

  private CompletableFuture<String> get(String schemeAndHost) {
    AnyAddressClient client =
        new AnyAddressClient(
            () -> builder,
            host -> new InetAddress[] {InetAddress.getByName("::1"), SECOND.getAddress()});
    URI uri = URI.create(schemeAndHost + ":" + node.getAddress().getPort() + "/a%20b?c=%26");
    return client
        .send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString())
        .thenApply(HttpResponse::body);
  }

  private static Kind failure(CompletableFuture<String> answer) {
    return answer.handle((body, failure) -> RequestFailure.of(failure).kind()).join();
  }

  @Test
  void requestGoesToTheAddressThatAcceptsConnections() throws IOException {
    serve(LocalHttp.server());
    assertThat(get("http://raft-1.test").join()).isEqualTo("/a%20b?c=%26");
  }

  @Test
  void nodeThatIsDownRefusesTheConnection() throws IOException {
    serve(LocalHttp.server());
    node.stop(0);
    assertThat(failure(get("http://raft-1.test"))).isEqualTo(Kind.NO_CONNECTION);
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void certificateIsVerifiedForTheNameAndNotForTheAddress(@TempDir Path directory)
      throws Exception {
    TestAuthority authority = new TestAuthority(directory, "shop");
    var own = authority.issue("proxy.test", Instant.now().plusSeconds(3_600));
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry("own", own.key(), new char[0], new Certificate[] {own.certificate()});
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, new char[0]);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), null, null);
    HttpsServer server = HttpsServer.create(SECOND, 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    serve(server);

    builder.sslContext(ClusterTls.httpClient("shop", authority.file()));
    assertThat(get("https://proxy.test").join()).isEqualTo("/a%20b?c=%26");
    builder.sslContext(ClusterTls.httpClient("shop", authority.file()));
    assertThat(failure(get("https://other.test"))).isEqualTo(Kind.TLS_MISMATCH);
  }
}
