package io.raftlessons.cluster.services.invoker;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.services.ServiceCallException;
import io.raftlessons.cluster.services.protocol.ProtocolVersion;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.runtime.Reasons;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.eclipse.jetty.client.AsyncRequestContent;
import org.eclipse.jetty.client.Connection;
import org.eclipse.jetty.client.ContentResponse;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.HttpClientTransport;
import org.eclipse.jetty.client.ProxyAuthenticationProtocolHandler;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.client.Response;
import org.eclipse.jetty.client.Response.CompleteListener;
import org.eclipse.jetty.client.Result;
import org.eclipse.jetty.client.WWWAuthenticationProtocolHandler;
import org.eclipse.jetty.client.transport.HttpClientConnectionFactory;
import org.eclipse.jetty.client.transport.HttpClientTransportDynamic;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.http2.HTTP2Session;
import org.eclipse.jetty.http2.client.HTTP2Client;
import org.eclipse.jetty.http2.client.transport.ClientConnectionFactoryOverHTTP2;
import org.eclipse.jetty.http2.client.transport.internal.HttpConnectionOverHTTP2;
import org.eclipse.jetty.io.ClientConnector;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.SocketAddressResolver;
import org.eclipse.jetty.util.thread.Invocable.InvocationType;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Talks HTTP/2 or HTTP/1.1 to services. An HTTP/2 stream is open in both directions until the
 * service ends it. Redirects are not followed. Thread-safe.
 *
 * <p>Each request has a connection of its own, because a long output would delay other calls on the
 * same connection. Servers in Node.js even refuse other calls while they send more than 10 MB.
 *
 * <p>The client starts its threads only when they are needed, because many clusters have no
 * registered services.
 */
public final class JettyServiceClient implements ServiceClient, AutoCloseable {
  private static final int MAX_THREADS = 8;
  private static final int MAX_QUEUED = 10_000;

  /** Room for all additional headers that fit into a registration, and for this client's own. */
  private static final int MAX_HEAD_BYTES = 20 << 10;

  /** The longest manifest, which is also the most that Jetty buffers of an answer. */
  private static final int MAX_MANIFEST_BYTES = 2 << 20;

  /** How long it may take to connect to a service. */
  private static final long CONNECT_MILLIS = 5_000;

  /**
   * The time between two pings, long enough for a service that is only busy. A connection is closed
   * if it does not answer a ping within half this time, and gets no new requests after a quarter of
   * it.
   */
  private static final long PING_MILLIS = 40_000;

  private static final Logger LOG = LoggerFactory.getLogger(JettyServiceClient.class);

  private final int maxConnections;

  /** Runs the timers of pings; null for the scheduler of the client. */
  private final @Nullable Scheduler pingTimers;

  /** Finds the addresses of hosts; null for the resolver of the system. */
  private final @Nullable SocketAddressResolver resolver;

  private final AtomicBoolean isStarting = new AtomicBoolean();

  /** The start of Jetty's client; null before a request or {@link #startSoon} has begun it. */
  private final AtomicReference<@Nullable CompletableFuture<HttpClient>> starting =
      new AtomicReference<>();

  private volatile boolean closed;

  /**
   * @param maxConnections the number of connections beyond which the client closes idle ones
   */
  public JettyServiceClient(int maxConnections) {
    this(maxConnections, null, null);
  }

  JettyServiceClient(
      int maxConnections,
      @Nullable SocketAddressResolver resolver,
      @Nullable Scheduler pingTimers) {
    this.maxConnections = maxConnections;
    this.resolver = resolver;
    this.pingTimers = pingTimers;
  }

  /** Starts the client in the background, so that the first request need not wait for it. */
  public void startSoon() {
    if (!isStarting.getAndSet(true)) {
      CompletableFuture.runAsync(
              this::started, Thread.ofPlatform().name("service-client-start").daemon()::start)
          .exceptionally(
              failure -> {
                LOG.debug("the first request will start the client for services", failure);
                return null;
              });
    }
  }

  private HttpClient started() {
    CompletableFuture<HttpClient> own = new CompletableFuture<>();
    CompletableFuture<HttpClient> other = starting.compareAndExchange(null, own);
    try {
      // Checked after the exchange, so that close() sees every start that passes this check.
      if (closed) {
        throw new IllegalStateException("the HTTP client for services is closed");
      }
      own.complete(other == null ? start() : other.join());
      return own.join();
    } catch (RuntimeException | Error e) {
      starting.compareAndSet(own, null); // The next request tries again.
      own.completeExceptionally(e);
      throw e;
    }
  }

  /** Returns Jetty's client after a start that has begun; null if there is none or it failed. */
  private @Nullable HttpClient awaitStart() {
    CompletableFuture<HttpClient> start = starting.get();
    return start == null ? null : start.exceptionally(reportedToItsCaller -> null).join();
  }

