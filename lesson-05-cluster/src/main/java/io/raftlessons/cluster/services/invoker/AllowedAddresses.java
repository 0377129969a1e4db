package io.raftlessons.cluster.services.invoker;

import io.raftlessons.cluster.services.ServiceCallException;
import io.raftlessons.runtime.Reasons;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.eclipse.jetty.util.Promise;
import org.eclipse.jetty.util.SocketAddressResolver;

/**
 * Resolves the hosts of services, and refuses forbidden addresses. The client connects to exactly
 * the addresses that were checked. Each connection is checked, because a name can get another
 * address after its registration.
 */
final class AllowedAddresses implements SocketAddressResolver {
  private final SocketAddressResolver resolver;

  AllowedAddresses(SocketAddressResolver resolver) {
    this.resolver = resolver;
  }

  @Override
  public void resolve(
      String host,
      int port,
      Map<String, Object> context,
      Promise<List<InetSocketAddress>> promise) {
    resolver.resolve(
        host, port, context, Promise.from(addresses -> check(addresses, promise), promise::failed));
  }

  private static void check(
      List<InetSocketAddress> addresses, Promise<List<InetSocketAddress>> promise) {
    try {
      for (InetSocketAddress address : addresses) {
        ServiceUri.checkAddress(address.getAddress());
      }
    } catch (ServiceCallException e) {
      promise.failed(new IOException(Reasons.of(e), e));
      return;
    }
    promise.succeeded(addresses);
  }
}
