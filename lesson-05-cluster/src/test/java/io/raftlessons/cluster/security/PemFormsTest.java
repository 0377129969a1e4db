package io.raftlessons.cluster.security;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Named.named;

import com.google.common.primitives.Bytes;
import io.raftlessons.cluster.security.CertificateAuthority.Identity;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.function.UnaryOperator;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.jcajce.provider.asymmetric.ec.KeyPairGeneratorSpi;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads keys and certificates in the forms that common tools write. */
class PemFormsTest {
  private static final Instant FROM = Instant.parse("2030-01-01T00:00:00Z");
  private static final Instant UNTIL = Instant.parse("2031-01-01T00:00:00Z");
  private static final CertificateAuthority ROOT = CertificateAuthority.create("root", FROM, UNTIL);
  private static final Identity NODE = ROOT.issue("node", List.of("node"), FROM, UNTIL);

  private final X509Certificate[] chain = {NODE.certificate(), ROOT.own().certificate()};
  private final String key = PemFiles.text(NODE.key());
  private final String own = PemFiles.text(chain[0]);
  private final String issuer = PemFiles.text(chain[1]);

  @TempDir Path directory;

  static List<Named<UnaryOperator<String>>> layouts() {
    return List.of(
        named("unchanged", block -> block),
        named("byte-order mark", block -> "\uFEFF" + block),
        named("CRLF", block -> block.replace("\n", "\r\n")),
        named("indented", block -> block.indent(4)),
        named("one line", block -> block.replace('\n', ' ')),
        named("no last line break", String::strip),
        named("no padding", block -> block.replace("=", "")),
        named("attributes", block -> "Bag Attributes\n    friendlyName: node\n" + block));
  }

  @ParameterizedTest
  @MethodSource("layouts")
  void keyAndChainAreReadFromTwoFilesOrFromOne(UnaryOperator<String> layout) throws IOException {
    String certificates = layout.apply(own) + layout.apply(issuer);
    assertHasKey(saved(layout.apply(key)));
    assertThat(PemFiles.chain(saved(certificates))).containsExactly(chain);
    assertHasKeyAndChain(saved(layout.apply(key) + certificates));
    assertHasKeyAndChain(saved(certificates + layout.apply(key)));
  }

  @Test
  void fileInUtf16IsRead() throws IOException {
    assertHasKeyAndChain(saved(("\uFEFF" + key + own + issuer).getBytes(UTF_16LE)));
  }

  @Test
  void keyInSec1IsReadAfterItsParameters() throws IOException {
    BigInteger secret = ((ECPrivateKey) NODE.key()).getS();
    var curve = SECObjectIdentifiers.secp256r1;
    var sec1 = new org.bouncycastle.asn1.sec.ECPrivateKey(256, secret, curve);
    String parameters = PemFiles.text("EC PARAMETERS", curve.getEncoded());
    assertHasKeyAndChain(
        saved(parameters + PemFiles.text("EC PRIVATE KEY", sec1.getEncoded()) + own + issuer));
  }

  @Test
  void keyInPkcs1IsRead() throws Exception {
    KeyPair keys = KeyPairGenerator.getInstance("RSA").generateKeyPair();
    X509Certificate certificate = certificateOf(keys);
    StringWriter pkcs1 = new StringWriter();
    try (JcaPEMWriter writer = new JcaPEMWriter(pkcs1)) {
      writer.writeObject(keys.getPrivate());
    }

    assertThat(pkcs1.toString()).contains("BEGIN RSA PRIVATE KEY");
    assertThat(PemFiles.key(saved(pkcs1.toString()), certificate)).isEqualTo(keys.getPrivate());
  }

  @Test
  void keyIsFoundAfterUnusableKeys() throws IOException {
    String encrypted = PemFiles.text("ENCRYPTED PRIVATE KEY", new byte[9]);
    assertHasKey(saved(encrypted + commentedOut(PemFiles.text(ROOT.own().key())) + key));
  }

