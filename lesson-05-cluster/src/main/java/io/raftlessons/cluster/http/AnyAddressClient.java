package io.raftlessons.cluster.http;

import com.google.common.net.InetAddresses;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;

/**
 * Sends HTTP requests to an address of the host that works. The JDK's client uses only the first
 * address of a name, so this client puts another address into the URL if necessary. Thread-safe.
 */
final class AnyAddressClient {
  /** Looks up the addresses of a name, in the order of {@link InetAddress#getAllByName}. */
  interface Resolver {
    InetAddress[] resolve(String host) throws UnknownHostException;
  }

  /**
   * How a port is reached.
   *
   * @param authority replaces the host and the port in the URL
   */
  private record Route(HttpClient client, String authority) {}

  private final Supplier<HttpClient.Builder> builders;
  private final Resolver resolver;
  private final HttpClient client;

  /** The routes by the authority of the URL. A route is dropped when a request on it fails. */
  private final Map<String, Route> routes = new ConcurrentHashMap<>();

  /** The clients that verify a certificate for this name, although the URL has an address. */
  private final Map<String, HttpClient> namedClients = new ConcurrentHashMap<>();

  /**
   * @param builders returns a new builder with a connect timeout
   */
  AnyAddressClient(Supplier<HttpClient.Builder> builders, Resolver resolver) {
    this.builders = builders;
    this.resolver = resolver;
    client = builders.get().build();
  }

  /** Returns the JDK's client, which uses only the first address of a name. */
  HttpClient plain() {
    return client;
  }

  /** Sends a request. Cancelling the future aborts the request. */
  <T> CompletableFuture<HttpResponse<T>> send(HttpRequest request, BodyHandler<T> body) {
    URI uri = request.uri();
    if (InetAddresses.isUriInetAddress(uri.getHost()) || hasProxy(uri)) {
      return client.sendAsync(request, body);
    }
    CompletableFuture<HttpResponse<T>> answer = new CompletableFuture<>();
    route(request)
        .thenCompose(
            route -> {
              routes.put(uri.getRawAuthority(), route);
              var sent = route.client().sendAsync(via(route, request), body);
              answer.whenComplete((response, failure) -> sent.cancel(true));
              return sent;
            })
        .whenComplete(
            (response, failure) -> {
              if (failure == null) {
                answer.complete(response);
              } else {
                routes.remove(uri.getRawAuthority());
                answer.completeExceptionally(failure);
              }
            });
    return answer;
  }

  private static boolean hasProxy(URI uri) {
    ProxySelector proxies = ProxySelector.getDefault();
    return proxies != null && !proxies.select(uri).equals(List.of(Proxy.NO_PROXY));
  }

  private static HttpRequest via(Route route, HttpRequest request) {
    URI uri = request.uri();
    String query = uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery();
    return HttpRequest.newBuilder(request, (name, value) -> true)
        .uri(URI.create(uri.getScheme() + "://" + route.authority() + uri.getRawPath() + query))
        .build();
  }

  private CompletableFuture<Route> route(HttpRequest request) {
    Route known = routes.get(request.uri().getRawAuthority());
    return known != null
        ? CompletableFuture.completedFuture(known)
        : CompletableFuture.completedFuture(request)
            .thenComposeAsync(this::findRoute, AddressRace.THREADS);
  }

  private CompletableFuture<Route> findRoute(HttpRequest request) {
    URI uri = request.uri();
    Route byName = new Route(client, uri.getRawAuthority());
    List<InetAddress> addresses;
    try {
      addresses = List.of(resolver.resolve(uri.getHost()));
    } catch (UnknownHostException e) {
      return CompletableFuture.completedFuture(byName); // The JDK's client reports this failure.
    }
    if (addresses.size() == 1) {
      return CompletableFuture.completedFuture(byName);
    }
    Duration connect = client.connectTimeout().orElseThrow();
    Duration limit = request.timeout().filter(own -> own.compareTo(connect) < 0).orElse(connect);
    int port = AdminHttp.port(uri);
    return AddressRace.run(addresses, port, limit)
        .thenApply(
            address ->
                address.equals(addresses.get(0))
                    ? byName
                    : new Route(clientFor(uri), InetAddresses.toUriString(address) + ":" + port));
  }

  private HttpClient clientFor(URI uri) {
    return uri.getScheme().equals("https")
        ? namedClients.computeIfAbsent(uri.getHost(), this::namedClient)
        : client;
  }

  private HttpClient namedClient(String host) {
    SSLParameters tls = client.sslParameters();
    tls.setServerNames(List.of(new SNIHostName(host.replaceFirst("\\.$", ""))));
    return builders.get().sslParameters(tls).build();
  }
}
