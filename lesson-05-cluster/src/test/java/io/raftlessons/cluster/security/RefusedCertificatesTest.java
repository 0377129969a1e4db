package io.raftlessons.cluster.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlessons.cluster.http.RequestFailure;
import io.raftlessons.cluster.security.CertificateAuthority.Identity;
import io.raftlessons.runtime.PeerTls;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.X509TrustManager;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the causes that nodes, commands and the library name when they refuse a certificate. */
class RefusedCertificatesTest {
  private static final String INTERMEDIATE = "lacks an intermediate certificate";

  private final Instant from = Instant.now().minus(Duration.ofDays(2));
  private final Instant until = from.plus(Duration.ofDays(4));
  private final CertificateAuthority root = CertificateAuthority.create("root", from, until);

  /** The JDK's trust manager, which a program may give to {@link PeerTls}. */
  private X509TrustManager ofLibrary;

  private X509TrustManager ofNode;

  @BeforeEach
  void trustTheRoot(@TempDir Path directory) throws Exception {
    Path file =
        Files.writeString(directory.resolve("ca.pem"), PemFiles.text(root.own().certificate()));
    ofLibrary = ClusterTls.signedBy(file);
    ofNode = new ClusterTrust(ClusterTls.signedBy(file), "test");
  }

  @Test
  void chainWithoutItsIntermediateIsRefusedWithThatCause() throws Exception {
    Identity intermediate = intermediate(true, until);
    X509Certificate node = nodeOf(new CertificateAuthority(intermediate));

    assertThat(reasons(node)).allSatisfy(reason -> assertThat(reason).contains(INTERMEDIATE));
    X509Certificate[] complete = {node, intermediate.certificate()};
    assertThatCode(() -> ofNode.checkServerTrusted(complete, "UNKNOWN")).doesNotThrowAnyException();
  }

  @Test
  void otherAuthorityWithTheSameNameIsNotTakenForAMissingIntermediate() {
    assertOnlyCause(
        "Another CA", reasons(nodeOf(CertificateAuthority.create("root", from, until))));
  }

  @Test
  void nodeNamesTheUnknownRootAtTheEndOfAChain() {
    CertificateAuthority other = CertificateAuthority.create("other", from, until);

    assertThat(PeerTls.failure(refusal(ofNode, nodeOf(other), other.own().certificate())))
        .contains("CN=other", "Another CA")
        .doesNotContain(INTERMEDIATE);
  }

  @Test
  void expiredIntermediateIsReportedAsExpired() throws Exception {
    Identity expired = intermediate(true, from.plus(Duration.ofDays(1)));

    assertOnlyCause(
        "has expired", reasons(nodeOf(new CertificateAuthority(expired)), expired.certificate()));
  }

  @Test
  void intermediateThatIsNoAuthorityIsReportedAsSuch() throws Exception {
    Identity plain = intermediate(false, until);

    assertOnlyCause(
        "CA:TRUE", reasons(nodeOf(new CertificateAuthority(plain)), plain.certificate()));
  }

  @Test
  void certificateOnlyForClientsIsReportedWithItsKeyUsage() throws Exception {
    ExtendedKeyUsage clients = new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth);

    assertOnlyCause(
        "serverAuth", reasons(signed(Extension.extendedKeyUsage, clients, until).certificate()));
  }

  private static void assertOnlyCause(String cause, List<String> reasons) {
    assertThat(reasons)
        .allSatisfy(reason -> assertThat(reason).contains(cause).doesNotContain(INTERMEDIATE));
  }

  /** Returns the messages of a node, of the library's transport, and of a command. */
  private List<String> reasons(X509Certificate... chain) {
    return List.of(
        PeerTls.failure(refusal(ofNode, chain)),
        PeerTls.failure(refusal(ofLibrary, chain)),
        RequestFailure.of(refusal(ofNode, chain)).reason());
  }

  private static Throwable refusal(X509TrustManager trust, X509Certificate... chain) {
    Throwable refused = catchThrowable(() -> trust.checkServerTrusted(chain, "UNKNOWN"));
    return new SSLHandshakeException(refused.getMessage()).initCause(refused);
  }

  private X509Certificate nodeOf(CertificateAuthority issuer) {
    return issuer.issue("node-1", List.of("node-1.test"), from, until).certificate();
  }

  private Identity intermediate(boolean isAuthority, Instant end) throws Exception {
    return signed(Extension.basicConstraints, new BasicConstraints(isAuthority), end);
  }

  /** Returns a certificate with one chosen extension, which the root has signed. */
  private Identity signed(ASN1ObjectIdentifier extension, ASN1Encodable value, Instant end)
      throws Exception {
    KeyPair keys = KeyPairGenerator.getInstance("EC").generateKeyPair();
    var content =
        new JcaX509v3CertificateBuilder(
                root.own().certificate(),
                BigInteger.TWO,
                Date.from(from),
                Date.from(end),
                CertificateAuthority.subject("signed"),
                keys.getPublic())
            .addExtension(extension, false, value)
            .addExtension(
                Extension.subjectKeyIdentifier,
                false,
                new JcaX509ExtensionUtils().createSubjectKeyIdentifier(keys.getPublic()));
    var signer = new JcaContentSignerBuilder("SHA256withECDSA").build(root.own().key());
    return new Identity(
        keys.getPrivate(), new JcaX509CertificateConverter().getCertificate(content.build(signer)));
  }
}