  @Test
  void certificatesInDerAndPkcs7AreRead() throws Exception {
    assertThat(PemFiles.certificates(saved(chain[1].getEncoded()))).containsExactly(chain[1]);
    byte[] pkcs7 =
        CertificateFactory.getInstance("X.509")
            .generateCertPath(List.of(chain))
            .getEncoded("PKCS7");
    assertThat(PemFiles.certificates(saved(pkcs7))).containsExactlyInAnyOrder(chain);
    assertThat(PemFiles.certificates(saved("\uFEFF" + PemFiles.text("PKCS7", pkcs7))))
        .containsExactlyInAnyOrder(chain);
    assertThat(PemFiles.certificates(saved(PemFiles.text("PKCS #7 SIGNED DATA", pkcs7))))
        .containsExactlyInAnyOrder(chain);
  }

  @Test
  void certificateThatIsCommentedOutIsNeverTrusted() throws IOException {
    assertThat(PemFiles.certificates(saved(own + commentedOut(issuer)))).containsExactly(chain[0]);
    assertThat(PemFiles.certificates(saved(key + own + commentedOut(issuer))))
        .containsExactly(chain[0]);
  }

  @ParameterizedTest
  @ValueSource(strings = {"#", "  ## ", "; ", "// ", "# old: ", "# Åland: "})
  void certificateWhoseFirstLineIsCommentedOutIsNeverTrusted(String comment) throws IOException {
    assertThat(PemFiles.certificates(saved(own + comment + issuer))).containsExactly(chain[0]);
    assertThat(PemFiles.certificates(saved(comment + issuer + own))).containsExactly(chain[0]);
  }

  @ParameterizedTest
  @ValueSource(strings = {"#", "  ## ", "; ", "// ", "# old: ", "\uFEFF# "})
  void commentBetweenTwoMarkersOfOneLineIsRefused(String comment) throws IOException {
    String joined = own.strip() + comment + issuer;
    for (Path file : List.of(saved(joined), saved(joined.replace('\n', ' ')))) {
      assertThatThrownBy(() -> PemFiles.certificates(file))
          .hasMessageContainingAll("a comment between END and BEGIN", "Start a new line");
    }
  }

  @Test
  void commentBeforeTheKeyOfAFlattenedFileIsIgnored() throws IOException {
    assertHasKeyAndChain(saved((own + issuer + "# The key\n" + key).replace('\n', ' ')));
  }

  @ParameterizedTest
  @ValueSource(strings = {"EC PARAMETERS", "DH PARAMETERS", "CERTIFICATE REQUEST", "X509 CRL"})
  void commentBeforeAnotherBlockOfAFlattenedFileIsIgnored(String label) throws IOException {
    String other = "-----BEGIN %1$s-----\nBggqhkjOPQMBBw==\n-----END %1$s-----\n".formatted(label);
    assertHasKeyAndChain(saved((own + issuer + "# The key\n" + other + key).replace('\n', ' ')));
  }

  @ParameterizedTest
  @ValueSource(strings = {"X509 CERTIFICATE", "ROOT-CA CERTIFICATE", "PKCS7"})
  void commentBeforeAnotherLabelOfCertificatesIsRefused(String label) throws IOException {
    Path file = saved(own.strip() + "# " + issuer.replace("CERTIFICATE", label));
    assertThatThrownBy(() -> PemFiles.certificates(file))
        .hasMessageContaining("a comment between END and BEGIN");
  }

  @Test
  void certificateWhoseMarkersLackADashIsNotSkipped() throws IOException {
    String damaged = issuer.replaceFirst("-\n", "\n").replace("-----END", "----END");
    Path file = saved(own + damaged);
    assertThatThrownBy(() -> PemFiles.certificates(file))
        .hasMessageContaining("cannot read certificate 2");
  }

  @Test
  void commentAfterAnEndMarkerEndsWithItsLine() throws IOException {
    assertThat(PemFiles.certificates(saved(own.strip() + "# The CA\n" + issuer)))
        .containsExactly(chain);
  }

