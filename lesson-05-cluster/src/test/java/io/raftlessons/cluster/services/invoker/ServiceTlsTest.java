package io.raftlessons.cluster.services.invoker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.raftlessons.cluster.security.CertificateAuthority;
import io.raftlessons.cluster.security.CertificateAuthority.Identity;
import io.raftlessons.cluster.services.wire.Deployment;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Properties;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the client for services against a local HTTPS server, with a trust store of the user. */
@Tag("slow")
@Tag("release")
class ServiceTlsTest {
  private static final String HOST = "127.0.0.1";
  private static final String PASSWORD = "password";

  private final Instant from = Instant.now().minus(Duration.ofDays(1));
  private final Instant until = from.plus(Duration.ofDays(2));
  private final CertificateAuthority trusted = CertificateAuthority.create("trusted", from, until);
  private final Properties original = System.getProperties();

  @BeforeEach
  void trustOneAuthority(@TempDir Path directory) throws Exception {
    KeyStore store = emptyStore();
    store.setCertificateEntry("authority", trusted.own().certificate());
    Path file = directory.resolve("trusted.p12");
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, PASSWORD.toCharArray());
    }
    System.setProperties((Properties) original.clone());
    System.setProperty("javax.net.ssl.trustStore", file.toString());
    System.setProperty("javax.net.ssl.trustStorePassword", PASSWORD);
  }

  @AfterEach
  void restoreProperties() {
    System.setProperties(original);
  }

  @Test
  void serviceWithATrustedCertificateForItsHostAnswers() throws Exception {
    assertThat(statusOfServiceWith(trusted.issue("service", List.of(HOST), from, until)))
        .isEqualTo(204);
  }

  @Test
  void certificateForAnotherHostIsRefused() {
    Identity identity = trusted.issue("service", List.of("orders.example"), from, until);

    assertThatIOException()
        .isThrownBy(() -> statusOfServiceWith(identity))
        .withMessageContaining("No subject alternative names matching IP address " + HOST);
  }

  @Test
  void certificateOfAnUnknownAuthorityIsRefused() {
    Identity identity =
        CertificateAuthority.create("unknown", from, until)
            .issue("service", List.of(HOST), from, until);

    assertThatIOException()
        .isThrownBy(() -> statusOfServiceWith(identity))
        .withMessageContaining("PKIX path");
  }

  /** Starts a server with this identity, and returns the status that a new client receives. */
  private static int statusOfServiceWith(Identity own) throws Exception {
    KeyStore store = emptyStore();
    store.setKeyEntry("service", own.key(), new char[0], new Certificate[] {own.certificate()});
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, new char[0]);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), null, null);
    HttpsServer server = HttpsServer.create(new InetSocketAddress(HOST, 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    server.createContext("/", exchange -> exchange.sendResponseHeaders(204, -1));
    server.start();
    try (JettyServiceClient client = new JettyServiceClient(1_000)) {
      String uri = "https://" + HOST + ":" + server.getAddress().getPort();
      Deployment deployment = Deployment.newBuilder().setUri(uri).setHttp11(true).build();
      return client.get(uri, deployment, "*/*", 60_000).status();
    } finally {
      server.stop(0);
    }
  }

  private static KeyStore emptyStore() throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }
}
