package io.raftlessons.cluster.services.invoker;

import io.raftlessons.cluster.services.ServiceCallException;
import io.raftlessons.runtime.AddressSyntax;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks the URIs under which users register services. */
final class ServiceUri {
  private static final int MAX_LENGTH = 1024;
  private static final int MAX_PORT = 65_535;

  /** The IPv6 address at which Amazon's machines get their credentials. It is not link-local. */
  private static final String CLOUD_CREDENTIALS = "fd00:ec2:0:0:0:0:0:254";

  /** The scheme of a URI, and its host, which may be an IPv6 address in brackets. */
  private static final Pattern HOST = Pattern.compile("[A-Za-z]++://(\\[[^\\]]*+\\]|[^:/?#]*+)");

  private ServiceUri() {}

  /**
   * Returns the URI in the form in which it is stored: with a lower-case host, and without a slash
   * at the end.
   *
   * @throws ServiceCallException if this server cannot or must not connect to the URI
   */
  static String normalize(String text) {
    if (text.length() > MAX_LENGTH) {
      throw refused("the uri has more than " + MAX_LENGTH + " characters: it has " + text.length());
    }
    URI uri;
    try {
      uri = new URI(withoutUnderscores(text.strip()));
    } catch (URISyntaxException e) {
      throw refused("the uri is invalid: " + e.getReason() + hostProblem(text));
    }
    String scheme = uri.getScheme() == null ? "" : uri.getScheme().toLowerCase(Locale.ROOT);
    if (!scheme.equals("http") && !scheme.equals("https")) {
      throw refused("the uri must be like http://host:port/path or https://host:port/path");
    }
    if (uri.getHost() == null || uri.getUserInfo() != null) {
      throw refused("the uri must have a host and no user name" + hostProblem(text));
    }
    if (uri.getQuery() != null || uri.getFragment() != null) {
      throw refused("the uri must end with the path");
    }
    String path = uri.getRawPath() == null ? "" : uri.getRawPath().replaceFirst("/+$", "");
    int port = uri.getPort() >= 0 ? uri.getPort() : scheme.equals("http") ? 80 : 443;
    if (port < 1 || port > MAX_PORT) {
      throw refused("the port of the uri must be between 1 and " + MAX_PORT);
    }
    String host = host(text.strip()).toLowerCase(Locale.ROOT);
    if (scheme.equals("https") && host.contains("_")) {
      throw refused(
          "TLS does not allow the underscore in " + host + ". Give the host another name");
    }
    return scheme + "://" + host + ":" + port + path;
  }

  /** Returns the fault of the host or the port in parentheses, or "" if they have none. */
  private static String hostProblem(String uri) {
    return AddressSyntax.urlProblem(withoutUnderscores(uri.strip()))
        .map(problem -> " (" + problem + ")")
        .orElse("");
  }

  /** Returns the host of a URI without a user name, or "" if the text has no host. */
  static String host(String uri) {
    Matcher host = HOST.matcher(uri);
    return host.lookingAt() ? host.group(1) : "";
  }

  /**
   * Returns the URI with a letter for each underscore of its host. Containers often have names with
   * underscores, but {@link URI} finds no host in such a name.
   */
  static String withoutUnderscores(String uri) {
    Matcher host = HOST.matcher(uri);
    return host.lookingAt()
        ? uri.substring(0, host.start(1))
            + host.group(1).replace('_', 'x')
            + uri.substring(host.end(1))
        : uri;
  }

  /**
   * Refuses addresses that only this machine's network can reach, such as the one at which clouds
   * serve a machine's credentials.
   */
  static void checkAddress(InetAddress address) {
    if (address.isLinkLocalAddress()
        || address.getHostAddress().equals(CLOUD_CREDENTIALS)
        || address.isAnyLocalAddress()
        || address.isMulticastAddress()) {
      throw refused("services must not have the address " + address.getHostAddress());
    }
  }

  private static ServiceCallException refused(String why) {
    return new ServiceCallException(400, why);
  }
}
