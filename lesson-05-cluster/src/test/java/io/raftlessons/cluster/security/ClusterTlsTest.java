package io.raftlessons.cluster.security;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.cluster.config.ConfigException;
import io.raftlessons.cluster.config.SecurityFiles;
import io.raftlessons.cluster.config.TlsFiles;
import io.raftlessons.cluster.security.CertificateAuthority.Identity;
import io.raftlessons.runtime.CapturedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which files a node refuses, and how it says so. */
class ClusterTlsTest {
  private static final Instant TOMORROW = Instant.now().plus(Duration.ofHours(20));

  @TempDir Path temporary;

  private TestAuthority authority;
  private Identity identity;
  private Path certificate;
  private Path key;

  @BeforeEach
  void prepare() throws IOException {
    authority = new TestAuthority(temporary, "test");
    identity = authority.issue("node-1.test", TOMORROW);
    certificate = temporary.resolve("certificate.pem");
    key = temporary.resolve("key.pem");
    SecurityFiles.create(certificate, "rw-r--r--", PemFiles.text(identity.certificate()));
    SecurityFiles.create(key, "rw-------", PemFiles.text(identity.key()));
  }

  private ClusterTls read(String cluster, String node) {
    return ClusterTls.read(cluster, node, new TlsFiles(authority.file(), certificate, key));
  }

  private void assertRefused(String message) {
    assertThatThrownBy(() -> read("test", "node-1"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message);
  }

  @Test
  void missingFileIsNamed() throws IOException {
    Files.delete(key);
    assertRefused("there is no file " + key);
  }

  @Test
  void fileWithoutACertificateIsRefused() throws IOException {
    Files.writeString(certificate, "hello\n");
    assertRefused(certificate + " is not a PEM file with certificates");
    Files.writeString(certificate, "");
    assertRefused(certificate + " contains no certificate");
  }

  @Test
  void certificateMayBeFollowedByItsAuthority() throws IOException {
    Files.writeString(certificate, Files.readString(authority.file()), APPEND);
    assertThatCode(() -> read("test", "node-1")).doesNotThrowAnyException();
  }

  @Test
  void unrelatedAuthorityInTheCertificateFileIsNamed() throws IOException {
    Path unrelated = new TestAuthority(temporary, "unrelated").file();
    Files.writeString(certificate, Files.readString(unrelated), APPEND);
    assertRefused(certificate + " is not a certificate chain");
    assertRefused("certificate 2 (CN=unrelated");
  }

  @Test
  void repeatedAuthorityInTheCertificateFileIsNamed() throws IOException {
    Files.writeString(certificate, Files.readString(authority.file()).repeat(2), APPEND);
    assertRefused(certificate + " is not a certificate chain: certificate 3 (CN=test");
    assertRefused("repeats certificate 2");
  }

  @Test
  void authorityBeforeTheCertificateIsRefusedWithTheRightOrder() throws IOException {
    String issuer = Files.readString(new TestAuthority(temporary, "root").file());
    Files.writeString(certificate, issuer + PemFiles.text(identity.certificate()));
    assertRefused("Put the node's certificate first");
  }

  @Test
  void keyOfAnotherCertificateIsRefused() throws IOException {
    Files.writeString(key, PemFiles.text(authority.issue("node-1.test", TOMORROW).key()));
    assertRefused("the key in " + key + " does not belong to the certificate");
  }

  @Test
  void keyOfAnotherTypeIsRefused() throws Exception {
    Files.writeString(
        key, PemFiles.text(KeyPairGenerator.getInstance("RSA").generateKeyPair().getPrivate()));
    assertRefused("the key in " + key + " does not belong to the certificate");
  }

  @Test
  void damagedKeyIsRefusedWithoutQuotingIt() throws IOException {
    Files.writeString(key, "-----BEGIN PRIVATE KEY-----\nc2VjcmV0\n-----END PRIVATE KEY-----\n");
    assertThatThrownBy(() -> read("test", "node-1"))
        .hasMessageContaining("does not belong")
        .hasMessageNotContaining("c2VjcmV0")
        .hasNoCause();
  }

  @Test
  void certificateOfAnotherNodeOrClusterIsRefused() {
    assertThatThrownBy(() -> read("test", "node-2"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("must contain the DNS name node-2.test, but contains [node-1.test]");
    assertThatThrownBy(() -> read("other", "node-1"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("must contain the DNS name node-1.other");
  }

  @Test
  void expiredCertificateIsRefused() {
    Identity expired = authority.issue("node-1.test", Instant.now().minus(Duration.ofHours(1)));
    assertThatThrownBy(() -> authority.read("node-1", expired))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("is not valid")
        .hasMessageContaining("it expired on 20")
        .hasMessageContaining("correct the clock");
  }

  @Test
  void certificateOfAnotherAuthorityIsRefused() throws IOException {
    Identity other = new TestAuthority(temporary, "test").issue("node-1.test", TOMORROW);
    assertThatThrownBy(() -> authority.read("node-1", other))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("it is not signed by an authority of cluster test");
  }

  @Test
  void keyThatOthersCanReadIsReported() throws IOException {
    try (CapturedLog log = new CapturedLog(SecurityFiles.class)) {
      read("test", "node-1");
      assertThat(log.events()).isEmpty();
      Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
      read("test", "node-1");
      assertThat(log.events())
          .singleElement()
          .asString()
          .contains("every user of this machine can read " + key);
    }
  }

  @Test
  void nodeWarnsOfItsCertificateAndOfItsAuthority() {
    ClusterTls tls = read("test", "node-1");
    assertThat(tls.problems(Instant.now())).isEmpty();
    assertThat(tls.problems(TOMORROW))
        .satisfiesExactly(
            own -> assertThat(own).contains("of this node is valid until " + tls.validUntil()),
            root -> assertThat(root).contains("of the CA (CN=test)"));
  }

  /** Certificates have two digits for the year until 2049, and four from 2050 on. */
  @Test
  void certificateMayExpireAfter2050() {
    for (String end : new String[] {"2049-12-31T23:59:59Z", "2050-01-01T00:00:00Z"}) {
      assertThat(authority.issue("node-1.test", Instant.parse(end)).certificate().getNotAfter())
          .isEqualTo(end);
    }
    assertThatCode(() -> identity.certificate().checkValidity()).doesNotThrowAnyException();
  }

  @Test
  void identityDoesNotShowItsKey() {
    assertThat(identity).hasToString("Identity[CN=test]");
  }
}
