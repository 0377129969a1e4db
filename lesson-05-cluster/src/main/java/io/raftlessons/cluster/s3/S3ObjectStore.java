package io.raftlessons.cluster.s3;

import com.google.common.io.ByteStreams;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.runtime.AddressSyntax;
import io.raftlessons.runtime.CertificateProblem;
import io.raftlessons.runtime.Reasons;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.NoSuchBucketException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * A bucket of an S3 store, accessed with path-style addresses. Each upload carries its MD5
 * checksum, which the store verifies. Uploads carry no other checksum, because several stores
 * refuse them.
 *
 * <p>The first request creates the AWS client. Creating the client takes half a second, which would
 * slow down the start of a node.
 */
public final class S3ObjectStore implements ObjectStore {
  /** Errors with status 400 after which a retry may succeed: the request was damaged on its way. */
  private static final Set<String> TRANSIENT =
      Set.of("RequestTimeout", "IncompleteBody", "BadDigest", "XAmzContentSHA256Mismatch");

  /** The statuses with which a store may answer if it does not understand signed chunks. */
  private static final Set<Integer> MAY_REFUSE_CHUNKS = Set.of(400, 403, 411, 501);

  private final S3Config config;
  private @Nullable S3Client client;
  private boolean closed;

  /** Whether the client uses a proxy, in words; "" until the client is created. */
  private volatile String route = "";

  /** Whether the client signs an upload over http chunk by chunk, and not as a whole. */
  private final boolean signsChunks;

  /**
   * A client for the same bucket that signs each upload as a whole; null if this store signs that
   * way, or if the endpoint uses TLS. Both ways are needed: some servers refuse an upload in signed
   * chunks, and s3proxy refuses a large upload that is signed as a whole.
   */
  private final @Nullable S3ObjectStore unchunked;

  /** The store, this or {@link #unchunked}, whose kind of upload has succeeded; null before. */
  private volatile @Nullable S3ObjectStore uploader;

  public S3ObjectStore(S3Config config) {
    this(config, true);
  }

  private S3ObjectStore(S3Config config, boolean signsChunks) {
    this.config = config;
    this.signsChunks = signsChunks;
    boolean mayRefuse = "http".equals(config.endpoint().getScheme()) && !config.embedded();
    unchunked = signsChunks && mayRefuse ? new S3ObjectStore(config, false) : null;
  }

  /**
   * Returns the client. Creates it without the lock, because that takes seconds and reads files.
   */
  private S3Client client() throws ObjectStoreException {
    synchronized (this) {
      if (closed) {
        throw new ObjectStoreException("the connection to " + this + " is closed", null);
      } else if (client != null) {
        return client;
      }
    }
    Optional<String> problem = AddressSyntax.urlProblem(config.endpoint().toString());
    if (problem.isPresent()) {
      throw new ObjectStoreException(
          "cannot connect to %s: %s. Correct %s"
              .formatted(this, problem.get(), Settings.S3_ENDPOINT_URL.name()),
          null);
    }
    S3Client created;
    try {
      route = config.route();
      created = config.connect(signsChunks);
    } catch (IllegalArgumentException | SdkClientException e) {
      // The SDK reads the user's files even if all of their settings are overridden.
      throw new ObjectStoreException(
          "cannot create the AWS client for %s: %s. Check ~/.aws/config and ~/.aws/credentials"
              .formatted(this, Reasons.of(e)),
          e);
    }
    synchronized (this) {
      if (!closed && client == null) {
        client = created;
        return created;
      }
    }
    created.close(); // Another thread has created a client or closed this store meanwhile.
    return client();
  }

  @Override
  public void putIfAbsent(String key, RequestBody content) throws ObjectStoreException {
    put(key, content, put -> put.ifNoneMatch("*"));
  }

  /**
   * Sends the ETag as the store returned it, in quotes. If the store refuses the ETag although the
   * object has not changed, sends it again without quotes, because some stores compare unquoted
   * ETags.
   */
  @Override
  public void putIfMatch(String key, String etag, RequestBody content) throws ObjectStoreException {
    try {
      put(key, content, put -> put.ifMatch(etag));
    } catch (ObjectStoreException.PreconditionFailed e) {
      if (etag.equals(bare(etag)) || !bare(etag).equals(bare(etagOf(key)))) {
        throw e;
      }
      put(key, content, put -> put.ifMatch(bare(etag)));
    } catch (ObjectStoreException.NotFound e) {
      throw new ObjectStoreException.PreconditionFailed(Reasons.of(e), e);
    }
  }

  private String etagOf(String key) throws ObjectStoreException {
    return Objects.requireNonNullElse(head(key).eTag(), "");
  }

  private HeadObjectResponse head(String key) throws ObjectStoreException {
    try {
      return call(key, client -> client.headObject(head -> head.bucket(config.bucket()).key(key)));
    } catch (ObjectStoreException e) {
      if (statusOf(e) != 403) {
        throw e;
      }
      throw new ObjectStoreException(
          Reasons.of(e)
              + ". The request was a HEAD: check the key's permissions, and that no caching proxy turns HEAD into GET",
          e.getCause());
    }
  }

