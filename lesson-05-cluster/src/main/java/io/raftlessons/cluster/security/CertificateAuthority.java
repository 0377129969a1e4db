package io.raftlessons.cluster.security;

import io.raftlessons.runtime.Reasons;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/**
 * A certificate authority for test clusters. Signs X.509 certificates (RFC 5280) with keys on the
 * curve P-256.
 *
 * <p>The JDK has no public API for signing certificates, and {@code keytool} refuses DNS names with
 * an underscore, which names of clusters may contain.
 */
public final class CertificateAuthority {
  /** A certificate and its private key, which {@code toString} hides from logs. */
  public record Identity(PrivateKey key, X509Certificate certificate) {
    @Override
    public String toString() {
      return "Identity[" + certificate.getSubjectX500Principal() + "]";
    }
  }

  /** Only digits and dots, as in an IPv4 address, or a colon, as in an IPv6 address. */
  private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|.*:.*");

  private final Identity own;

  public CertificateAuthority(Identity own) {
    this.own = own;
  }

  public static CertificateAuthority create(String name, Instant from, Instant until) {
    KeyPair keys = newKeys();
    X500Principal subject = subject(name);
    X509Certificate certificate =
        sign(
            keys.getPrivate(),
            subject,
            subject,
            keys.getPublic(),
            from,
            until,
            (content, identifiers) ->
                content
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                    .addExtension(
                        Extension.keyUsage,
                        true,
                        new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign)));
    return new CertificateAuthority(new Identity(keys.getPrivate(), certificate));
  }

  public Identity own() {
    return own;
  }

  /**
   * Issues a certificate with a new key. A server may use it to accept and to open connections.
   *
   * @param hosts DNS names and IP addresses; not empty
   */
  public Identity issue(String name, List<String> hosts, Instant from, Instant until) {
    KeyPair keys = newKeys();
    GeneralName[] names =
        hosts.stream().map(CertificateAuthority::generalName).toArray(GeneralName[]::new);
    KeyPurposeId[] purposes = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
    X509Certificate certificate =
        sign(
            own.key(),
            own.certificate().getSubjectX500Principal(),
            subject(name),
            keys.getPublic(),
            from,
            until,
            (content, identifiers) ->
                content
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                    .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
                    .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names))
                    .addExtension(
                        Extension.authorityKeyIdentifier,
                        false,
                        identifiers.createAuthorityKeyIdentifier(own.certificate())));
    return new Identity(keys.getPrivate(), certificate);
  }

  /** Returns the subject of a certificate for this name, such as {@code CN=node-1}. */
  static X500Principal subject(String name) {
    return new X500Principal("CN=" + name);
  }

  private static KeyPair newKeys() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no keys on the curve P-256", e);
    }
  }

  private interface Extensions {
    void addTo(X509v3CertificateBuilder content, JcaX509ExtensionUtils identifiers)
        throws CertIOException, GeneralSecurityException;
  }

  private static X509Certificate sign(
      PrivateKey signer,
      X500Principal issuer,
      X500Principal subject,
      PublicKey key,
      Instant from,
      Instant until,
      Extensions extensions) {
    BigInteger serial = new BigInteger(127, new SecureRandom()).add(BigInteger.ONE);
    X509v3CertificateBuilder content =
        new JcaX509v3CertificateBuilder(
            issuer, serial, Date.from(from), Date.from(until), subject, key);
    try {
      JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
      content.addExtension(
          Extension.subjectKeyIdentifier, false, identifiers.createSubjectKeyIdentifier(key));
      extensions.addTo(content, identifiers);
      ContentSigner signature = new JcaContentSignerBuilder("SHA256withECDSA").build(signer);
      return new JcaX509CertificateConverter().getCertificate(content.build(signature));
    } catch (CertIOException | OperatorCreationException | GeneralSecurityException e) {
      throw new IllegalStateException("cannot sign a certificate: " + Reasons.of(e), e);
    }
  }

  /** Returns whether a certificate can contain this text as a host name or an IP address. */
  public static boolean isHost(String host) {
    return !ADDRESS.matcher(host).matches() || IPAddress.isValid(host);
  }

  private static GeneralName generalName(String host) {
    boolean isAddress = ADDRESS.matcher(host).matches();
    return new GeneralName(isAddress ? GeneralName.iPAddress : GeneralName.dNSName, host);
  }
}
