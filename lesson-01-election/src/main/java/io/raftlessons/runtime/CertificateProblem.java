package io.raftlessons.runtime;

import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.PKIXReason;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The likely cause of a refused certificate.
 *
 * @hidden
 */
@Internal
public enum CertificateProblem {
  EXPIRED(
      "The certificate or one in its chain has expired: renew it, or correct the clock of this machine"),
  NOT_YET_VALID(
      "The certificate or one in its chain is not yet valid: correct the clock of this machine or of the CA"),

  /** A missing intermediate certificate and an unknown CA look the same to the JDK. */
  UNKNOWN_ISSUER(
      "The chain probably lacks an intermediate certificate, which must follow the certificate in its file. Otherwise another CA has signed it"),
  OTHER_AUTHORITY("Another CA has signed the certificate, perhaps one with the same name"),
  ISSUER_IS_NO_AUTHORITY(
      "A certificate in the chain may not sign others: it needs CA:TRUE, keyCertSign and a sufficient path length"),
  WEAK_ALGORITHM("Java refuses an algorithm or a key size in the chain: issue a new certificate"),
  KEY_USAGE(
      "The certificate has the wrong key usage: it needs digitalSignature, and serverAuth for a server, clientAuth for a client, or both for a node"),
  WRONG_NAME("The certificate does not contain the host name or IP address of the URL"),
  NO_CLIENT_CERTIFICATE(
      "The server demands a client certificate, and the client has probably sent none");

  // The JDK has no types for these failures, so only their messages tell them apart.
  private static final Pattern ALGORITHM = Pattern.compile("(?i)algorithm constraints");
  private static final Pattern USAGE = Pattern.compile("(?i)key ?usage");
  private static final Pattern NAME = Pattern.compile("subject alternative|No name matching");
  private static final Pattern NO_CERTIFICATE =
      Pattern.compile("Empty client certificate chain|certificate_required|bad_certificate");

  /**
   * A refusal by a trust manager that has seen the chain. Its message contains the advice.
   *
   * @hidden
   */
  public static final class Refusal extends CertificateException {
    private static final long serialVersionUID = 1;

    private final CertificateProblem problem;

    public Refusal(String message, CertificateProblem problem, Throwable cause) {
      super(message + ". " + problem.advice, cause);
      this.problem = problem;
    }
  }

  private final String advice;

  CertificateProblem(String advice) {
    this.advice = advice;
  }

  /** Returns the cause as a sentence for the user, without a full stop at its end. */
  public String advice() {
    return advice;
  }

  /** Returns whether trusting another CA may solve the problem. */
  public boolean isAboutTrust() {
    return this == UNKNOWN_ISSUER || this == OTHER_AUTHORITY;
  }

  /** Returns the problem that a failure or one of its causes shows; empty if there is none. */
  public static Optional<CertificateProblem> of(@Nullable Throwable failure) {
    if (failure == null) {
      return Optional.empty();
    } else if (failure instanceof Refusal refusal) {
      return Optional.of(refusal.problem);
    }
    // The innermost cause is the most exact one.
    return of(failure.getCause()).or(() -> Optional.ofNullable(shownBy(failure)));
  }

  private static @Nullable CertificateProblem shownBy(Throwable failure) {
    if (failure instanceof CertificateExpiredException) {
      return EXPIRED;
    } else if (failure instanceof CertificateNotYetValidException) {
      return NOT_YET_VALID;
    } else if (failure instanceof CertPathBuilderException) {
      return UNKNOWN_ISSUER;
    } else if (failure instanceof CertPathValidatorException invalid) {
      return ofInvalidChain(invalid.getReason());
    } else if (failure instanceof CertificateException || failure instanceof SSLException) {
      return ofMessage(Reasons.of(failure));
    }
    return null;
  }

  private static @Nullable CertificateProblem ofInvalidChain(
      CertPathValidatorException.Reason reason) {
    if (reason == PKIXReason.NO_TRUST_ANCHOR || reason == BasicReason.INVALID_SIGNATURE) {
      return OTHER_AUTHORITY;
    } else if (reason == PKIXReason.NOT_CA_CERT
        || reason == PKIXReason.INVALID_KEY_USAGE
        || reason == PKIXReason.PATH_TOO_LONG) {
      return ISSUER_IS_NO_AUTHORITY;
    }
    return reason == BasicReason.ALGORITHM_CONSTRAINED ? WEAK_ALGORITHM : null;
  }

  private static @Nullable CertificateProblem ofMessage(String message) {
    if (ALGORITHM.matcher(message).find()) {
      return WEAK_ALGORITHM;
    } else if (USAGE.matcher(message).find()) {
      return KEY_USAGE;
    } else if (NAME.matcher(message).find()) {
      return WRONG_NAME;
    }
    return NO_CERTIFICATE.matcher(message).find() ? NO_CLIENT_CERTIFICATE : null;
  }
}
