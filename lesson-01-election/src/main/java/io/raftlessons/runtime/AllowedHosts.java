package io.raftlessons.runtime;

import java.util.Collection;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The host names under which clients may call an unprotected HTTP port on the loopback address.
 *
 * <p>The owner of a web page can let the page's name resolve to this machine (DNS rebinding). The
 * browser then lets the page read the answers, and only the header {@code Host} shows the foreign
 * name. No stranger controls an IP address or {@code localhost} in this way. Immutable.
 *
 * @hidden
 */
@Internal
public final class AllowedHosts {
  /** The environment variable that lists further names, separated by commas. */
  public static final String VARIABLE = "RAFT_ALLOWED_HOSTS";

  private static final Pattern IP_ADDRESS = Pattern.compile("[0-9.]+|\\[[^\\[\\]]+]");

  /** The names in lower case, without a dot at the end. */
  private final Set<String> names = new TreeSet<>(Set.of("localhost", "host.docker.internal"));

  /**
   * @param further the names that are allowed besides those of every machine
   */
  public AllowedHosts(Collection<String> further) {
    further.forEach(name -> names.add(hostOf(name)));
  }

  /**
   * Returns why a request is refused, and what to do; empty if the request is allowed.
   *
   * @param header the value of the header {@code Host}; null if it is missing, which it never is in
   *     the request of a browser
   */
  public Optional<String> refusal(@Nullable String header) {
    String host = header == null ? "" : hostOf(header);
    if (host.isEmpty()
        || names.contains(host)
        || host.endsWith(".localhost")
        || IP_ADDRESS.matcher(host).matches()) {
      return Optional.empty();
    }
    return Optional.of(
        "this server refuses the host name '"
            + host
            + "', because a web page may be using it. Call the server as localhost. If the name is that of your proxy, add it to "
            + VARIABLE);
  }

  /** Returns a host in lower case, without its port and without a dot at the end. */
  private static String hostOf(String authority) {
    String host = authority.trim().toLowerCase(Locale.ROOT);
    int colon = host.lastIndexOf(':');
    if (colon > host.lastIndexOf(']')) {
      host = host.substring(0, colon);
    }
    return host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
  }
}
