package io.raftlessons.cluster.s3;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.NodePorts;
import io.raftlessons.cluster.config.Settings;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.client.config.ClientOverrideConfiguration;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.utils.AttributeMap;

/**
 * The address of a bucket and the limit for its requests.
 *
 * @param credentials if empty, the AWS SDK looks for them: {@code AWS_ACCESS_KEY_ID} and {@code
 *     AWS_SECRET_ACCESS_KEY}, then the role of a Kubernetes service account, then the profile in
 *     {@code ~/.aws}, then the machine's role
 * @param embedded true for the {@link EmbeddedS3} of this cluster. The user's settings for Amazon's
 *     stores do not apply to it, and the SDK does not look for credentials
 * @param stallTimeout time without progress after which a request is aborted
 * @param nodePorts the local ports that connections to the store must not take
 */
record S3Config(
    URI endpoint,
    String region,
    String bucket,
    Optional<AwsBasicCredentials> credentials,
    boolean embedded,
    Duration stallTimeout,
    NodePorts nodePorts) {
  static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

  private static final int CONNECTIONS = 8;

  /** Describes a bucket whose connections may take any local port. */
  S3Config(
      URI endpoint,
      String region,
      String bucket,
      Optional<AwsBasicCredentials> credentials,
      boolean embedded,
      Duration stallTimeout) {
    this(endpoint, region, bucket, credentials, embedded, stallTimeout, NodePorts.NONE);
  }

  /**
   * Returns the configuration of the bucket for snapshots, which the settings must name.
   *
   * @throws IOException if the file with the credentials of the embedded store is damaged
   */
  static S3Config of(ClusterConfig config) throws IOException {
    return new S3Config(
        config.s3Endpoint(),
        config.get(Settings.S3_REGION),
        config.snapshotDestination().orElseThrow().bucket(),
        config.embedsS3() ? EmbeddedS3.credentials(config) : config.s3Keys(),
        config.embedsS3(),
        STALL_TIMEOUT,
        NodePorts.of(config));
  }

  String location() {
    return "s3://" + bucket + " at " + endpoint;
  }

  /**
   * Returns a new client, which the caller closes.
   *
   * @param signsChunks whether an upload over http is signed chunk by chunk
   */
  S3Client connect(boolean signsChunks) {
    if (!isOnThisMachine(endpoint)) {
      ProxyVariable.warnIfMalformed();
    }
    ClientOverrideConfiguration.Builder override =
        ClientOverrideConfiguration.builder()
            .addExecutionInterceptor(new PortReserver(nodePorts))
            .retryStrategy(AwsRetryStrategy.standardRetryStrategy());
    S3ClientBuilder builder =
        S3Client.builder()
            .endpointOverride(endpoint)
            .region(Region.of(region))
            .forcePathStyle(true)
            .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(signsChunks))
            // The SDK refuses to combine these with an address, which each store has.
            .fipsEnabled(false)
            .dualstackEnabled(false)
            .credentialsProvider(provider())
            // Other stores refuse the checksums that the SDK would add to each request.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .httpClientBuilder(new HttpBuilder(this));
    if (embedded) {
      ignoreEnvironment(builder, override);
    }
    return builder.overrideConfiguration(override.build()).build();
  }

  /**
   * Overrides everything that the user may have configured for Amazon's stores. The defaults mode
   * {@code auto} would ask the metadata address of a cloud for the region.
   */
  private static void ignoreEnvironment(
      S3ClientBuilder builder, ClientOverrideConfiguration.Builder override) {
    builder.accelerate(false).defaultsMode(DefaultsMode.LEGACY);
    override.defaultProfileFile(ProfileFile.aggregator().build()).defaultProfileName("default");
  }

  private AwsCredentialsProvider provider() {
    if (credentials.isPresent()) {
      return StaticCredentialsProvider.create(
          embedded ? credentials.get() : withSessionToken(credentials.get(), System.getenv()));
    }
    // The embedded store answers an anonymous request with 403. The user's AWS credentials must not
    // be sent to it, and the SDK must not ask the metadata address of a cloud for credentials.
    return embedded
        ? AnonymousCredentialsProvider.create()
        : DefaultCredentialsProvider.builder().build();
  }

  /**
   * Adds {@code AWS_SESSION_TOKEN} to the keys from the settings. A token that belongs to other
   * keys in the environment is left out, because this store must not get that secret.
   */
  static AwsCredentials withSessionToken(AwsBasicCredentials keys, Map<String, String> variables) {
    String token = variables.getOrDefault("AWS_SESSION_TOKEN", "");
    String owner = variables.getOrDefault("AWS_ACCESS_KEY_ID", "");
    return token.isEmpty() || !(owner.isEmpty() || owner.equals(keys.accessKeyId()))
        ? keys
        : AwsSessionCredentials.create(keys.accessKeyId(), keys.secretAccessKey(), token);
  }

  /**
   * Returns the proxy settings. Requests to an address of this machine use no proxy, whatever
   * {@code HTTP_PROXY} says, because a proxy on another machine could not reach it.
   */
  private ProxyConfiguration proxy() {
    boolean mayBeUsed = !isOnThisMachine(endpoint);
    return ProxyConfiguration.builder()
        .useSystemPropertyValues(mayBeUsed)
        .useEnvironmentVariableValues(mayBeUsed && !ProxyVariable.isMalformed())
        .build();
  }

  /**
   * Returns whether requests go through a proxy, for the message of a failure. Applies the SDK's
   * rules to the SDK's settings, because the SDK does not report the route of a request.
   */
  String route() {
    ProxyConfiguration proxy = proxy();
    String store = String.valueOf(endpoint.getHost()).toLowerCase(Locale.ROOT);
    if (proxy.host() == null
        || proxy.port() <= 0
        || proxy.nonProxyHosts().stream().anyMatch(store::matches)) {
      return "without a proxy";
    }
    // A user may have written a name and a password into http.proxyHost.
    String host = proxy.host().substring(proxy.host().lastIndexOf('@') + 1);
    return "through the proxy " + host + ":" + proxy.port();
  }

  private static boolean isOnThisMachine(URI endpoint) {
    String host = String.valueOf(endpoint.getHost());
    return host.equals("localhost") || host.equals("[::1]") || host.startsWith("127.");
  }

  /** Builds the HTTP client, which the S3 client closes. */
  private record HttpBuilder(S3Config config) implements SdkHttpClient.Builder<HttpBuilder> {
    @Override
    public SdkHttpClient buildWithDefaults(AttributeMap defaults) {
      SdkHttpClient client =
          Apache5HttpClient.builder()
              .maxConnections(CONNECTIONS)
              .proxyConfiguration(config.proxy())
              .connectionTimeout(Duration.ofSeconds(10))
              .connectionAcquisitionTimeout(config.stallTimeout())
              .socketTimeout(StallLimitedHttpClient.socketTimeout(config.stallTimeout()))
              .buildWithDefaults(defaults);
      return new StallLimitedHttpClient(client, config.stallTimeout());
    }
  }
}