  /** Returns whether the client has started and is not closed. */
  boolean isStarted() {
    HttpClient client = awaitStart();
    return client != null && client.isRunning();
  }

  private HttpClient start() {
    ClientConnector connector = new ClientConnector();
    connector.setSslContextFactory(new LazySslContextFactory());
    HTTP2Client http2 = new HTTP2Client(connector);
    // A connection has one stream at a time, so the window of the stream limits the memory.
    http2.setInitialSessionRecvWindow(4 * MAX_EXTRA_WINDOW_BYTES);
    http2.setFlowControlStrategyFactory(StreamWindows::new);
    http2.setInitialStreamRecvWindow(WINDOW_BYTES);
    HttpClientTransport transport =
        new HttpClientTransportDynamic(
            connector,
            new ClientConnectionFactoryOverHTTP2.HTTP2(http2),
            HttpClientConnectionFactory.HTTP11);
    // No listener blocks, so the thread that reads from a service may also call them.
    transport.setInvocationType(InvocationType.NON_BLOCKING);
    transport.setConnectionPoolFactory(new ConnectionPools(maxConnections, PING_MILLIS / 4));
    HttpClient client = new HttpClient(transport);
    QueuedThreadPool threads = new QueuedThreadPool(MAX_THREADS, 1);
    threads.setName("services");
    threads.setReservedThreads(0); // Otherwise Jetty wakes another thread for each answer.
    client.setExecutor(threads);
    Scheduler timers = new ScheduledExecutorScheduler("services-timers", true);
    client.setScheduler(timers);
    client.setSocketAddressResolver(
        new AllowedAddresses(
            resolver != null
                ? resolver
                : new SocketAddressResolver.Async(threads, timers, CONNECT_MILLIS)));
    http2.addBean(new ServicePings(pingTimers != null ? pingTimers : timers, PING_MILLIS));
    // A handler may be silent for hours. Attempts have timeouts of their own.
    client.setIdleTimeout(0);
    client.setConnectTimeout(CONNECT_MILLIS);
    client.setFollowRedirects(false);
    client.setMaxRequestsQueuedPerDestination(MAX_QUEUED);
    client.setMaxRequestHeadersSize(MAX_HEAD_BYTES);
    client.setUserAgentField(null);
    client.setUseInputDirectByteBuffers(false); // Jetty allocates a buffer for most answers.
    try {
      client.start();
    } catch (Exception e) {
      throw new IllegalStateException("the HTTP client for services does not start", e);
    }
    // These handlers turn the statuses 401 and 407 into failures that do not name the status.
    client.getProtocolHandlers().remove(WWWAuthenticationProtocolHandler.NAME);
    client.getProtocolHandlers().remove(ProxyAuthenticationProtocolHandler.NAME);
    return client;
  }

  @Override
  public Stream open(Deployment deployment, String path, String id, Listener listener) {
    String protocol = ProtocolVersion.ofStored(deployment.getProtocolVersion()).contentType();
    AsyncRequestContent body = new AsyncRequestContent();
    AtomicBoolean ended = new AtomicBoolean();
    Consumer<String> end =
        reason -> {
          if (!ended.getAndSet(true)) {
            listener.ended(reason);
          }
        };
    Request request =
        request(deployment, deployment.getUri() + path)
            .method("POST")
            .headers(
                headers ->
                    headers
                        .put("content-type", protocol)
                        .put("accept", protocol)
                        .put("x-restate-invocation-id", id))
            .body(body)
            .onRequestFailure(JettyServiceClient::closeIfAborted)
            .onResponseFailure(
                (response, failure) -> closeIfAborted(response.getRequest(), failure))
            .onResponseHeaders(response -> listener.started(response.getStatus()))
            .onResponseContentSource((response, source) -> read(source, listener, end));
    // Jetty reports the result only when the request has ended, too.
    return new JettyStream(
        request, body, result -> end.accept(reasonOf(result)), new AtomicBoolean());
  }

  /**
   * Closes the connection of an aborted request, because the connection may be dead or the service
   * may still send. Jetty reports the failure before it returns the connection to the pool. A later
   * close could hit another call, whose closure would then run twice.
   */
  private static void closeIfAborted(Request request, Throwable failure) {
    Connection connection = request.getConnection();
    if (failure instanceof CancellationException && connection != null) {
      connection.close();
    }
  }

  private Request request(Deployment deployment, String uri) {
    Request request =
        started()
            .newRequest(ServiceUri.withoutUnderscores(uri))
            .host(ServiceUri.host(uri))
            .headers(headers -> deployment.getHeadersMap().forEach(headers::put));
    return deployment.getHttp11() ? request.version(HttpVersion.HTTP_1_1) : request;
  }