  @Test
  void certificateThatIsCommentedOutInUtf16IsNeverTrusted() throws IOException {
    Path file = saved(("\uFEFF# " + issuer + own + "# " + issuer).getBytes(UTF_16LE));
    assertThat(PemFiles.certificates(file)).containsExactly(chain[0]);
  }

  @ParameterizedTest
  @ValueSource(strings = {" ", "    ", "\t", "> ", "-- ", "REM "})
  void indentedCertificateAmongRegularOnesIsNeverTrusted(String margin) throws IOException {
    String indented = issuer.replaceAll("(?m)^", margin);
    assertThat(PemFiles.certificates(saved(own + indented))).containsExactly(chain[0]);
    assertThat(PemFiles.certificates(saved(indented + own))).containsExactly(chain[0]);
  }

  @Test
  void indentedIssuerIsReadFromAFileWithAKey() throws IOException {
    assertHasKeyAndChain(saved(key + own + issuer.indent(4)));
  }

  @Test
  void fileWhoseOnlyLineIsACommentIsRefusedWithTheCause() throws IOException {
    Path file = saved(("# Our CAs\n" + own + issuer).replace('\n', ' '));
    assertThatThrownBy(() -> PemFiles.certificates(file))
        .hasMessageContainingAll("which are comments", "Start a new line");
  }

  @Test
  void commentThatNamesAMarkerIsIgnored() throws IOException {
    String comment = "# Each block starts with -----BEGIN CERTIFICATE-----\n";
    assertThat(PemFiles.certificates(saved(own + comment + issuer))).containsExactly(chain);
    assertThat(PemFiles.certificates(saved("\uFEFF# " + issuer + own))).containsExactly(chain[0]);
  }

  @ParameterizedTest
  @ValueSource(strings = {"CA CERT", "certificate", "CERTIFICATE CHAIN", "TRUSTED CERTIFICATE"})
  void listOfCertificatesIsReadUnderAnyLabel(String label) throws IOException {
    assertThat(PemFiles.certificates(saved(own.replace("CERTIFICATE", label) + issuer)))
        .containsExactly(chain);
  }

  @Test
  void certificateWithARenamedBeginMarkerIsNeverTrusted() throws IOException {
    String renamed = issuer.replace("BEGIN CERTIFICATE", "BEGIN DISABLED");
    assertThat(PemFiles.certificates(saved(own + renamed))).containsExactly(chain[0]);
  }

  @Test
  void unknownLabelIsSkippedInAFileWithOtherObjects() throws IOException {
    String renamed = issuer.replace("CERTIFICATE", "CERTIFICATE OLD");
    String revocations = PemFiles.text("X509 CRL", new byte[9]);
    assertThat(PemFiles.certificates(saved(key + own + renamed))).containsExactly(chain[0]);
    assertThat(PemFiles.certificates(saved(own + revocations + renamed))).containsExactly(chain[0]);
  }

  @Test
  void commentInShiftJisIsNotTakenForDer() throws IOException {
    Path file = saved(("# 2020の\n" + own).getBytes("Shift_JIS"));
    assertThat(PemFiles.certificates(file)).containsExactly(chain[0]);
  }

  @Test
  void mixtureOfPemAndDerIsRefusedWithTheCommandThatConvertsIt() throws Exception {
    Path file = saved(Bytes.concat(own.getBytes(UTF_8), chain[1].getEncoded()));
    assertThatThrownBy(() -> PemFiles.certificates(file))
        .hasMessageContaining("openssl x509 -inform DER");
  }

  @Test
  void truncatedCertificateIsNamed() {
    assertThatThrownBy(() -> PemFiles.certificates(saved(key + own + issuer.substring(0, 99))))
        .hasMessageContainingAll("certificate 2", "no END line");
  }

