package io.raftlessons.cluster.http;

import com.google.common.base.Throwables;
import io.raftlessons.cluster.http.AdminHttp.AnswerException;
import io.raftlessons.runtime.CertificateProblem;
import io.raftlessons.runtime.PeerTls;
import io.raftlessons.runtime.Reasons;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.List;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLHandshakeException;

/**
 * The reason why a request to an admin port has failed.
 *
 * @param reason the reason in words, for the user
 */
public record RequestFailure(Kind kind, String reason) {
  /** The key in the metadata of an error with which a node says that it waits for its cluster. */
  public static final String WAITING_NODE = "waiting_node";

  /** The kinds of failures that need different advice. */
  public enum Kind {
    /** The connection was refused or has ended. */
    NO_CONNECTION,
    /** The connection or its TLS handshake was not complete in time. */
    CONNECT_TIMEOUT,
    /** The node has accepted the connection, but has not answered in time. */
    SLOW,
    /** The node has answered with an error. */
    ERROR,
    /** The node has answered that it has no data, and waits for its cluster. */
    WAITING,
    EXPIRED,
    NOT_YET_VALID,
    /** The TLS settings or the URL of this command do not fit the node. */
    TLS_MISMATCH;

    /** Returns whether a node listens at the port, and may serve clients. */
    public boolean listens() {
      return this != NO_CONNECTION && this != CONNECT_TIMEOUT && this != WAITING;
    }
  }

  /** Explains the failure of a future of {@link AdminHttp}. */
  public static RequestFailure of(Throwable failure) {
    Throwable cause = failure.getCause() == null ? failure : failure.getCause();
    String message = Reasons.of(cause);
    if (cause instanceof AnswerException answer) {
      boolean waits = answer.metadata().containsKey(WAITING_NODE);
      return new RequestFailure(waits ? Kind.WAITING : Kind.ERROR, message);
    } else if (cause instanceof ConnectException) {
      return new RequestFailure(Kind.NO_CONNECTION, "no connection");
    } else if (cause instanceof HttpConnectTimeoutException) {
      return new RequestFailure(Kind.CONNECT_TIMEOUT, message);
    } else if (cause instanceof HttpTimeoutException || cause instanceof TimeoutException) {
      return new RequestFailure(Kind.SLOW, "request timed out");
    } else if (message.startsWith("parsing HTTP/1.1 status line")) {
      return mismatch("this port uses TLS: write https:// instead of http://");
    } else if (message.contains("SSL message")) {
      return mismatch("this port does not use TLS: write http:// instead of https://");
    }
    return ofHandshake(Throwables.getCausalChain(cause), message);
  }

  private static RequestFailure ofHandshake(List<Throwable> causes, String message) {
    // The dates come first, because the JDK wraps their exceptions in those of the authority.
    for (Throwable cause : causes) {
      if (cause instanceof CertificateExpiredException) {
        return new RequestFailure(
            Kind.EXPIRED, "the TLS certificate has expired: " + Reasons.of(cause));
      } else if (cause instanceof CertificateNotYetValidException) {
        return new RequestFailure(
            Kind.NOT_YET_VALID, "the TLS certificate is not yet valid: " + Reasons.of(cause));
      }
    }
    CertificateProblem problem = CertificateProblem.of(causes.get(0)).orElse(null);
    if (problem != null && problem.isAboutTrust()) {
      return mismatch(
          "its certificate has an unknown authority. %s: check that RAFT_TLS__CA_FILE names the ca.pem of the cluster"
              .formatted(problem.advice()));
    } else if (problem == CertificateProblem.WRONG_NAME) {
      return mismatch(
          "its certificate has the wrong name: it names neither this host nor a node of this cluster. Use a host name of the certificate, or set RAFT_CLUSTER_NAME to the name of the cluster");
    } else if (problem != null) {
      return mismatch("the TLS handshake failed. " + problem.advice());
    } else if (has(causes, SSLHandshakeException.class) && !PeerTls.wasInterrupted(causes.get(0))) {
      return mismatch("the TLS handshake failed: " + message);
    }
    return new RequestFailure(Kind.NO_CONNECTION, message);
  }

  private static boolean has(List<Throwable> causes, Class<?> type) {
    return causes.stream().anyMatch(type::isInstance);
  }

  private static RequestFailure mismatch(String reason) {
    return new RequestFailure(Kind.TLS_MISMATCH, reason);
  }
}