  /** Returns the HTTP status of the store's answer; 0 if there was no answer. */
  private static int statusOf(ObjectStoreException e) {
    return e.getCause() instanceof S3Exception s3 ? s3.statusCode() : 0;
  }

  /** Includes the size, because a store that keeps files may not notice that one was truncated. */
  @Override
  public String revision(String key) throws ObjectStoreException {
    HeadObjectResponse found = head(key);
    return bare(String.valueOf(found.eTag())) + "/" + found.contentLength();
  }

  static String bare(String etag) {
    return etag.replace("\"", "");
  }

  private void put(String key, RequestBody content, Consumer<PutObjectRequest.Builder> condition)
      throws ObjectStoreException {
    S3ObjectStore known = uploader;
    if (known != null) {
      known.send(key, content, condition);
      return;
    }
    try {
      send(key, content, condition);
      uploader = this;
    } catch (ObjectStoreException e) {
      if (unchunked == null || !MAY_REFUSE_CHUNKS.contains(statusOf(e))) {
        throw e;
      }
      unchunked.send(key, content, condition);
      uploader = unchunked;
    }
  }

  private void send(String key, RequestBody content, Consumer<PutObjectRequest.Builder> condition)
      throws ObjectStoreException {
    Optional<String> md5 = md5(key, content);
    call(
        key,
        client ->
            client.putObject(
                put -> {
                  put.bucket(config.bucket()).key(key);
                  md5.ifPresent(put::contentMD5);
                  condition.accept(put);
                },
                content));
  }

  /**
   * Returns the MD5 checksum in Base64. Every store supports it, and Amazon requires it for buckets
   * with a retention period. Returns empty if this Java has no MD5. Uploads are safe without MD5,
   * because each snapshot is also verified with its own checksum.
   */
  private Optional<String> md5(String key, RequestBody content) throws ObjectStoreException {
    try (DigestInputStream in =
        new DigestInputStream(
            content.contentStreamProvider().newStream(), MessageDigest.getInstance("MD5"))) {
      in.transferTo(OutputStream.nullOutputStream());
      return Optional.of(Base64.getEncoder().encodeToString(in.getMessageDigest().digest()));
    } catch (NoSuchAlgorithmException e) {
      return Optional.empty(); // This Java allows only algorithms that FIPS 140 permits.
    } catch (IOException | UncheckedIOException e) {
      throw new ObjectStoreException.Unavailable(
          "cannot read the content for " + key + " on this machine: " + Reasons.of(e), e);
    }
  }

  @Override
  public Found get(String key, int maxBytes) throws IOException {
    try (ResponseInputStream<GetObjectResponse> in = stream(key, 0)) {
      byte[] bytes = reading(key, () -> in.readNBytes(maxBytes + 1));
      if (bytes.length > maxBytes) {
        in.abort();
        throw new IOException(
            key + " in " + this + " is larger than the allowed " + maxBytes + " bytes");
      }
      return new Found(bytes, Objects.requireNonNullElse(in.response().eTag(), ""));
    }
  }

  private interface Reading<R> {
    R get() throws IOException;
  }

  private <R> R reading(String key, Reading<R> reading) throws ObjectStoreException {
    try {
      return reading.get();
    } catch (IOException | SdkClientException e) {
      throw unavailable(key, e);
    }
  }

  @Override
  public InputStream read(String key, long from) throws IOException {
    ResponseInputStream<GetObjectResponse> response;
    try {
      response = stream(key, from);
    } catch (ObjectStoreException e) {
      if (statusOf(e) != 416) {
        throw e;
      }
      // Some stores answer each range so, and not only one that begins behind the object's end.
      Long size = head(key).contentLength();
      if (size != null && from >= size) {
        return InputStream.nullInputStream();
      }
      response = stream(key, 0);
    }
    InputStream in = aborting(key, response);
    try {
      if (from > 0 && isWhole(key, response.response())) {
        ByteStreams.exhaust(ByteStreams.limit(in, from));
      }
    } catch (IOException e) {
      in.close();
      throw e;
    }
    return in;
  }

  /** Returns whether the store answers a request for a range with the whole object. */
  private boolean isWhole(String key, GetObjectResponse answer) throws ObjectStoreException {
    Long length = answer.contentLength();
    return answer.contentRange() == null
        && answer.sdkHttpResponse().statusCode() != 206
        && (length == null || length.equals(head(key).contentLength()));
  }

  /** Returns a stream that translates its failures, and that can be closed before its end. */
  private InputStream aborting(String key, ResponseInputStream<GetObjectResponse> response) {
    return new FilterInputStream(response) {
      @Override
      public int read() throws IOException {
        return reading(key, super::read);
      }

      @Override
      public int read(byte[] bytes, int from, int length) throws IOException {
        return reading(key, () -> super.read(bytes, from, length));
      }

      @Override
      public void close() {
        // Do not call close(), which would read the rest of the object.
        response.abort();
      }
    };
  }

