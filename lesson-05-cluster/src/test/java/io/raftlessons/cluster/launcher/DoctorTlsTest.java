package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.launcher.Commands.Result;
import io.raftlessons.cluster.security.CertificateAuthority;
import io.raftlessons.cluster.security.CertificateAuthority.Identity;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Asks a node whose certificate the command does not accept. */
class DoctorTlsTest {
  private static final String CLUSTER = "shop";

  private final Instant now = Instant.now();

  @ParameterizedTest
  @CsvSource({
    "node-1.shop,  -2, -1, true,  the TLS certificate has expired,      Replace certificates",
    "127.0.0.1,    -2, -1, true,  the TLS certificate has expired,      Replace certificates",
    "node-1.shop,   1,  2, true,  the TLS certificate is not yet valid, Correct the clock",
    "127.0.0.1,     1,  2, true,  the TLS certificate is not yet valid, Correct the clock",
    "node-1.shop,  -1,  1, false, has an unknown authority,             RAFT_TLS__CA_FILE",
    "node-1.other, -1,  1, true,  has the wrong name,                   RAFT_CLUSTER_NAME"
  })
  void failedHandshakeIsNamedWithAWarningAgainstRestarts(
      String name,
      int fromDay,
      int untilDay,
      boolean trusted,
      String reason,
      String advice,
      @TempDir Path data)
      throws Exception {
    CertificateAuthority authority = authority();
    Commands commands = new Commands(data);
    commands.environment.put(Settings.CLUSTER_NAME.variable(), CLUSTER);
    commands.environment.put(
        Settings.CA_FILE.variable(), write(trusted ? authority : authority(), data).toString());
    HttpsServer node = serve(authority.issue("node", List.of(name), day(fromDay), day(untilDay)));
    try {
      for (String command : List.of("doctor", "status")) {
        Result result =
            commands.run(command, "--admin", "https://127.0.0.1:" + node.getAddress().getPort());
        assertThat(result.code()).isEqualTo(1);
        assertThat(result.err())
            .contains(reason, advice)
            .containsIgnoringCase("do not restart")
            .doesNotContain("no node answers");
      }
    } finally {
      node.stop(0);
    }
  }

  private Instant day(int fromNow) {
    return now.plus(Duration.ofDays(fromNow));
  }

  private CertificateAuthority authority() {
    return CertificateAuthority.create(CLUSTER, day(-9), day(9));
  }

  private static Path write(CertificateAuthority authority, Path directory) throws Exception {
    return Files.writeString(
        directory.resolve("ca.pem"),
        "-----BEGIN CERTIFICATE-----\n"
            + Base64.getMimeEncoder().encodeToString(authority.own().certificate().getEncoded())
            + "\n-----END CERTIFICATE-----\n");
  }

  private static HttpsServer serve(Identity own) throws Exception {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry("node", own.key(), new char[0], new Certificate[] {own.certificate()});
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, new char[0]);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), null, null);
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    server.start();
    return server;
  }
}
