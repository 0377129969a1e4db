package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.config.TlsFiles;
import io.raftlessons.cluster.launcher.Commands.Result;
import io.raftlessons.cluster.security.ClusterTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertsCommandTest {
  @TempDir Path temporary;

  private Path certs;
  private Commands cluster;

  @BeforeEach
  void prepare() throws IOException {
    certs = temporary.resolve("certs");
    cluster = new Commands(temporary.resolve("raft-data"));
  }

  private Result run(String... options) {
    return cluster.run(
        Stream.concat(Stream.of("certs", certs.toString()), Stream.of(options))
            .toArray(String[]::new));
  }

  private ClusterTls read(String name, int node) {
    Path files = certs.resolve("node-" + node);
    return ClusterTls.read(
        name,
        "node-" + node,
        new TlsFiles(
            files.resolve("ca.pem"), files.resolve("certificate.pem"), files.resolve("key.pem")));
  }

  @Test
  void nodesCanUseTheirFiles() throws IOException {
    Result result = run("--cluster-name=my_cluster", "--days=40");
    assertThat(result.err()).isEmpty();
    assertThat(result.code()).isZero();
    Instant expected = Instant.now().plus(Duration.ofDays(40));
    for (int node = 1; node <= 3; node++) {
      assertThat(read("my_cluster", node).validUntil())
          .isBetween(expected.minusSeconds(600), expected);
    }
    assertThat(result.out())
        .contains("node-1: node-1.my_cluster, localhost, 127.0.0.1, ::1\n")
        .contains("RAFT_TLS__KEY_FILE=" + certs.resolve("node-1/key.pem"));
  }

  @Test
  void onlyTheOwnerCanReadKeysAndTokens() throws IOException {
    run("--nodes=1");
    try (Stream<Path> files = Files.walk(certs)) {
      assertThat(files.filter(Files::isRegularFile))
          .hasSize(9)
          .allSatisfy(
              file ->
                  assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                      .as(file.toString())
                      .isEqualTo(
                          file.toString().matches(".*/(ca|certificate)\\.pem")
                              ? "rw-r--r--"
                              : "rw-------"));
    }
  }

  @Test
  void outputContainsNoToken() throws IOException {
    Result result = run();
    String token = Files.readString(certs.resolve("admin-token")).strip();
    assertThat(token).hasSize(64);
    assertThat(certs.resolve("node-2/admin-token")).hasContent(token);
    assertThat(result.out()).doesNotContain(token);
  }

  @Test
  void nodesCanBeAddedLaterWithoutChangingTheOthers() throws IOException {
    run();
    String first = Files.readString(certs.resolve("node-1/key.pem"));
    Result result = run("--nodes=5");
    assertThat(result.code()).isZero();
    assertThat(result.out()).contains("node-5: ").doesNotContain("node-3: ");
    assertThat(certs.resolve("node-1/key.pem")).hasContent(first.strip());
    assertThat(read("raft-lessons", 5).validUntil()).isAfter(Instant.now());
  }

  @Test
  void keyInTheFileOfTheAuthorityIsNotCopiedToANode() throws IOException {
    run("--nodes=1");
    Path authority = certs.resolve("ca.pem");
    String certificate = Files.readString(authority);
    Files.writeString(authority, Files.readString(certs.resolve("ca-key.pem")) + certificate);
    assertThat(run("--nodes=2").err()).isEmpty();
    assertThat(certs.resolve("node-2/ca.pem")).hasContent(certificate);
  }

  @Test
  void firstCommandReplacesTheFilesThatWereMovedAway() throws IOException {
    String[] first = {"--host=node-1=raft-1", "--host=node-2=raft-2"};
    run(first);
    String other = Files.readString(certs.resolve("node-2/key.pem"));
    Files.move(certs.resolve("node-1"), temporary.resolve("old"));
    assertThat(run(first).out()).contains("node-1: ", ", raft-1\n").doesNotContain("node-2: ");
    assertThat(certs.resolve("node-2/key.pem")).hasContent(other.strip());
  }

  @Test
  void existingCertificatesAreNotReplaced() {
    run();
    Result result = run();
    assertThat(result.code()).isEqualTo(1);
    assertThat(result.err()).contains("already contains the certificates of 3 nodes");
  }

  @Test
  void directoryOfAnotherClusterIsRefused() {
    run();
    Result result = run("--nodes=4", "--cluster-name=other");
    assertThat(result.code()).isEqualTo(1);
    assertThat(result.err()).contains("belongs to CN=raft-lessons, not to cluster other");
    assertThat(certs.resolve("node-4")).doesNotExist();
  }

  @Test
  void directoryWithOtherFilesIsRefused() throws IOException {
    Files.createDirectories(certs);
    Files.writeString(certs.resolve("thesis.tex"), "x");
    assertThat(run().err()).contains("contains other files and no ca.pem");
    assertThat(certs).isDirectoryNotContaining(file -> !file.endsWith("thesis.tex"));
  }

  @Test
  void directoryThatCannotBeWrittenIsReported() throws IOException {
    Files.writeString(certs, "a file");
    Result result = run();
    assertThat(result.code()).isEqualTo(1);
    assertThat(result.err()).startsWith("error: cannot write to " + certs).hasLineCount(1);
  }

  /** The disk was full, for example. */
  @Test
  void interruptedCommandCanBeRepeated() throws IOException {
    run("--nodes=1");
    Files.createDirectory(certs.resolve("new-node-2"));
    Files.writeString(certs.resolve("new-node-2/key.pem"), "incomplete");
    assertThat(run().err()).isEmpty();
    assertThat(read("raft-lessons", 2).validUntil()).isAfter(Instant.now());
    assertThat(certs.resolve("new-node-2")).doesNotExist();
  }

  @Test
  void hostsAreAddedToTheCertificatesOfTheirNodes() {
    Result result =
        run("--host=node-1=raft-1.example.org", "--host=node-2=10.0.0.2", "--host=*.example.org");
    assertThat(result.out())
        .contains("::1, raft-1.example.org, *.example.org\n")
        .contains("::1, 10.0.0.2, *.example.org\n")
        .contains("node-3: node-3.raft-lessons, localhost, 127.0.0.1, ::1, *.example.org\n");
  }

  @ParameterizedTest
  @CsvSource({
    "--nodes=10, --nodes must be from 1 to 9",
    "--days=0, --days must be from 1 to 3650",
    "--host=node-1=a b, use a host name or an IP address",
    "--host=node-1=10.0.0.256, use a host name or an IP address",
    "--host=1.2, use a host name or an IP address",
    "--host=1::2::3, use a host name or an IP address",
    "--host=node-4=raft-4, there are only 3 nodes"
  })
  void wrongOptionIsReportedBeforeAnyFileIsCreated(String option, String message) {
    Result result = run(option);
    assertThat(result.code()).isEqualTo(1);
    assertThat(result.err()).contains(message);
    assertThat(certs).doesNotExist();
  }

  @Test
  void directoryWithOnlyADesktopFileCountsAsEmpty() throws IOException {
    Files.createFile(Files.createDirectory(certs).resolve(".DS_Store"));
    assertThat(run("--nodes=1").code()).isZero();
  }
}
