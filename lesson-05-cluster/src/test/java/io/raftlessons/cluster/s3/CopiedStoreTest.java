package io.raftlessons.cluster.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Serves files as a copy leaves them: readable by all users, and without extended attributes. */
class CopiedStoreTest {
  private static final String BUCKET = "bucket";
  private static final String OTHER_ETAG = "\"0123\"";

  @TempDir static Path directory;
  private static EmbeddedS3 server;
  private static S3Client s3;

  /** The ETag of an uploaded object with the content "old". */
  private static String oldETag;

  @BeforeAll
  static void start() throws IOException {
    writeCopy("credentials", "raft\nsecret\n");
    server = EmbeddedS3.start(directory, 0, Optional.empty(), List.of(BUCKET));
    ProxyConfiguration noProxy =
        ProxyConfiguration.builder()
            .useEnvironmentVariableValues(false)
            .useSystemPropertyValues(false)
            .build();
    s3 =
        S3Client.builder()
            .endpointOverride(server.endpoint())
            .forcePathStyle(true)
            .region(Region.US_EAST_1)
            .fipsEnabled(false)
            .dualstackEnabled(false)
            .credentialsProvider(server::credentials)
            .httpClientBuilder(Apache5HttpClient.builder().proxyConfiguration(noProxy))
            .build();
    oldETag =
        s3.putObject(put -> put.bucket(BUCKET).key("original"), RequestBody.fromString("old"))
            .eTag();
  }

  @AfterAll
  static void stop() throws IOException {
    s3.close();
    server.close();
  }

  private static Path writeCopy(String name, String content) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, content);
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
  }

  private static String etagOf(String key) {
    return s3.headObject(head -> head.bucket(BUCKET).key(key)).eTag();
  }

  private static GetObjectRequest.Builder get(String key) {
    return GetObjectRequest.builder().bucket(BUCKET).key(key);
  }

  private static void assertStatus(int status, ThrowingCallable request) {
    assertThatExceptionOfType(S3Exception.class)
        .isThrownBy(request)
        .returns(status, S3Exception::statusCode);
  }

  @Test
  void copiedObjectHasTheETagOfTheOriginal() throws IOException {
    writeCopy("objects/bucket/same", "old");
    assertThat(s3.listObjectsV2(list -> list.bucket(BUCKET).prefix("same")).contents())
        .extracting(S3Object::eTag)
        .containsExactly(oldETag);
    assertThat(etagOf("same")).isEqualTo(oldETag);
    assertThat(s3.getObjectAsBytes(get("same").range("bytes=1-").build()).response().eTag())
        .isEqualTo(oldETag);
  }

  @Test
  void copiedObjectIsReplacedOnlyIfTheConditionHolds() throws IOException {
    Path file = writeCopy("objects/bucket/written", "old");
    RequestBody next = RequestBody.fromString("new");
    assertStatus(
        412, () -> s3.putObject(put -> put.bucket(BUCKET).key("written").ifNoneMatch("*"), next));
    assertStatus(
        412,
        () -> s3.putObject(put -> put.bucket(BUCKET).key("written").ifMatch(OTHER_ETAG), next));
    s3.putObject(put -> put.bucket(BUCKET).key("written").ifMatch(oldETag), next);
    assertThat(file).hasContent("new");
    assertStatus(
        412, () -> s3.putObject(put -> put.bucket(BUCKET).key("written").ifMatch(oldETag), next));
  }

  @Test
  void copiedObjectIsReadOnlyIfTheConditionHolds() throws IOException {
    writeCopy("objects/bucket/read", "old");
    assertStatus(412, () -> s3.getObjectAsBytes(get("read").ifMatch(OTHER_ETAG).build()));
    assertStatus(304, () -> s3.getObjectAsBytes(get("read").ifNoneMatch(oldETag).build()));
    assertStatus(
        412,
        () ->
            s3.copyObject(
                copy ->
                    copy.sourceBucket(BUCKET)
                        .sourceKey("read")
                        .copySourceIfMatch(OTHER_ETAG)
                        .destinationBucket(BUCKET)
                        .destinationKey("target")));
    assertThat(s3.getObjectAsBytes(get("read").ifMatch(oldETag).build()).asUtf8String())
        .isEqualTo("old");
  }

  @Test
  void fileIsHashedAgainOnlyIfItLooksChanged() throws IOException {
    Path file = writeCopy("objects/bucket/hashed", "old");
    Files.setLastModifiedTime(file, FileTime.fromMillis(10_000));
    assertThat(etagOf("hashed")).isEqualTo(oldETag);

    // Only a second hash could reveal this change.
    Files.writeString(file, "new");
    Files.setLastModifiedTime(file, FileTime.fromMillis(10_000));
    assertThat(etagOf("hashed")).isEqualTo(oldETag);

    Files.setLastModifiedTime(file, FileTime.fromMillis(20_000));
    assertThat(etagOf("hashed")).isNotEqualTo(oldETag);
  }

  @Test
  void filesThatEveryUserMayReadStillNeedASignature() throws Exception {
    writeCopy("objects/bucket/open", "old");
    Path earlierBucket = writeCopy("objects/earlier/open", "old").getParent();
    Files.setPosixFilePermissions(earlierBucket, PosixFilePermissions.fromString("rwxrwxrwx"));
    HttpClient http = HttpClient.newHttpClient();
    for (String path : List.of("/bucket/open", "/earlier/open", "/earlier")) {
      HttpRequest unsigned = HttpRequest.newBuilder(URI.create(server.endpoint() + path)).build();
      assertThat(http.send(unsigned, BodyHandlers.discarding()).statusCode())
          .as(path)
          .isEqualTo(403);
    }
  }

  @Test
  void startHidesCopiedCredentialsFromOtherUsers() throws IOException {
    assertThat(Files.getPosixFilePermissions(directory.resolve("credentials")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }
}
