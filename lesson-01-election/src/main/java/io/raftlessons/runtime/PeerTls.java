package io.raftlessons.runtime;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.NotSslRecordException;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslClosedEngineException;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import java.net.SocketException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Mutual TLS for a {@link GrpcTransport}: both ends of each connection show a certificate. The
 * certificate of server ID contains the DNS name {@code ID.DOMAIN}. Host names and IP addresses do
 * not matter, so a server can move to another machine. Immutable.
 */
public final class PeerTls {
  private static final String[] VERSIONS = {"TLSv1.3", "TLSv1.2"};

  /** The type of a DNS name in {@link X509Certificate#getSubjectAlternativeNames}. */
  private static final int DNS_NAME = 2;

  /** The JDK has no types for these failures, so only their messages tell them from a refusal. */
  private static final Pattern INTERRUPTION =
      Pattern.compile("close_notify|user_canceled|terminated the handshake");

  private final SslContext server;
  private final SslContext client;
  private final String domain;

  /**
   * @param own the certificate of this server and its private key
   * @param cluster accepts the certificates of the cluster's servers on any host, and no others
   * @param domain the end of the DNS names, such as the name of the cluster
   * @throws SSLException if the JDK does not support TLS with these keys
   */
  public PeerTls(KeyManager own, X509ExtendedTrustManager cluster, String domain)
      throws SSLException {
    this.domain = domain;
    server = build(SslContextBuilder.forServer(own).clientAuth(ClientAuth.REQUIRE), cluster);
    client = build(SslContextBuilder.forClient().keyManager(own), cluster);
  }

  private static SslContext build(SslContextBuilder builder, X509ExtendedTrustManager cluster)
      throws SSLException {
    // Netty also has a native TLS library, but not for every system.
    return GrpcSslContexts.configure(builder, SslProvider.JDK)
        .protocols(VERSIONS)
        .trustManager(cluster)
        .build();
  }

  public SslContext server() {
    return server;
  }

  /** Returns the settings of a client that accepts any server of the cluster. */
  public SslContext client() {
    return client;
  }

  /**
   * Returns why the other end of a connection is not a certain server; null if it is that server,
   * or if the connection needs no TLS.
   *
   * @param connection the attributes of a call on the connection
   */
  static @Nullable String refusalReason(Optional<PeerTls> tls, Attributes connection, String id) {
    return tls.isPresent() ? tls.get().refusalReason(connection, id) : null;
  }

  private @Nullable String refusalReason(Attributes connection, String id) {
    SSLSession session = connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    if (session == null) {
      return "the connection has no TLS";
    }
    try {
      X509Certificate certificate = (X509Certificate) session.getPeerCertificates()[0];
      Collection<String> names = dnsNames(certificate);
      String name = id + "." + domain;
      return names.stream().anyMatch(name::equalsIgnoreCase)
          ? null
          : "the certificate belongs to " + String.join(", ", names) + ", not to " + name;
    } catch (SSLPeerUnverifiedException | CertificateParsingException e) {
      return "the certificate cannot be read: " + Reasons.of(e);
    }
  }

  /**
   * Returns why a TLS handshake failed; null if the connection ended for another reason, also if
   * the handshake {@linkplain #wasInterrupted was only interrupted}.
   *
   * @param cause the failure of the connection; null if there was none
   */
  public static @Nullable String failure(@Nullable Throwable cause) {
    String failure = null;
    for (Throwable each = cause; each != null; each = each.getCause()) {
      if (each instanceof NotSslRecordException) {
        return "it does not use TLS";
      }
      if (each instanceof CertificateException) {
        return "its certificate is not accepted: " + withLikelyCause(each);
      }
      if (each instanceof SSLException) {
        failure = "no TLS connection (" + withLikelyCause(each) + "), see the log at the other end";
      }
    }
    return wasInterrupted(cause) ? null : failure;
  }

  private static String withLikelyCause(Throwable failure) {
    String message = Reasons.of(failure);
    return failure instanceof CertificateProblem.Refusal
        ? message
        : CertificateProblem.of(failure)
            .map(cause -> message + ". " + cause.advice())
            .orElse(message);
  }

  /**
   * Returns whether a TLS connection has failed because it was closed or too slow, as when the
   * other end restarts. Such a failure says nothing about certificates or settings.
   */
  public static boolean wasInterrupted(@Nullable Throwable cause) {
    for (Throwable each = cause; each != null; each = each.getCause()) {
      if (each instanceof SslClosedEngineException
          || each instanceof SslHandshakeTimeoutException
          || each instanceof SocketException
          || INTERRUPTION.matcher(Reasons.of(each)).find()) {
        return true;
      }
    }
    return false;
  }

  /** Returns the DNS names of a certificate, sorted. */
  public static Collection<String> dnsNames(X509Certificate certificate)
      throws CertificateParsingException {
    Collection<String> names = new TreeSet<>();
    Collection<List<?>> all = certificate.getSubjectAlternativeNames();
    if (all != null) {
      for (List<?> name : all) {
        if (name.get(0).equals(DNS_NAME)) {
          names.add((String) name.get(1));
        }
      }
    }
    return names;
  }
}
