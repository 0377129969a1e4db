package io.raftlessons.runtime;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Explains why a host, an address or a URL is unusable. {@link URI} decides which hosts are valid,
 * because the clients for gRPC, HTTP and S3 all depend on it. No method asks a name server.
 *
 * @hidden
 */
@Internal
public final class AddressSyntax {
  static final int MAX_LENGTH = 300;

  private static final int MAX_PORT = 65_535;
  private static final String PORT_RANGE = "the port must be a number from 1 to 65535";

  private static final Pattern FOREIGN_CHARACTER = Pattern.compile("[^A-Za-z0-9.:\\[\\]-]");
  private static final Pattern HYPHEN_AT_EDGE = Pattern.compile("(^|\\.)-|-(\\.|$)");
  private static final Pattern HOST_AND_PORT = Pattern.compile("(.*):([^:\\]]*)");
  private static final Pattern AUTHORITY = Pattern.compile("[A-Za-z]+://([^/?#]*)");

  private AddressSyntax() {}

  /** Returns what is wrong with a "host:port"; empty if {@link Address#parse} accepts it. */
  public static Optional<String> addressProblem(String address) {
    return Address.of(address).isPresent() ? Optional.empty() : Optional.of(explain(address));
  }

  /** Returns what is wrong with a host name or an IP address. IPv6 needs no brackets here. */
  public static Optional<String> hostProblem(String host) {
    return Address.of(Address.withBrackets(host) + ":1").isPresent()
        ? Optional.empty()
        : Optional.of(explainHost(host));
  }

  /** Returns what is wrong with the host or the port of a URL. The URL may omit the port. */
  public static Optional<String> urlProblem(String url) {
    Matcher authority = AUTHORITY.matcher(url);
    if (!authority.lookingAt()) {
      return Optional.of("a URL must begin with http:// or https://");
    }
    if (hasHostAndValidPort(authority.group())) {
      return Optional.empty();
    }
    String server = authority.group(1);
    return Optional.of(
        HOST_AND_PORT.matcher(server).matches() ? explain(server) : explainHost(server));
  }

  private static boolean hasHostAndValidPort(String url) {
    try {
      URI uri = new URI(url);
      return uri.getHost() != null && uri.getPort() != 0 && uri.getPort() <= MAX_PORT;
    } catch (URISyntaxException e) {
      return false;
    }
  }

  /** Returns the first fault of a "host:port" that is known to be invalid. */
  static String explain(String address) {
    if (address.length() > MAX_LENGTH) {
      return "it is longer than " + MAX_LENGTH + " characters";
    }
    Optional<String> foreign = foreignCharacter(address);
    if (foreign.isPresent()) {
      return foreign.get();
    }
    Matcher parts = HOST_AND_PORT.matcher(address);
    if (!parts.matches()) {
      return "the port is missing";
    }
    String host = parts.group(1);
    if (host.contains(":") && !host.startsWith("[")) {
      return "write IPv6 in brackets, as in [::1]:7001";
    }
    return hostProblem(host).orElse(PORT_RANGE + ", without a leading zero");
  }

  /** Returns the first fault of a host that is known to be invalid. */
  private static String explainHost(String host) {
    Optional<String> foreign = foreignCharacter(host);
    if (foreign.isPresent()) {
      return foreign.get();
    } else if (host.isEmpty()) {
      return "the host is missing";
    } else if (host.length() >= MAX_LENGTH - 1) {
      return "the host is too long";
    } else if (host.contains(":")) {
      return "a host with ':' must be a valid IPv6 address, without a port";
    } else if (host.contains("[") || host.contains("]")) {
      return "only an IPv6 address may have '[' and ']'";
    } else if (host.startsWith(".") || host.contains("..")) {
      return "each '.' in a host name must follow a letter or a digit";
    } else if (HYPHEN_AT_EDGE.matcher(host).find()) {
      return "no part of a host name may begin or end with '-'";
    } else if (host.matches("[0-9.]+")) {
      return "an IPv4 address must be four numbers from 0 to 255, with a '.' only between them";
    }
    return "the last part of a host name with a '.' must begin with a letter, not with a digit";
  }

  private static Optional<String> foreignCharacter(String text) {
    Matcher foreign = FOREIGN_CHARACTER.matcher(text);
    if (!foreign.find()) {
      return Optional.empty();
    }
    return Optional.of(
        describe(text.codePointAt(foreign.start()))
            + " is not allowed: a host name has only ASCII letters, digits, '-' and '.'");
  }

  /** Adds the code of a character that may be invisible or look like another one. */
  private static String describe(int character) {
    if (character == '_') {
      return "the underscore '_'";
    } else if (character == ' ') {
      return "the blank ' '";
    }
    String shown =
        Character.isISOControl(character) ? "" : " '" + Character.toString(character) + "'";
    boolean isPlain = character > ' ' && character <= '~';
    String code = isPlain ? "" : String.format(Locale.ROOT, " (U+%04X)", character);
    return "the character" + shown + code;
  }
}
