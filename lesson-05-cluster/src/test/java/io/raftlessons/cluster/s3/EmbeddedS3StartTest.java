package io.raftlessons.cluster.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftlessons.runtime.ClosedDirectory;
import io.raftlessons.runtime.ExpectedModes;
import io.raftlessons.runtime.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;

/** Tests how the server starts, which files it keeps or deletes then, and how it stops. */
class EmbeddedS3StartTest {
  @TempDir Path directory;
  private EmbeddedS3 server;

  @BeforeEach
  void start() throws IOException {
    server = start(0, Optional.empty());
  }

  private EmbeddedS3 start(int port, Optional<AwsBasicCredentials> given) throws IOException {
    return EmbeddedS3.start(directory, port, given, List.of("bucket"));
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
    server.close();
  }

  @Test
  void unfinishedUploadsAreDeletedAtTheNextStart() throws IOException {
    Path kept = directory.resolve("objects/bucket/kept");
    Files.writeString(kept, "kept");
    int port = server.endpoint().getPort();
    server.close();
    Path left = directory.resolve("arrivals/objects/of-a-process-that-was-killed");
    Files.writeString(left, "half of it");
    server = start(port, Optional.empty());
    assertThat(server.endpoint().getPort()).isEqualTo(port);
    assertThat(left).doesNotExist();
    assertThat(kept).hasContent("kept");
  }

  @Test
  void startFailsIfDirectoryOrPortIsInUse() throws IOException {
    assertThatIOException()
        .isThrownBy(() -> start(0, Optional.empty()))
        .withMessageContaining("is in use by this process");
    int taken = server.endpoint().getPort();
    Path other = directory.resolve("other");
    assertThatIOException()
        .isThrownBy(() -> EmbeddedS3.start(other, taken, Optional.empty(), List.of()))
        .withMessageContaining("cannot listen on port " + taken + " of 127.0.0.1");
    EmbeddedS3.start(other, 0, Optional.empty(), List.of())
        .close(); // The failed start has released the lock.
  }

  @Test
  void credentialsAreCreatedOnceAndReadableOnlyByTheirOwner() throws IOException {
    Path file = directory.resolve("credentials");
    AwsBasicCredentials made = server.credentials();
    assertThat(made.secretAccessKey()).matches("[0-9a-f]{48}");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    server.close();
    server = start(0, Optional.empty());
    assertThat(server.credentials()).isEqualTo(made);
    server.close();
    AwsBasicCredentials given = AwsBasicCredentials.create("root", "given-by-somebody");
    server = start(0, Optional.of(given));
    assertThat(server.credentials()).isEqualTo(given);
    assertThat(Files.readString(file)).contains(made.secretAccessKey());
  }

  @Test
  void damagedCredentialsFileIsReportedWithoutItsContent() throws IOException {
    server.close();
    Path file = directory.resolve("credentials");
    for (byte[] damaged :
        List.of(
            new byte[0],
            "raft\n".getBytes(UTF_8),
            "raft\n\n".getBytes(UTF_8),
            "raft\nse cret\n".getBytes(UTF_8),
            "raft\nsecret\nmore\n".getBytes(UTF_8),
            new byte[] {'r', '\n', (byte) 0xff, '\n'})) {
      Files.write(file, damaged);
      assertThatIOException()
          .isThrownBy(() -> start(0, Optional.empty()))
          .withMessageContaining(file + " is damaged")
          .withMessageNotContaining("cret");
    }
    Files.delete(file);
    server = start(0, Optional.empty());
    assertThat(server.credentials().secretAccessKey()).hasSize(48);
  }

  @Test
  @Timeout(60)
  void serverStopsDespiteAnOpenConnection() throws IOException {
    int port = server.endpoint().getPort();
    try (Socket idle = new Socket(InetAddress.getLoopbackAddress(), port)) {
      idle.getOutputStream().write("GET / HTTP/1.1\r\n".getBytes(UTF_8));
      server.close();
      assertThat(FreePorts.isFree(port)).isTrue();
    }
  }

  @Test
  void credentialsThatTheAccountCannotReadAreNotMissing() throws Throwable {
    ClosedDirectory.check(
        directory,
        () ->
            assertThatIOException()
                .isThrownBy(() -> CredentialsFile.read(directory))
                .withMessageEndingWith("permission denied"));
  }

  @Test
  void groupOfSetgidDirectoryGetsTheCredentialsAndTheBuckets(@TempDir Path volume)
      throws IOException {
    Files.setAttribute(volume, "unix:mode", 02770);
    EmbeddedS3.start(volume.resolve("s3"), 0, Optional.empty(), List.of("bucket")).close();
    try (Stream<Path> entries = Files.walk(volume)) {
      assertThat(entries.skip(1)).allSatisfy(ExpectedModes::assertShared);
    }
  }
}
