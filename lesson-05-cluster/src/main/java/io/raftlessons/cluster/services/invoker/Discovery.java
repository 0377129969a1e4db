package io.raftlessons.cluster.services.invoker;

import com.google.common.base.Throwables;
import com.google.common.hash.Hashing;
import io.raftlessons.cluster.log.RuleLevel;
import io.raftlessons.cluster.services.ServiceCallException;
import io.raftlessons.cluster.services.protocol.ProtocolVersion;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.text.TerminalText;
import io.raftlessons.runtime.Reasons;
import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/** Asks a service which handlers it has. Blocking. Thread-safe. */
public final class Discovery {
  private static final String ACCEPT =
      "application/vnd.restate.endpointmanifest.v5+json,"
          + " application/vnd.restate.endpointmanifest.v4+json,"
          + " application/vnd.restate.endpointmanifest.v3+json";

  /** How long a service may take to answer a discovery request. */
  private static final long TIMEOUT_MILLIS = 10_000;

  private static final long PROBE_MILLIS = 2_000;
  private static final int ID_BYTES = 8;

  /** The most characters that an error quotes from the body of a failed discovery. */
  private static final int MAX_QUOTED = 500;

  private final JettyServiceClient client;
  private final Supplier<RuleLevel> level;

  /**
   * @param level returns the rule level that all members know; called by any thread
   */
  public Discovery(JettyServiceClient client, Supplier<RuleLevel> level) {
    this.client = client;
    this.level = level;
  }

  /**
   * Returns a deployment with the services at its URI, as it is to be registered.
   *
   * @throws ServiceCallException if the URI is refused, or if there is no usable service
   */
  public Deployment discover(Deployment address) {
    String uri = ServiceUri.normalize(address.getUri());
    checkHeaders(address.getHeadersMap());
    JettyServiceClient.Answer answer;
    try {
      answer = client.get(uri + "/discover", address, ACCEPT, TIMEOUT_MILLIS);
    } catch (IOException e) {
      throw explained(e, uri, address);
    }
    if (answer.status() != 200) {
      throw new ServiceCallException(502, describe(uri, answer));
    }
    ProtocolVersion newest =
        level.get().isAtLeast(RuleLevel.V0_21) ? ProtocolVersion.V7 : ProtocolVersion.V6;
    Deployment.Builder found = Manifest.read(answer.body(), newest);
    return found
        .setId(idOf(uri))
        .setUri(uri)
        .setSdkVersion(answer.server())
        .putAllHeaders(address.getHeadersMap())
        .putAllMetadata(address.getMetadataMap())
        .setHttp11(answer.http11())
        .setRequestResponse(answer.http11() || found.getRequestResponse())
        .build();
  }

  private static String describe(String uri, JettyServiceClient.Answer answer) {
    String body = new String(answer.body(), StandardCharsets.UTF_8).strip();
    return String.format(
        Locale.ROOT,
        "%s/discover answered with HTTP status %d. %s%s",
        uri,
        answer.status(),
        DiscoveryAdvice.forStatus(answer.status()),
        body.isEmpty() ? "" : ". Its answer was: " + quoted(body));
  }

  /** Returns the beginning of a service's text as one line without control characters. */
  private static String quoted(String text) {
    String line = TerminalText.line(text);
    if (line.codePointCount(0, line.length()) <= MAX_QUOTED) {
      return line;
    }
    return line.substring(0, line.offsetByCodePoints(0, MAX_QUOTED)) + "...";
  }

  /** Returns the error for a request that got no answer. */
  private ServiceCallException explained(IOException failure, String uri, Deployment address) {
    for (Throwable cause : Throwables.getCausalChain(failure)) {
      if (cause instanceof ServiceCallException refusal) {
        return refusal;
      }
      if (cause instanceof UnknownHostException) {
        return new ServiceCallException(
            400,
            "the host %s is unknown to this node. Use a name or an address that all nodes can resolve"
                .formatted(ServiceUri.host(uri)));
      }
    }
    String advice =
        DiscoveryAdvice.forFailure(failure).orElseGet(() -> tryOtherVersion(uri, address));
    return new ServiceCallException(
        502, "no service answers at %s: %s. %s".formatted(uri, Reasons.of(failure), advice));
  }

  /** Asks a server that has accepted the connection with the other version of HTTP. */
  private String tryOtherVersion(String uri, Deployment address) {
    boolean http11 = !address.getHttp11();
    Deployment other = address.toBuilder().setHttp11(http11).build();
    JettyServiceClient.Answer answer;
    try {
      answer = client.get(uri + "/discover", other, ACCEPT, PROBE_MILLIS);
    } catch (IOException e) {
      return "The server answers neither HTTP/2 nor HTTP/1.1. Check the port, and whether the uri must begin with "
          + (uri.startsWith("https:") ? "http://" : "https://");
    }
    String advice =
        http11
            ? "The server speaks only HTTP/1.1, so register it with \"use_http_11\": true"
            : "The server speaks only HTTP/2, so register it without \"use_http_11\"";
    return answer.status() == 200
        ? advice
        : advice + ". With that version, " + describe(uri, answer);
  }

  private static void checkHeaders(Map<String, String> headers) {
    headers.forEach(
        (name, value) -> {
          if (!name.matches("[A-Za-z0-9!#$%&'*+.^_`|~-]+") || !value.matches("[ -~\\t]*")) {
            throw new ServiceCallException(
                400, "additional_headers has an invalid header: " + name);
          }
        });
  }

  /**
   * Returns an id that depends on the URI only, so a repeated registration finds the first one. It
   * has the form that Restate's tools expect: a version and 22 digits.
   */
  static String idOf(String uri) {
    String hash = Hashing.sha256().hashString(uri, StandardCharsets.UTF_8).toString();
    return "dp_1000000" + hash.substring(0, 2 * ID_BYTES);
  }
}
