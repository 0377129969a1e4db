package io.raftlessons.cluster.security;

import io.raftlessons.runtime.CertificateProblem;
import io.raftlessons.runtime.CertificateProblem.Refusal;
import io.raftlessons.runtime.PeerTls;
import io.raftlessons.runtime.Reasons;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.Date;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.security.auth.x500.X500Principal;

/**
 * Trusts the nodes of one cluster, on any host. The certificate of a node is signed by the
 * cluster's authority and contains the DNS name {@code node-N.CLUSTER}. The name matters because a
 * company's authority also signs certificates of other programs.
 */
class ClusterTrust extends X509ExtendedTrustManager {
  private final X509ExtendedTrustManager authority;
  private final String cluster;
  private final Pattern node;

  ClusterTrust(X509ExtendedTrustManager authority, String cluster) {
    this.authority = authority;
    this.cluster = cluster;
    node = Pattern.compile("node-[0-9]+\\." + Pattern.quote(cluster.toLowerCase(Locale.ROOT)));
  }

  private interface Check {
    void run() throws CertificateException;
  }

  /** Checks a certificate. The messages are for the logs of both ends. */
  private void require(X509Certificate[] chain, Check signature) throws CertificateException {
    X509Certificate certificate = chain[0];
    requireUnexpired(certificate);
    Date begin = certificate.getNotBefore();
    if (begin.after(new Date())) {
      throw new CertificateNotYetValidException("it is valid only from " + begin.toInstant());
    }
    try {
      signature.run();
    } catch (CertificateException e) {
      throw refusal(chain, e);
    }
    if (!isNode(certificate)) {
      throw new CertificateException(
          "it belongs to %s and not to a node of cluster %s, such as node-1.%s"
              .formatted(PeerTls.dnsNames(certificate), cluster, cluster));
    }
  }

  /** Adds the likely cause to a failure of the JDK's check. */
  private CertificateException refusal(X509Certificate[] chain, CertificateException failure) {
    Optional<CertificateProblem> problem = CertificateProblem.of(failure);
    if (problem.isEmpty()) {
      return failure;
    } else if (!problem.get().isAboutTrust()) {
      return new Refusal(Reasons.of(failure), problem.get(), failure);
    }
    X509Certificate last = chain[chain.length - 1];
    X500Principal issuer = last.getIssuerX500Principal();
    // A chain that ends with a root lacks no intermediate certificate.
    boolean isComplete = issuer.equals(last.getSubjectX500Principal());
    return new Refusal(
        "it is not signed by an authority of cluster %s, but by %s".formatted(cluster, issuer),
        isComplete ? CertificateProblem.OTHER_AUTHORITY : problem.get(),
        failure);
  }

  static void requireUnexpired(X509Certificate certificate) throws CertificateException {
    Date end = certificate.getNotAfter();
    if (end.before(new Date())) {
      throw new CertificateExpiredException("it expired on " + end.toInstant());
    }
  }

  /** Returns whether a certificate contains the name of a node. Does not check its signature. */
  final boolean isNode(X509Certificate certificate) throws CertificateException {
    return PeerTls.dnsNames(certificate).stream()
        .anyMatch(name -> node.matcher(name.toLowerCase(Locale.ROOT)).matches());
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    require(chain, () -> authority.checkClientTrusted(chain, type));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    require(chain, () -> authority.checkServerTrusted(chain, type));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    checkServerTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    checkServerTrusted(chain, type);
  }

  /**
   * Returns no issuer, so that clients always send their certificate. If this method named issuers,
   * a client with a wrong certificate would send none, and this server could not log what is wrong.
   */
  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
