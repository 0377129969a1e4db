package io.raftlessons.kvstore;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.emptypage.archive.Bucket;
import io.raftlessons.runtime.Reasons;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.ResponseBytes;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A bucket in an S3 server, through Amazon's SDK. */
public class PlainBucket implements Bucket, AutoCloseable {
  public static final String NAME = "my-raft";

  /**
   * The characters of an object. S3 allows far more, but this limit makes an archive split even a
   * small snapshot. The limit must stay, because an archive may need it to find its stored parts.
   */
  private static final int MAX_LENGTH = 4_096;

  private static final Pattern LOOPBACK = Pattern.compile("(?i)localhost|127\\.[0-9.]+|\\[::1]");

  private final S3Client s3;

  public PlainBucket(URI endpoint, String user, String password) {
    var builder = S3Client.builder().endpointOverride(endpoint).forcePathStyle(true);
    builder.region(Region.US_EAST_1);
    builder.credentialsProvider(() -> AwsBasicCredentials.create(user, password));
    // Other servers than Amazon's refuse the SDK's checksums, and the user's settings for Amazon.
    builder.requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED);
    builder.responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
    builder.defaultsMode(DefaultsMode.LEGACY).fipsEnabled(false).dualstackEnabled(false);
    builder.httpClientBuilder(Apache5HttpClient.builder().proxyConfiguration(proxyFor(endpoint)));
    ProfileFile none = ProfileFile.aggregator().build();
    s3 = builder.overrideConfiguration(settings -> settings.defaultProfileFile(none)).build();
  }

  /** Ignores the user's proxy for a server on this machine, which a proxy could not reach. */
  private static ProxyConfiguration proxyFor(URI endpoint) {
    boolean isRemote = !LOOPBACK.matcher(String.valueOf(endpoint.getHost())).matches();
    return ProxyConfiguration.builder()
        .useEnvironmentVariableValues(isRemote)
        .useSystemPropertyValues(isRemote)
        .build();
  }

  @Override
  public int maxLength() {
    return MAX_LENGTH;
  }

  @Override
  public void put(String name, String content) throws IOException {
    write(PutObjectRequest.builder().key(name), content);
  }

  @Override
  public boolean putIfAbsent(String name, String content) throws IOException {
    return write(PutObjectRequest.builder().key(name).ifNoneMatch("*"), content);
  }

  @Override
  public boolean replace(String name, String expected, String content) throws IOException {
    var old = read(name).filter(found -> new String(found.asByteArray(), UTF_8).equals(expected));
    var put = PutObjectRequest.builder().key(name);
    return old.isPresent() && write(put.ifMatch(old.get().response().eTag()), content);
  }

  @Override
  public Optional<String> get(String name) throws IOException {
    return read(name).map(found -> new String(found.asByteArray(), UTF_8));
  }

  @Override
  public List<String> list(String prefix, String after) throws IOException {
    var page =
        request(() -> s3.listObjectsV2(list -> list.bucket(NAME).prefix(prefix).startAfter(after)));
    return page.orElseThrow().contents().stream().map(S3Object::key).toList();
  }

  @Override
  public void delete(String name) throws IOException {
    request(() -> s3.deleteObject(delete -> delete.bucket(NAME).key(name)));
  }

  private boolean write(PutObjectRequest.Builder put, String content) throws IOException {
    RequestBody body = RequestBody.fromString(content);
    return request(() -> s3.putObject(put.bucket(NAME).build(), body)).isPresent();
  }

  private Optional<ResponseBytes<GetObjectResponse>> read(String name) throws IOException {
    return request(() -> s3.getObjectAsBytes(get -> get.bucket(NAME).key(name)));
  }

  /** Returns the response; empty if the object is missing, or if a write's condition is false. */
  private static <T> Optional<T> request(Supplier<T> request) throws IOException {
    try {
      return Optional.of(request.get());
    } catch (SdkException e) {
      String code = e instanceof S3Exception refusal ? refusal.awsErrorDetails().errorCode() : "";
      if ("NoSuchKey".equals(code) || "PreconditionFailed".equals(code)) {
        return Optional.empty();
      }
      throw new IOException("check that the S3 server runs: " + Reasons.of(e), e);
    }
  }

  @Override
  public void close() {
    s3.close();
  }
}