  @Test
  void keyInPlaceOfACertificateIsNotQuoted() throws IOException {
    Path file = saved(key.replace('\n', ' ') + "\n" + key);
    assertThatThrownBy(() -> PemFiles.certificates(file))
        .hasMessage(file + " contains no certificate")
        .hasNoCause();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-----BEGIN ENCRYPTED PRIVATE KEY-----\nc2VjcmV0\n-----END ENCRYPTED PRIVATE KEY-----",
        "-----BEGIN EC PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\nc2VjcmV0\n-----END EC PRIVATE KEY-----"
      })
  void encryptedKeyIsRefusedWithTheCommandThatConvertsIt(String encrypted) {
    assertThatThrownBy(() -> PemFiles.key(saved(encrypted), chain[0]))
        .hasMessageContainingAll("is encrypted", "openssl pkey")
        .hasMessageNotContaining("c2VjcmV0");
  }

  @Test
  void keyInDerIsRefusedWithTheCommandThatConvertsIt() {
    assertThatThrownBy(() -> PemFiles.key(saved(NODE.key().getEncoded()), chain[0]))
        .hasMessageContaining("openssl pkey -inform DER");
  }

  @Test
  void pkcs12FileIsRefusedWithTheCommandThatConvertsIt() throws Exception {
    char[] password = "secret".toCharArray();
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry("node", NODE.key(), password, chain);
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    store.store(content, password);
    Path file = saved(content.toByteArray());

    String[] advice = {file + " is a PKCS#12 file", "openssl pkcs12"};
    assertThatThrownBy(() -> PemFiles.certificates(file)).hasMessageContainingAll(advice);
    assertThatThrownBy(() -> PemFiles.key(file, chain[0])).hasMessageContainingAll(advice);
  }

  @Test
  void certificateWithTrustSettingsIsRefusedWithTheCommandThatConvertsIt() throws Exception {
    byte[] settings = new DERSequence(new DERSequence(KeyPurposeId.id_kp_serverAuth)).getEncoded();
    String trusted =
        PemFiles.text("TRUSTED CERTIFICATE", Bytes.concat(chain[1].getEncoded(), settings));
    assertThatThrownBy(() -> PemFiles.certificates(saved(key + trusted)))
        .hasMessageContaining("openssl x509");
  }

  @ParameterizedTest
  @CsvSource({"secp384r1, true", "secp521r1, true", "secp256k1, false", "secp224r1, false"})
  void keyIsReadOnlyIfTlsSupportsItsCurve(String curve, boolean isSupported) throws Exception {
    KeyPairGenerator generator = new KeyPairGeneratorSpi.EC();
    generator.initialize(new ECGenParameterSpec(curve));
    KeyPair keys = generator.generateKeyPair();
    Path file = saved(PemFiles.text(keys.getPrivate()));

    var reading = assertThatCode(() -> PemFiles.key(file, certificateOf(keys)));
    if (isSupported) {
      reading.doesNotThrowAnyException();
    } else {
      reading.hasMessageContaining("unsupported curve");
    }
  }

  private X509Certificate certificateOf(KeyPair keys) throws Exception {
    var signed =
        new JcaX509v3CertificateBuilder(
                chain[1],
                BigInteger.TWO,
                Date.from(FROM),
                Date.from(UNTIL),
                CertificateAuthority.subject("node"),
                keys.getPublic())
            .build(new JcaContentSignerBuilder("SHA256withECDSA").build(ROOT.own().key()));
    return new JcaX509CertificateConverter().getCertificate(signed);
  }

  private void assertHasKeyAndChain(Path file) {
    assertHasKey(file);
    assertThat(PemFiles.chain(file)).containsExactly(chain);
  }

  private void assertHasKey(Path file) {
    ECPrivateKey found = (ECPrivateKey) PemFiles.key(file, chain[0]);
    assertThat(found.getS()).isEqualTo(((ECPrivateKey) NODE.key()).getS());
  }

  private static String commentedOut(String block) {
    return block.replaceAll("(?m)^", "# ");
  }

  private Path saved(String text) throws IOException {
    return saved(text.getBytes(UTF_8));
  }

  private Path saved(byte[] content) throws IOException {
    return Files.write(Files.createTempFile(directory, "form", ".pem"), content);
  }
}
