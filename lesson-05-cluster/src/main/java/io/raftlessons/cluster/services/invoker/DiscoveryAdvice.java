package io.raftlessons.cluster.services.invoker;

import com.google.common.base.Throwables;
import io.raftlessons.runtime.CertificateProblem;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;

/** Tells the user what to do when a service does not deliver its manifest. */
final class DiscoveryAdvice {
  private DiscoveryAdvice() {}

  /** Returns the advice for an HTTP status other than 200. */
  static String forStatus(int status) {
    return switch (status) {
      case 401, 403, 407 ->
          "The service or a proxy demands credentials. Register it with \"additional_headers\" that contain them. A service that demands signed requests cannot be used";
      case 404, 405 ->
          "Check the port and the path: the uri must be the one at which the SDK serves its handlers";
      case 406, 415 -> "The SDK has no manifest that this server can read. Use a newer SDK";
      case 301, 302, 303, 307, 308 ->
          "This server follows no redirects. Register the address that the redirect leads to";
      case 429, 502, 503, 504 ->
          "The service is overloaded, or a proxy cannot reach it. Check that it runs, and try again";
      default -> "Look for the cause in the answer or in the log of the service";
    };
  }

  /** Returns the advice for a request without an answer; empty if its failure shows no cause. */
  static Optional<String> forFailure(IOException failure) {
    if (has(failure, ConnectException.class)) {
      return Optional.of("Start it first, and check that it listens at this address");
    }
    if (has(failure, SocketTimeoutException.class) || has(failure, NoRouteToHostException.class)) {
      return Optional.of("This node cannot reach the host. Check the address and the firewall");
    }
    if (has(failure, TimeoutException.class)) {
      return Optional.of("Check whether the service hangs, and whether this node can reach it");
    }
    return has(failure, SSLException.class) ? Optional.of(forTls(failure)) : Optional.empty();
  }

  private static String forTls(IOException failure) {
    return forCertificate(failure)
        .orElse(
            has(failure, CertificateException.class)
                ? "Check its certificate"
                : "The TLS handshake failed. If the service does not use TLS, register it with http://");
  }

  /** Returns the advice for a refused certificate; empty for any other failure. */
  static Optional<String> forCertificate(Throwable failure) {
    return CertificateProblem.of(failure)
        .map(
            problem ->
                problem.isAboutTrust()
                    ? "This node does not trust its certificate. %s: name that CA with --jvm-options=-Djavax.net.ssl.trustStore=FILE"
                        .formatted(problem.advice())
                    : problem.advice());
  }

  private static boolean has(Throwable failure, Class<? extends Throwable> type) {
    return Throwables.getCausalChain(failure).stream().anyMatch(type::isInstance);
  }
}
