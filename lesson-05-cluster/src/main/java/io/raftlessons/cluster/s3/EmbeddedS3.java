package io.raftlessons.cluster.s3;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.runtime.RealDisk;
import io.raftlessons.runtime.Reasons;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.gaul.s3proxy.S3Proxy;
import org.gaul.s3proxy.auth.AuthenticationType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;

/**
 * An S3 server for one machine, which runs in this process and listens on 127.0.0.1. Each object is
 * a file, {@code {directory}/objects/{bucket}/{key}}. An object is visible only after all of it is
 * durable, see {@link DurableFiles}.
 *
 * <p>Thread-safe.
 */
public final class EmbeddedS3 implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedS3.class);

  /** How long a stop waits for requests. A node repeats an upload that was cut off. */
  private static final long STOP_MILLIS = 100;

  private final Closeable lock;
  private final S3Proxy server;
  private final AwsBasicCredentials credentials;

  private EmbeddedS3(Closeable lock, S3Proxy server, AwsBasicCredentials credentials) {
    this.lock = lock;
    this.server = server;
    this.credentials = credentials;
  }

  /**
   * Starts the server.
   *
   * @param directory a directory that nothing else uses; created if it does not exist
   * @param port 0 for any free port
   * @param given name and password of the only user. If empty, the first start generates both and
   *     writes them to a private file
   * @param buckets buckets that are created if they do not exist
   * @throws IOException if another process uses the directory or the port, or the directory cannot
   *     be written
   */
  public static EmbeddedS3 start(
      Path directory, int port, Optional<AwsBasicCredentials> given, List<String> buckets)
      throws IOException {
    Closeable lock = new RealDisk(directory).lock("lock");
    try {
      CredentialsFile.hideFromOthers(directory);
      AwsBasicCredentials credentials = given.orElse(null);
      if (credentials == null) {
        credentials = CredentialsFile.readOrMake(directory);
      }
      // Below a relative path, s3proxy stores objects but does not list them.
      DurableFiles files = DurableFiles.open(directory.toAbsolutePath().normalize(), buckets);
      return new EmbeddedS3(lock, serve(files, port, credentials), credentials);
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /**
   * Starts the server of a cluster, with its bucket, below the cluster's data directory.
   *
   * @param config a configuration that {@link ClusterConfig#embedsS3 embeds S3}
   */
  public static EmbeddedS3 start(ClusterConfig config) throws IOException {
    return start(
        directory(config),
        config.get(Settings.S3_PORT),
        given(config),
        List.of(config.snapshotDestination().orElseThrow().bucket()));
  }

  private static Path directory(ClusterConfig config) {
    return config.dataDirectory().resolve("s3");
  }

  private static Optional<AwsBasicCredentials> given(ClusterConfig config) {
    return config.s3Root().or(config::s3Keys);
  }

  /** Returns the credentials of a cluster's server; empty if it was never started. */
  static Optional<AwsBasicCredentials> credentials(ClusterConfig config) throws IOException {
    Optional<AwsBasicCredentials> given = given(config);
    return given.isPresent() ? given : CredentialsFile.read(directory(config));
  }

  private static S3Proxy serve(DurableFiles files, int port, AwsBasicCredentials credentials)
      throws IOException {
    try (ServerSocket probe = new ServerSocket()) {
      // Check the port first, because s3proxy's error message does not name it.
      probe.setReuseAddress(true);
      probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    } catch (IOException e) {
      throw new IOException(
          String.format(
              Locale.ROOT,
              "cannot listen on port %d of 127.0.0.1: %s. Set another port with %s or %s",
              port,
              Reasons.of(e),
              Settings.S3_PORT.flag(),
              Settings.S3_PORT.variable()),
          e);
    }
    S3Proxy server =
        S3Proxy.builder()
            .blobStore(new PrivateObjects(files))
            .endpoint(URI.create("http://127.0.0.1:" + port))
            .awsAuthentication(
                AuthenticationType.AWS_V4, credentials.accessKeyId(), credentials.secretAccessKey())
            .stopTimeout(STOP_MILLIS)
            .build();
    try {
      server.start();
      return server;
    } catch (Exception e) {
      throw new IOException("cannot start the S3 server: " + e, e);
    }
  }

  public URI endpoint() {
    return URI.create("http://127.0.0.1:" + server.getPort());
  }

  public AwsBasicCredentials credentials() {
    return credentials;
  }

  /** Returns a client for one of this server's buckets. The caller closes it. */
  public ObjectStore connect(String bucket) {
    return new S3ObjectStore(
        new S3Config(
            endpoint(),
            "us-east-1",
            bucket,
            Optional.of(credentials),
            true,
            S3Config.STALL_TIMEOUT));
  }

  /** Stops the server. Requests in progress have 100 ms to finish. Idempotent. */
  @Override
  public void close() throws IOException {
    try {
      server.stop();
    } catch (TimeoutException e) {
      LOG.debug("a client was still connected when the S3 server stopped", e);
    } catch (Exception e) {
      throw new IOException("cannot stop the S3 server: " + e, e);
    } finally {
      lock.close();
    }
  }
}