  private static String reasonOf(Result result) {
    if (!result.isFailed()) {
      return "";
    }
    Throwable failure = result.getFailure();
    return describe(failure)
        + DiscoveryAdvice.forCertificate(failure).map(advice -> ". " + advice).orElse("");
  }

  private static String describe(Throwable failure) {
    if (failure instanceof ClosedChannelException || failure instanceof EOFException) {
      return "the service closed the connection"; // These exceptions have no useful message.
    }
    return Reasons.of(failure);
  }

  private static void read(Content.Source source, Listener listener, Consumer<String> end) {
    Content.Chunk chunk = source.read();
    if (chunk == null) {
      source.demand(() -> read(source, listener, end));
      return;
    }
    if (Content.Chunk.isFailure(chunk)) {
      return; // The result of the request reports the failure.
    }
    boolean last = chunk.isLast();
    ByteString bytes = ByteString.copyFrom(chunk.getByteBuffer());
    chunk.release();
    Runnable more = last ? () -> {} : () -> source.demand(() -> read(source, listener, end));
    if (bytes.isEmpty()) {
      more.run();
    } else {
      listener.received(bytes, more);
    }
    if (last) {
      end.accept("");
    }
  }

  /**
   * Sends a GET request and waits for the answer.
   *
   * @param deployment has further headers for the request
   * @throws IOException if there is no answer in time
   */
  Answer get(String uri, Deployment deployment, String accept, long timeoutMillis)
      throws IOException {
    AtomicLong received = new AtomicLong();
    try {
      ContentResponse response =
          request(deployment, uri)
              .headers(headers -> headers.put("accept", accept))
              .onResponseHeaders(
                  answer ->
                      limitManifest(answer, answer.getHeaders().getLongField("content-length")))
              .onResponseContent(
                  (answer, bytes) -> limitManifest(answer, received.addAndGet(bytes.remaining())))
              .timeout(timeoutMillis, TimeUnit.MILLISECONDS)
              .send();
      String server = response.getHeaders().get("x-restate-server");
      return new Answer(
          response.getStatus(),
          response.getContent(),
          server == null ? "" : server,
          response.getVersion() != HttpVersion.HTTP_2);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } catch (TimeoutException e) {
      throw new IOException("no answer within " + timeoutMillis + " ms", e);
    } catch (ExecutionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new IOException(describe(cause), cause);
    }
  }

  private static void limitManifest(Response answer, long bytes) {
    if (bytes > MAX_MANIFEST_BYTES) {
      answer.abort(
          new ServiceCallException(
              502,
              String.format(
                  Locale.ROOT,
                  "the manifest of the service has at least %d bytes, and the limit is %d. Shorten its schemas and descriptions, or divide its services among several deployments",
                  bytes,
                  MAX_MANIFEST_BYTES)));
    }
  }

  /**
   * The answer to a GET request.
   *
   * @param server the name and version of the SDK, or empty
   * @param http11 whether the server has answered with HTTP/1.1
   */
  record Answer(int status, byte[] body, String server, boolean http11) {}

  @Override
  public void close() throws IOException {
    closed = true;
    HttpClient client = awaitStart();
    if (client == null) {
      return;
    }
    try {
      client.stop();
    } catch (Exception e) {
      throw new IOException("the HTTP client for services does not stop", e);
    }
  }

  /**
   * Sends the head of the request with the first bytes of the body, so that both share a packet.
   */
  private record JettyStream(
      Request request, AsyncRequestContent body, CompleteListener whenEnded, AtomicBoolean isSent)
      implements Stream {
    @Override
    public void send(ByteString bytes) {
      send(bytes, () -> {});
    }

    @Override
    public void send(ByteString bytes, Runnable sent) {
      // The buffers share the memory of the journal. One buffer for all bytes is a copy, which is
      // better than many small frames only if it is short.
      List<ByteBuffer> parts =
          bytes.size() < UNCOPIED_BYTES
              ? List.of(bytes.asReadOnlyByteBuffer())
              : ReplayBuffers.of(bytes);
      int last = parts.size() - 1;
      parts.subList(0, last).forEach(part -> body.write(part, Callback.NOOP));
      body.write(parts.get(last), Callback.from(InvocationType.NON_BLOCKING, sent));
      if (!isSent.getAndSet(true)) {
        request.send(whenEnded);
      }
    }

    @Override
    public void widenWindow(int bytes) {
      // With HTTP/1.1, TCP adapts its own window.
      if (request.getConnection() instanceof HttpConnectionOverHTTP2 connection
          && connection.getSession() instanceof HTTP2Session session
          && session.getFlowControlStrategy() instanceof StreamWindows windows) {
        session.getStreams().forEach(stream -> windows.widen(stream, bytes));
      }
    }

    @Override
    public void endRequest() {
      body.close();
    }

    @Override
    public void abort() {
      request.abort(new CancellationException("the attempt has ended"));
    }
  }
}
