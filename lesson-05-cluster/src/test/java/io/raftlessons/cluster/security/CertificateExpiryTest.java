package io.raftlessons.cluster.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of which certificates a node warns, and when. All certificates begin on day 0. */
class CertificateExpiryTest {
  private final CertificateAuthority root = CertificateAuthority.create("root", day(0), day(500));
  private final CertificateAuthority issuer = issued(root, "issuer", 700);
  private final CertificateAuthority node = issued(issuer, "node", 900);

  @ParameterizedTest
  @CsvSource({"365, 335", "90, 60", "60, 40", "6, 4"})
  void warningBeginsAtTheLastThirtyDaysOrAtTheLastThirdIfThatIsLater(int end, int begin) {
    var expiry = new CertificateExpiry(file(issued(root, "node", end)), file(root));

    assertThat(expiry.warnings(day(begin).minusSeconds(1))).isEmpty();
    assertOnlyWarning(expiry, begin, "of this node is valid until " + day(end), "CN=node");
    assertOnlyWarning(expiry, end + 1, "CN=node");
  }

  @Test
  void intermediateCertificateThatExpiresFirstIsNamed() {
    CertificateAuthority brief = issued(root, "brief", 100);
    var expiry = new CertificateExpiry(file(issued(brief, "node", 365), brief), file(root));

    assertOnlyWarning(expiry, 98, day(100).toString(), "certificate 2 (CN=brief)");
  }

  @Test
  void newIssuerForTwoDaysIsAProblemOnlyIfTheNodeExpectsALongerTime() {
    CertificateAuthority brief = issued(root, "brief", 2);
    var yearly = new CertificateExpiry(file(issued(brief, "node", 365), brief), file(root));
    var daily = new CertificateExpiry(file(issued(brief, "node", 1), brief), file(root));

    assertOnlyWarning(yearly, 0, "CN=brief");
    assertThat(daily.warnings(day(0))).isEmpty();
  }

  @Test
  void rootInBothFilesIsNamedOnce() {
    var expiry = new CertificateExpiry(file(node, issuer, root), file(root));

    assertOnlyWarning(expiry, 499, "certificate 3 (CN=root) in RAFT_TLS__CERTIFICATE_FILE");
  }

  @Test
  void rootInTheCaFileIsNamedWhereverTheIntermediateIs() {
    assertOnlyWarning(new CertificateExpiry(file(node, issuer), file(root)), 499, "CA (CN=root)");
    assertOnlyWarning(new CertificateExpiry(file(node), file(root, issuer)), 499, "CA (CN=root)");
  }

  @Test
  void otherAuthoritiesWithTheSameNameNeitherCauseNorHideAWarning() {
    CertificateAuthority earlier = CertificateAuthority.create("root", day(0), day(10));
    CertificateAuthority later = CertificateAuthority.create("root", day(0), day(999));
    var expiry = new CertificateExpiry(file(node, issuer), file(earlier, root, later));

    assertThat(expiry.warnings(day(9))).isEmpty();
    assertOnlyWarning(expiry, 499, day(500).toString());
  }

  @Test
  void renewedRootBesideTheOldOneEndsTheWarning() throws Exception {
    X509Certificate old = root.own().certificate();
    var renewed =
        new JcaX509v3CertificateBuilder(
                old,
                BigInteger.TWO,
                Date.from(day(0)),
                Date.from(day(999)),
                old.getSubjectX500Principal(),
                old.getPublicKey())
            .build(new JcaContentSignerBuilder("SHA256withECDSA").build(root.own().key()));
    X509Certificate[] trusted = {old, new JcaX509CertificateConverter().getCertificate(renewed)};

    assertThat(new CertificateExpiry(file(node, issuer), trusted).warnings(day(499))).isEmpty();
  }

  private static void assertOnlyWarning(CertificateExpiry expiry, int day, String... parts) {
    assertThat(expiry.warnings(day(day))).singleElement().asString().contains(parts);
  }

  private static CertificateAuthority issued(CertificateAuthority signer, String name, int end) {
    return new CertificateAuthority(signer.issue(name, List.of(name), day(0), day(end)));
  }

  private static X509Certificate[] file(CertificateAuthority... owners) {
    return Stream.of(owners).map(each -> each.own().certificate()).toArray(X509Certificate[]::new);
  }

  private static Instant day(int number) {
    return Instant.parse("2030-01-01T00:00:00Z").plus(Duration.ofDays(number));
  }
}
