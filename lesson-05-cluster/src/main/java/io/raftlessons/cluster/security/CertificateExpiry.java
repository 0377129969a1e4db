package io.raftlessons.cluster.security;

import com.google.common.collect.Comparators;
import io.raftlessons.cluster.config.Settings;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Warns before a certificate expires on which a node depends. Immutable. */
final class CertificateExpiry {
  private static final Duration LONGEST_NOTICE = Duration.ofDays(30);

  /** The node's certificate and its issuers. The node starts only while all of them are valid. */
  private final X509Certificate[] chain;

  /**
   * The certificates in the CA file that lead to the node's certificate and are not in the chain.
   * The JDK ignores the expiry of a trusted certificate, but clients that use OpenSSL do not.
   */
  private final List<X509Certificate> authorities;

  /**
   * @param trusted all certificates in the CA file
   */
  CertificateExpiry(X509Certificate[] chain, X509Certificate[] trusted) {
    this.chain = chain;
    authorities = pathToRoot(chain, trusted);
    authorities.removeAll(Arrays.asList(chain));
  }

  /** Follows the issuers of the node's certificate. Prefers a trusted issuer, as a client does. */
  private static List<X509Certificate> pathToRoot(
      X509Certificate[] chain, X509Certificate[] trusted) {
    List<X509Certificate> path = new ArrayList<>();
    Optional<X509Certificate> next = Optional.of(chain[0]);
    while (next.isPresent() && !path.contains(next.get())) {
      X509Certificate last = next.get();
      path.add(last);
      next = issuerOf(last, trusted).or(() -> issuerOf(last, chain));
    }
    return path;
  }

  /** Returns the issuer that expires last, because a renewed CA may stand beside the old one. */
  private static Optional<X509Certificate> issuerOf(
      X509Certificate certificate, X509Certificate[] candidates) {
    return Arrays.stream(candidates)
        .filter(candidate -> hasSigned(candidate, certificate))
        .max(Comparator.comparing(CertificateExpiry::end));
  }

  private static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
    if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
      return false;
    }
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException otherKey) {
      return false;
    }
  }

  /** Returns when the node's own certificate expires. */
  Instant validUntil() {
    return end(chain[0]);
  }

  /** Returns a warning for each certificate that expires soon or has expired. */
  List<String> warnings(Instant now) {
    List<String> warnings = new ArrayList<>();
    for (int i = 0; i < chain.length; i++) {
      if (isDue(chain[i], now)) {
        warnings.add(
            "the TLS certificate of %s is valid until %s: replace it and restart this node. It is %s in %s"
                .formatted(
                    i == 0 ? "this node" : "an issuer",
                    end(chain[i]),
                    PemFiles.describe(chain, i),
                    Settings.CERTIFICATE_FILE.variable()));
      }
    }
    for (X509Certificate authority : authorities) {
      if (isDue(authority, now)) {
        warnings.add(
            "the TLS certificate of the CA (%s) is valid until %s, after which clients such as curl refuse this node: replace it at the clients and in %s, and restart this node (docs/operate/security.md)"
                .formatted(
                    authority.getSubjectX500Principal(),
                    end(authority),
                    Settings.CA_FILE.variable()));
      }
    }
    return warnings;
  }

  /**
   * Returns whether both the last 30 days and the last third of the validity have begun. An issuer
   * gets at least the notice of the node's certificate, whose validity shows how often the operator
   * expects to replace the files.
   */
  private boolean isDue(X509Certificate certificate, Instant now) {
    Duration validity = Comparators.max(validity(certificate), validity(chain[0]));
    Duration notice = Comparators.min(LONGEST_NOTICE, validity.dividedBy(3));
    return !now.plus(notice).isBefore(end(certificate));
  }

  private static Duration validity(X509Certificate certificate) {
    return Duration.between(certificate.getNotBefore().toInstant(), end(certificate));
  }

  private static Instant end(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant();
  }
}
