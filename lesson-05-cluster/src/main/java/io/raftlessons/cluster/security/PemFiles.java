package io.raftlessons.cluster.security;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.raftlessons.cluster.config.ConfigException;
import io.raftlessons.cluster.config.SecurityFiles;
import io.raftlessons.runtime.Reasons;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;

/**
 * Reads and writes certificates and private keys in the PEM format. No message quotes anything from
 * a key file.
 */
final class PemFiles {
  private static final Pattern KEY =
      Pattern.compile("-----BEGIN PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END PRIVATE KEY-----");

  private static final Base64.Encoder LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});

  private PemFiles() {}

  /** Reads all certificates of a file, which must contain at least one. */
  static X509Certificate[] certificates(Path file) {
    byte[] content = SecurityFiles.read(file);
    Collection<? extends Certificate> found;
    try {
      found =
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(content));
    } catch (CertificateException e) {
      throw new ConfigException(file + " is not a PEM file with certificates: " + Reasons.of(e));
    } catch (StackOverflowError e) {
      // The JDK's parser calls itself for each level of nesting in the file, without a limit.
      throw new ConfigException(
          file + " is not a PEM file with certificates: it is nested too deeply");
    }
    if (found.isEmpty()) {
      throw new ConfigException(file + " contains no certificate");
    }
    return found.toArray(X509Certificate[]::new);
  }

  /**
   * Reads a certificate and the certificates of its issuers.
   *
   * @throws ConfigException if a certificate occurs twice, or is not followed by its issuer. The
   *     JDK's key store refuses such a chain without naming the certificate
   */
  static X509Certificate[] chain(Path file) {
    X509Certificate[] chain = certificates(file);
    for (int i = 1; i < chain.length; i++) {
      int first = Arrays.asList(chain).indexOf(chain[i]);
      if (first < i) {
        throw brokenChain(file, describe(chain, i) + " repeats " + describe(chain, first));
      }
      X500Principal issuer = chain[i - 1].getIssuerX500Principal();
      if (!issuer.equals(chain[i].getSubjectX500Principal())) {
        throw brokenChain(
            file,
            "%s is issued by %s, but followed by %s"
                .formatted(describe(chain, i - 1), issuer, describe(chain, i)));
      }
    }
    return chain;
  }

  private static String describe(X509Certificate[] chain, int index) {
    return "certificate " + (index + 1) + " (" + chain[index].getSubjectX500Principal() + ")";
  }

  private static ConfigException brokenChain(Path file, String fault) {
    return new ConfigException(
        "%s is not a certificate chain: %s. Put the node's certificate first, then each issuer once and in order, and remove all others"
            .formatted(file, fault));
  }

  /**
   * Reads the private key of a certificate.
   *
   * @throws ConfigException if the file is missing, or does not contain the key of this certificate
   */
  static PrivateKey key(Path file, X509Certificate certificate) {
    Matcher pem = KEY.matcher(new String(SecurityFiles.readSecret(file), US_ASCII));
    if (!pem.find()) {
      throw new ConfigException(
          file
              + " contains no private key in the format PKCS#8, BEGIN PRIVATE KEY. To convert a key:"
              + " openssl pkcs8 -topk8 -nocrypt -in OLD -out NEW");
    }
    PublicKey shown = certificate.getPublicKey();
    if (!shown.getAlgorithm().equals("RSA") && !shown.getAlgorithm().equals("EC")) {
      throw new ConfigException(
          "the certificate of %s has a key of type %s; use RSA or EC"
              .formatted(certificate.getSubjectX500Principal(), shown.getAlgorithm()));
    }
    try {
      byte[] key = Base64.getMimeDecoder().decode(pem.group(1));
      PrivateKey found =
          KeyFactory.getInstance(shown.getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(key));
      if (isPair(found, shown)) {
        return found;
      }
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      // The key is damaged or has another algorithm. The cause may quote it.
      throw keyMismatch(file, certificate);
    }
    throw keyMismatch(file, certificate);
  }

  private static ConfigException keyMismatch(Path file, X509Certificate certificate) {
    return new ConfigException(
        "the key in %s does not belong to the certificate of %s"
            .formatted(file, certificate.getSubjectX500Principal()));
  }

  /** Signs something with the private key and checks the signature with the public key. */
  private static boolean isPair(PrivateKey key, PublicKey shown) throws GeneralSecurityException {
    String algorithm = shown.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA";
    Signature signature = Signature.getInstance(algorithm);
    signature.initSign(key);
    signature.update((byte) 1);
    byte[] signed = signature.sign();
    signature.initVerify(shown);
    signature.update((byte) 1);
    return signature.verify(signed);
  }

  static String text(X509Certificate certificate) {
    try {
      return text("CERTIFICATE", certificate.getEncoded());
    } catch (CertificateException e) {
      throw new IllegalStateException(e);
    }
  }

  static String text(Key key) {
    return text("PRIVATE KEY", key.getEncoded());
  }

  private static String text(String what, byte[] content) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(what, LINES.encodeToString(content), what);
  }
}
