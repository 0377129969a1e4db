package io.raftlessons.cluster.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.cluster.config.ConfigException;
import io.raftlessons.cluster.security.CertificateAuthority.Identity;
import io.raftlessons.cluster.text.OddTexts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OddPemFilesTest {
  @TempDir Path directory;

  private Identity identity;
  private Path file;

  @BeforeEach
  void issue() throws IOException {
    identity = new TestAuthority(directory, "test").issue("a", Instant.now().plusSeconds(60));
    file = Files.createTempFile(directory, "odd", ".pem");
  }

  private Path saved(String text) throws IOException {
    return Files.write(file, text.getBytes(ISO_8859_1));
  }

  @Test
  void anyKeyFileIsReadOrRefusedQuickly() {
    OddTexts.check(
        100_000,
        ConfigException.class,
        text -> PemFiles.key(saved(text), identity.certificate()),
        PemFiles.text(identity.key()));
  }

  @Test
  void anyCertificateFileIsReadOrRefusedQuickly() {
    OddTexts.check(
        100_000,
        ConfigException.class,
        text -> PemFiles.certificates(saved(text)),
        PemFiles.text(identity.certificate()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"CERTIFICATE", "PRIVATE KEY", "EC PRIVATE KEY", "RSA PRIVATE KEY"})
  void deeplyNestedBlockIsRefused(String label) throws IOException {
    saved(PemFiles.text(label, "0\u0080".repeat(100_000).getBytes(ISO_8859_1)));
    assertThatThrownBy(() -> PemFiles.certificates(file)).isInstanceOf(ConfigException.class);
    assertThatThrownBy(() -> PemFiles.key(file, identity.certificate()))
        .isInstanceOf(ConfigException.class);
  }

  /** Each pair of bytes opens an ASN.1 sequence of indefinite length. */
  @Test
  void deeplyNestedCertificateIsRefused() {
    OddTexts.checkOne(
        "0\u0080".repeat(100_000),
        ConfigException.class,
        text -> PemFiles.certificates(saved(text)));
  }
}
