package io.raftlessons.cluster.security;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ConfigException;
import io.raftlessons.cluster.config.TlsFiles;
import io.raftlessons.runtime.CertificateProblem;
import io.raftlessons.runtime.PeerTls;
import io.raftlessons.runtime.Reasons;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/**
 * The certificate of a node, its private key, and the authority that signs the certificates of the
 * cluster's nodes. Immutable.
 */
public final class ClusterTls {
  private static final String[] VERSIONS = {"TLSv1.3", "TLSv1.2"};

  /** Protects the key in a key store that exists only in memory. */
  private static final char[] NO_PASSWORD = new char[0];

  private final PeerTls peers;
  private final KeyManager own;
  private final CertificateExpiry expiry;

  private ClusterTls(PeerTls peers, KeyManager own, CertificateExpiry expiry) {
    this.peers = peers;
    this.own = own;
    this.expiry = expiry;
  }

  /** Reads the files that the settings name, like {@link #read}; empty without a certificate. */
  public static Optional<ClusterTls> of(ClusterConfig config, String cluster) {
    return config
        .tls()
        .map(files -> read(cluster, ClusterConfig.nodeName(config.thisNode()), files));
  }

  /**
   * Reads PEM files.
   *
   * @param node the name of this node, such as "node-1"
   * @throws ConfigException if the other nodes would refuse this certificate, or a file is wrong
   */
  public static ClusterTls read(String cluster, String node, TlsFiles files) {
    X509Certificate[] chain = PemFiles.chain(files.certificate());
    KeyManager own = keyManager(chain, PemFiles.key(files.key(), chain[0]));
    ClusterTrust trust = new ClusterTrust(signedBy(files.authorities()), cluster);
    requireOwn(chain, node + "." + cluster, files.certificate());
    try {
      trust.checkServerTrusted(chain, "UNKNOWN");
      trust.checkClientTrusted(chain, "UNKNOWN");
      CertificateExpiry expiry =
          new CertificateExpiry(chain, PemFiles.certificates(files.authorities()));
      return new ClusterTls(new PeerTls(own, trust, cluster), own, expiry);
    } catch (CertificateException | SSLException e) {
      throw new ConfigException(
          "cannot use the certificate in %s with the authority in %s: %s"
              .formatted(files.certificate(), files.authorities(), Reasons.of(e)));
    }
  }

  /** Checks that a certificate is valid today and belongs to this node. */
  private static void requireOwn(X509Certificate[] chain, String name, Path file) {
    try {
      for (X509Certificate each : chain) {
        ClusterTrust.requireUnexpired(each);
        each.checkValidity();
      }
      Collection<String> names = PeerTls.dnsNames(chain[0]);
      if (names.stream().noneMatch(name::equalsIgnoreCase)) {
        throw new ConfigException(
            "the certificate in %s must contain the DNS name %s, but contains %s"
                .formatted(file, name, names));
      }
    } catch (CertificateException e) {
      String advice = CertificateProblem.of(e).map(problem -> ". " + problem.advice()).orElse("");
      throw new ConfigException(
          "the certificate in %s is not valid: %s%s".formatted(file, Reasons.of(e), advice));
    }
  }

  /** Returns a trust manager that accepts all certificates signed by the authorities in a file. */
  static X509ExtendedTrustManager signedBy(Path authority) {
    try {
      KeyStore store = emptyStore();
      for (X509Certificate each : PemFiles.certificates(authority)) {
        store.setCertificateEntry("authority-" + store.size(), each);
      }
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(store);
      return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    } catch (GeneralSecurityException | IOException e) {
      throw new ConfigException("cannot use the certificates in %s: %s".formatted(authority, e));
    }
  }

  static KeyManager keyManager(X509Certificate[] chain, PrivateKey key) {
    try {
      KeyStore store = emptyStore();
      store.setKeyEntry("node", key, NO_PASSWORD, chain);
      KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
      factory.init(store, NO_PASSWORD);
      return factory.getKeyManagers()[0];
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("this JDK cannot use the key: " + e, e);
    }
  }

  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }

  private static SSLContext context(KeyManager[] own, TrustManager[] trusted) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(own, trusted, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no TLS: " + e, e);
    }
  }

  /**
   * Returns the settings of an HTTP client for the admin ports. It has no certificate. It trusts
   * the nodes of the cluster on any host, and other servers of the same authority if their
   * certificate contains the host of the request. So commands also work through a proxy, and
   * without knowing the name of the cluster.
   *
   * @throws ConfigException if the file contains no certificate
   */
  public static SSLContext httpClient(String cluster, Path authority) {
    X509ExtendedTrustManager signed = signedBy(authority);
    ClusterTrust trust =
        new ClusterTrust(signed, cluster) {
          @Override
          public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
              throws CertificateException {
            if (isNode(chain[0])) {
              checkServerTrusted(chain, type);
            } else {
              signed.checkServerTrusted(chain, type, engine);
            }
          }
        };
    return context(new KeyManager[0], new TrustManager[] {trust});
  }

  /** Returns the settings for connections between nodes and for gRPC clients of nodes. */
  public PeerTls peers() {
    return peers;
  }

  /** Returns new settings for an HTTP server. Clients need no certificate. */
  public SslContextFactory.Server httpServer() {
    SslContextFactory.Server server = new SslContextFactory.Server();
    server.setSslContext(context(new KeyManager[] {own}, new TrustManager[0]));
    server.setIncludeProtocols(VERSIONS);
    return server;
  }

  public Instant validUntil() {
    return expiry.validUntil();
  }

  /** Returns a warning for each certificate that this node needs and that expires soon. */
  public List<String> problems(Instant now) {
    return expiry.warnings(now);
  }
}
