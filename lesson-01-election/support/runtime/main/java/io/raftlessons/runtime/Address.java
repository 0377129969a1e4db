package io.raftlessons.runtime;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;

/**
 * The address at which a server listens: a host name or IP address (IPv6 in brackets) and a port
 * from 1 to 65535.
 */
public record Address(String host, int port) {
  private static final int MAX_LENGTH = 300;

  /**
   * Parses an address.
   *
   * @throws IllegalArgumentException if the text does not have the form "host:port"; a host name
   *     must not contain an underscore
   */
  public static Address parse(String text) {
    return of(text)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "not an address of the form host:port: "
                        + text.substring(0, Math.min(text.length(), MAX_LENGTH))));
  }

  /** Returns the address; empty if {@link #parse} would refuse the text. */
  static Optional<Address> of(String text) {
    if (text.length() > MAX_LENGTH) {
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

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