  private ResponseInputStream<GetObjectResponse> stream(String key, long from)
      throws ObjectStoreException {
    return call(
        key,
        client ->
            client.getObject(
                get -> {
                  get.bucket(config.bucket()).key(key);
                  if (from > 0) {
                    get.range("bytes=" + from + "-");
                  }
                }));
  }

  @Override
  public List<String> list(String prefix) throws ObjectStoreException {
    try {
      return keys(prefix);
    } catch (ObjectStoreException.NotFound e) {
      // This 404 comes from a router or a wrong address. A restore would skip a missing snapshot.
      throw new ObjectStoreException(Reasons.of(e), e.getCause());
    }
  }

  private List<String> keys(String prefix) throws ObjectStoreException {
    return call(
        prefix,
        client ->
            client
                .listObjectsV2Paginator(list -> list.bucket(config.bucket()).prefix(prefix))
                .contents()
                .stream()
                .map(S3Object::key)
                .sorted()
                .toList());
  }

  @Override
  public void delete(String key) throws ObjectStoreException {
    call(key, client -> client.deleteObject(delete -> delete.bucket(config.bucket()).key(key)));
  }

  private <R> R call(String key, Function<S3Client, R> request) throws ObjectStoreException {
    S3Client connected = client();
    try {
      return request.apply(connected);
    } catch (S3Exception e) {
      throw translate(key, e);
    } catch (SdkClientException
        | UncheckedIOException
        | IllegalStateException
        | RejectedExecutionException e) {
      // IllegalStateException and RejectedExecutionException mean that the client was closed in the
      // meantime.
      throw unavailable(key, e);
    }
  }

  private ObjectStoreException translate(String key, S3Exception e) {
    int status = e.statusCode();
    String message =
        String.format(
            Locale.ROOT, "%s in %s (%s): %d %s", key, config.location(), route, status, reason(e));
    if (status == 413 || code(e).equals("EntityTooLarge")) {
      return new ObjectStoreException(
          message
              + ". The store or a proxy limits the size of a request: raise that limit above the size of a snapshot (client_max_body_size in nginx)",
          e);
    }
    if (e instanceof NoSuchBucketException) {
      return new ObjectStoreException(
          "there is no bucket %s (%s, %s): create it, or configure another one"
              .formatted(config.bucket(), config.location(), route),
          e);
    }
    return switch (status) {
      case 404 -> new ObjectStoreException.NotFound(message, e);
      // 409 means that another conditional write of this key is in progress.
      case 409, 412 -> new ObjectStoreException.PreconditionFailed(message, e);
      case 408, 429 -> new ObjectStoreException.Unavailable(message, e);
      case 301, 307 -> new ObjectStoreException(message + otherRegion(e), e);
      case 501 ->
          new ObjectStoreException(
              message
                  + ". The store does not implement this request, see docs/operate/snapshots.md",
              e);
      default ->
          status >= 500 || TRANSIENT.contains(code(e))
              ? new ObjectStoreException.Unavailable(message, e)
              : new ObjectStoreException(message, e);
    };
  }

  private static String otherRegion(S3Exception e) {
    AwsErrorDetails details = e.awsErrorDetails();
    String region =
        details == null || details.sdkHttpResponse() == null
            ? "another region"
            : details
                .sdkHttpResponse()
                .firstMatchingHeader("x-amz-bucket-region")
                .map(name -> "region " + name)
                .orElse("another region");
    return ". The bucket is in "
        + region
        + ": set RAFT_WORKER__SNAPSHOTS__AWS_REGION and the endpoint to it";
  }

  private static String code(S3Exception e) {
    AwsErrorDetails details = e.awsErrorDetails();
    return details == null || details.errorCode() == null ? "" : details.errorCode();
  }

  /** Returns the reason without the request's id, so that a repeated problem has the same text. */
  private static String reason(S3Exception e) {
    AwsErrorDetails details = e.awsErrorDetails();
    if (details == null || details.errorMessage() == null) {
      return "without a reason";
    }
    return (details.errorCode() == null ? "" : details.errorCode() + ", ") + details.errorMessage();
  }

  private ObjectStoreException unavailable(String key, Exception e) {
    String advice = CertificateProblem.of(e).map(S3ObjectStore::advice).orElse("");
    return new ObjectStoreException.Unavailable(
        "no answer about %s from %s (%s): %s%s".formatted(key, this, route, Reasons.of(e), advice),
        e);
  }

  private static String advice(CertificateProblem problem) {
    String trust = ": name that CA with -Djavax.net.ssl.trustStore=FILE in jvm-options";
    return ". " + problem.advice() + (problem.isAboutTrust() ? trust : "");
  }

  @Override
  public void close() {
    S3Client open;
    synchronized (this) {
      closed = true;
      open = client;
      client = null;
    }
    if (open != null) {
      open.close();
    }
    if (unchunked != null) {
      unchunked.close();
    }
  }

  @Override
  public String toString() {
    return config.location();
  }
}
