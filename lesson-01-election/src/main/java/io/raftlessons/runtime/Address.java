package io.raftlessons.runtime;

import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.Optional;

/**
 * The address at which a server listens: a host name or IP address (IPv6 in brackets) and a port
 * from 1 to 65535.
 */
public record Address(String host, int port) {
  /**
   * Parses an address.
   *
   * @throws IllegalArgumentException if the text does not have the form "host:port". A host name
   *     has only ASCII letters, digits, hyphens and dots. The message names the fault
   */
  public static Address parse(String text) {
    return of(text).orElseThrow(() -> new IllegalArgumentException(refusal(text)));
  }

  /** Returns the message for a text that {@link #parse} refuses. */
  static String refusal(String text) {
    return "not an address of the form host:port (%s): %s"
        .formatted(
            AddressSyntax.explain(text),
            text.substring(0, Math.min(text.length(), AddressSyntax.MAX_LENGTH)));
  }

  /** Returns the address; empty if {@link #parse} would refuse the text. */
  static Optional<Address> of(String text) {
    if (text.length() > AddressSyntax.MAX_LENGTH) {
      return Optional.empty();
    }
    try {
      URI uri = new URI("raft://" + text);
      String host = uri.getHost();
      int port = uri.getPort();
      return host != null && port > 0 && port <= 65535 && text.equals(host + ":" + port)
          ? Optional.of(new Address(host, port))
          : Optional.empty();
    } catch (URISyntaxException e) {
      return Optional.empty();
    }
  }

  /** Returns a host as it is written in front of a port: an IPv6 address gets brackets. */
  public static String withBrackets(String host) {
    return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
  }

  /** Returns a host without the brackets of an IPv6 address. */
  public static String withoutBrackets(String host) {
    return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
  }

  /**
   * Returns whether a host stands for all addresses of a machine, like {@code 0.0.0.0} and {@code
   * [::]}. Asks no name server.
   */
  public static boolean isWildcard(String host) {
    if (!host.contains(":")) {
      return host.matches("0+(\\.0+){0,3}");
    }
    try {
      // The JDK parses a host in brackets, and never looks it up.
      return InetAddress.getByName(withBrackets(host)).isAnyLocalAddress();
    } catch (UnknownHostException malformed) {
      return false;
    }
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
