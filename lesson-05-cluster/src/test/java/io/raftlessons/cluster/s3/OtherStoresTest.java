package io.raftlessons.cluster.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftlessons.cluster.http.LocalHttp;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.sync.RequestBody;

/** Tests stores that differ from Amazon's, and slow connections. */
@Tag("slow")
@Tag("cluster")
@Tag("release")
class OtherStoresTest {
  private static final AwsBasicCredentials USER =
      AwsBasicCredentials.create("somebody", "a-secret-of-somebody");
  private static final Duration STALL = Duration.ofMillis(700);

  /** Size of an upload that does not fit into the buffers between client and server. */
  private static final int LARGE = 24 << 20;

  private interface Answer {
    void to(HttpExchange request) throws IOException;
  }

  private final List<Headers> requests = Collections.synchronizedList(new ArrayList<>());
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private HttpServer server;
  private S3ObjectStore objects;

  @BeforeEach
  void start() throws IOException {
    server = LocalHttp.server();
    server.setExecutor(threads);
    server.start();
    objects = new S3ObjectStore(config(Optional.of(USER), false));
  }

  private S3Config config(Optional<AwsBasicCredentials> user, boolean embedded) {
    URI endpoint = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    return new S3Config(endpoint, "us-east-1", "bucket", user, embedded, STALL);
  }

  @AfterEach
  void stop() {
    objects.close();
    threads.shutdownNow();
    server.stop(0);
  }

  private void serve(Answer answer) {
    server.createContext(
        "/bucket",
        request -> {
          requests.add(request.getRequestHeaders());
          answer.to(request);
          request.close();
        });
  }

  private static void accept(HttpExchange request) throws IOException {
    request.getRequestBody().readAllBytes();
    request.sendResponseHeaders(200, -1);
  }

  /** The stores of Google and OVH and some Ceph versions answer such checksums with an error. */
  @Test
  void requestsCarryNoChecksumThatOtherStoresRefuse() throws IOException {
    serve(OtherStoresTest::accept);
    objects.putIfAbsent("key", RequestBody.fromBytes("x".getBytes(StandardCharsets.US_ASCII)));
    objects.read("key", 0).close();
    assertThat(requests).hasSize(2);
    for (Headers headers : requests) {
      assertThat(String.join(" ", headers.keySet()).toLowerCase(java.util.Locale.ROOT))
          .doesNotContain("trailer", "x-amz-sdk-checksum", "x-amz-checksum");
    }
    assertThat(requests.get(0).getFirst("Content-MD5")).isEqualTo("ndTkYSaMgDT1yFZOFVxnpg==");
  }

  /**
   * The socket buffers accept the whole upload at once. The server then needs longer than the limit
   * for requests without progress.
   */
  @Test
  void slowUploadSucceeds() throws IOException {
    serve(
        request -> {
          LockSupport.parkNanos(2 * STALL.toNanos());
          accept(request);
        });
    objects.putIfAbsent("key", RequestBody.fromBytes(new byte[(1 << 20) - 1]));
    assertThat(requests).hasSize(1);
  }

  @Test
  void stalledUploadIsAbortedAndRetried() {
    serve(
        request -> {
          request.getRequestBody().readNBytes(100);
          LockSupport.parkNanos(Duration.ofMinutes(1).toNanos());
        });
    assertThatExceptionOfType(ObjectStoreException.Unavailable.class)
        .isThrownBy(() -> objects.putIfAbsent("key", RequestBody.fromBytes(new byte[LARGE])));
    assertThat(requests).hasSize(3);
  }

  @Test
  void slowDownloadSucceedsWhileItMakesProgress() throws IOException {
    serve(
        request -> {
          request.sendResponseHeaders(200, 12);
          OutputStream out = request.getResponseBody();
          for (int i = 0; i < 12; i++) {
            LockSupport.parkNanos(STALL.toNanos() / 8);
            out.write(i);
            out.flush();
          }
        });
    try (InputStream in = objects.read("key", 0)) {
      assertThat(in.readAllBytes()).hasSize(12);
    }
  }

  @Test
  void bucketInAnotherRegionIsReportedWithItsRegion() {
    serve(
        request -> {
          request.getResponseHeaders().set("x-amz-bucket-region", "eu-west-1");
          request.sendResponseHeaders(301, -1);
        });
    assertThatExceptionOfType(ObjectStoreException.class)
        .isThrownBy(() -> objects.list(""))
        .withMessageContaining("The bucket is in region eu-west-1")
        .withMessageContaining("set RAFT_WORKER__SNAPSHOTS__AWS_REGION");
  }

  /** Amazon answers BadDigest if a connection was too slow. The next attempt may be faster. */
  @Test
  void uploadRejectedWithBadDigestCanBeRetried() {
    serve(
        request -> {
          request.getRequestBody().readAllBytes();
          byte[] body = "<Error><Code>BadDigest</Code><Message>m</Message></Error>".getBytes();
          request.sendResponseHeaders(400, body.length);
          request.getResponseBody().write(body);
        });
    assertThatExceptionOfType(ObjectStoreException.Unavailable.class)
        .isThrownBy(() -> objects.putIfAbsent("key", RequestBody.fromBytes(new byte[1])))
        .withMessageContaining("BadDigest");
  }

  /** The AWS SDK refuses to combine these settings with an address, and each store has one. */
  @Test
  void settingsForFipsAndDualStackDoNotDisableTheStore() throws IOException {
    serve(OtherStoresTest::accept);
    List<String> ofTheUser = List.of("aws.useFipsEndpoint", "aws.useDualstackEndpoint");
    ofTheUser.forEach(name -> System.setProperty(name, "true"));
    try {
      objects.delete("key");
    } finally {
      ofTheUser.forEach(System::clearProperty);
    }
    assertThat(requests).hasSize(1);
  }

  /** The user's settings for the AWS SDK apply to Amazon's stores only. */
  @Test
  void embeddedStoreIgnoresTheUsersAwsSettings() throws IOException {
    serve(OtherStoresTest::accept);
    Map<String, String> ofTheUser =
        Map.of(
            "aws.useFipsEndpoint", "true",
            "aws.useDualstackEndpoint", "true",
            "aws.profile", "a-profile-that-does-not-exist",
            "aws.accessKeyId", "key-of-the-user",
            "aws.secretAccessKey", "secret-of-the-user",
            // Tests must not ask the metadata address of a cloud for a role.
            "aws.disableEc2Metadata", "true");
    ofTheUser.forEach(System::setProperty);
    try (S3ObjectStore embedded = new S3ObjectStore(config(Optional.of(USER), true));
        S3ObjectStore withoutUser = new S3ObjectStore(config(Optional.empty(), true))) {
      embedded.delete("key");
      withoutUser.delete("key");
    } finally {
      ofTheUser.keySet().forEach(System::clearProperty);
    }
    assertThat(requests.get(0).getFirst("Authorization")).contains("Credential=somebody/");
    assertThat(requests.get(1).getFirst("Authorization")).isNull();
  }

  @Test
  void damagedAwsConfigurationFileIsReported(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("config"), "[profile x");
    System.setProperty("aws.configFile", file.toString());
    try {
      assertThatExceptionOfType(ObjectStoreException.class)
          .isThrownBy(() -> objects.list(""))
          .withMessageContaining("cannot create the AWS client")
          .withMessageContaining("Profile definition must end with ']'")
          .withMessageContaining("Check ~/.aws/config");
    } finally {
      System.clearProperty("aws.configFile");
    }
  }
}
