package io.raftlessons.snapshots;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlessons.replication.RaftException;
import io.raftlessons.replication.ReplicationConfig;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.runtime.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs programs that embed {@link Raft}, but without Maven. */
@Timeout(120)
@Tag("slow")
@Tag("release")
class EmbeddingTest {
  private static final Path PROJECT = Path.of("..", "docs", "embedding");

  /** The longest time for which a call is repeated while servers start or elect a leader. */
  private static final Duration LONGEST_OUTAGE = Duration.ofMinutes(2);

  private final HttpClient client =
      HttpClient.newBuilder().followRedirects(HttpClient.Redirect.NORMAL).build();

  private final Map<String, Process> processes = new TreeMap<>();
  @TempDir Path directory;

  @AfterEach
  void killProcesses() throws InterruptedException {
    for (Process process : processes.values()) {
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  void programContinuesCountAfterRestart() throws IOException, InterruptedException {
    compile("../docs/embedding/src/main/java/Counter.java");
    for (int count = 1; count <= 2; count++) {
      assertThat(start("counter", "Counter", "data").waitFor()).isZero();
      assertThat(directory.resolve("counter.log")).content().contains("count: " + count);
    }
  }

  /** A program that opens the stores itself writes no such file. */
  @Test
  void counterOpensADirectoryWithoutTheFileIdentity() throws IOException, InterruptedException {
    compile("../docs/embedding/src/main/java/Counter.java");
    assertThat(start("counter", "Counter", "data").waitFor()).isZero();
    Files.delete(directory.resolve("data/identity"));
    assertThat(start("counter", "Counter", "data").waitFor()).isZero();
    assertThat(directory.resolve("counter.log")).content().contains("count: 2");
  }

  @Test
  @Timeout(300)
  void notesSurviveCrashReplacementAndRestartOfServers() throws IOException, InterruptedException {
    compile("../docs/embedding/src/main/java/Notes.java");
    Map<String, Integer> ports = new TreeMap<>();
    for (String id : List.of("s1", "s2", "s3", "s4")) {
      ports.put(id, freePort());
    }
    start("s1", "Notes", "s1", "" + ports.get("s1"), "new");
    call(ports.get("s1"), "PUT", "/notes/a", "in the snapshot");
    HttpRequest latin1 =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + (ports.get("s1") + 1000) + "/notes/a"))
            .PUT(HttpRequest.BodyPublishers.ofByteArray(new byte[] {(byte) 0xe4}))
            .build();
    assertThat(client.send(latin1, HttpResponse.BodyHandlers.ofString()).body())
        .isEqualTo("the body is not UTF-8\n");
    call(ports.get("s1"), "POST", "/snapshots/", "");
    for (String id : List.of("s2", "s3")) {
      start(id, "Notes", id, "" + ports.get(id));
      call(ports.get("s1"), "PUT", "/members/" + id, "127.0.0.1:" + ports.get(id));
    }
    call(ports.get("s2"), "PUT", "/notes/b", "in the log");

    processes.remove("s1").destroyForcibly().waitFor();
    call(ports.get("s2"), "PUT", "/notes/c", "without s1");
    call(ports.get("s2"), "DELETE", "/members/s1", "");
    start("s4", "Notes", "s4", "" + ports.get("s4"));
    call(ports.get("s2"), "PUT", "/members/s4", "127.0.0.1:" + ports.get("s4"));
    transferLeadership(ports.get("s2"), "s4");

    for (Process process : processes.values()) {
      process.destroy();
    }
    for (Process process : processes.values()) {
      process.waitFor();
    }
    for (String id : List.copyOf(processes.keySet())) {
      start(id, "Notes", id, "" + ports.get(id));
    }
    for (String id : processes.keySet()) {
      assertThat(call(ports.get(id), "GET", "/notes/a", "")).isEqualTo("in the snapshot\n");
      assertThat(call(ports.get(id), "GET", "/notes/b", "")).isEqualTo("in the log\n");
      assertThat(call(ports.get(id), "GET", "/notes/c", "")).isEqualTo("without s1\n");
    }
  }

  @Test
  @Timeout(300)
  void notesTakeAnySingleWordForNew() throws IOException, InterruptedException {
    compile("../docs/embedding/src/main/java/Notes.java");
    int port = freePort();
    start("s1", "Notes", "s1", "" + port, "--bootstrap");

    call(port, "PUT", "/notes/a", "alone");
    assertThat(call(port, "GET", "/notes/a", "")).isEqualTo("alone\n");
  }

  @Test
  @Timeout(300)
  void notesWithOneListFormAGroupAndRefuseBadInput() throws IOException, InterruptedException {
    compile("../docs/embedding/src/main/java/Notes.java");
    int port = freePort();
    int otherPort = freePort();
    String s1 = "s1=127.0.0.1:" + port;
    String s2 = "s2=127.0.0.1:" + otherPort;
    assertThat(start("s1", "Notes", "s1", "" + port, "s1:" + port, s2).waitFor()).isNotZero();
    assertThat(directory.resolve("s1.log")).content().contains("as ID=HOST:PORT");

    start("s1", "Notes", "s1", "" + port, s1, s2);
    start("s2", "Notes", "s2", "" + otherPort, s1, s2);
    call(port, "PUT", "/notes/a", "short");
    int limit = ReplicationConfig.defaults().maxEntryBytes();
    for (int bytes : List.of(limit, 3 * limit)) {
      HttpRequest large =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (port + 1000) + "/notes/a"))
              .PUT(HttpRequest.BodyPublishers.ofByteArray(new byte[bytes]))
              .build();
      assertThat(client.send(large, HttpResponse.BodyHandlers.ofString()).statusCode())
          .isEqualTo(413);
    }
    assertThat(call(otherPort, "GET", "/notes/a", "")).isEqualTo("short\n");
  }

  @Test
  @Timeout(300)
  void notesRefuseAForeignHostButNotThatOfARedirect() throws IOException {
    compile("../docs/embedding/src/main/java/Notes.java");
    int port = freePort();
    Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost member.test");
    start(
        "s1", "-Djdk.net.hosts.file=" + hosts, "Notes", "s1", "" + port, "s1=member.test:" + port);
    call(port, "PUT", "/notes/a", "secret");

    for (String host : List.of("localhost", "127.0.0.1", "member.test")) {
      assertThat(getNoteAs(host, port + 1000)).startsWith("HTTP/1.1 200").contains("secret");
    }
    for (String host : List.of("page.test", "localhost.page.test", "127.0.0.1.page.test")) {
      assertThat(getNoteAs(host, port + 1000)).startsWith("HTTP/1.1 403").doesNotContain("secret");
    }
  }

  /** Returns the whole response. Uses a socket, because the JDK's client sets the host itself. */
  private static String getNoteAs(String host, int port) throws IOException {
    try (Socket socket = new Socket("127.0.0.1", port)) {
      String request = "GET /notes/a HTTP/1.0\r\nHost: " + host + ":" + port + "\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  /** Runs the listing of "Create a server", with free ports in place of its own. */
  @Test
  void serverOfTheGuideFoundsNothingOnALostDiskAndCanBeReplaced() throws IOException {
    try (var loader =
            new URLClassLoader(new URL[] {directory.toUri().toURL()}, getClass().getClassLoader());
        var group = new TcpGroup(directory)) {
      String source = Files.readString(PROJECT.resolve("src/main/java/ThreeServers.java"));
      for (int number = 1; number <= 3; number++) {
        source = source.replace("127.0.0.1:700" + number, group.address("s" + number));
      }
      compile(Files.writeString(directory.resolve("ThreeServers.java"), source).toString());
      List<String> founders = List.of("s1", "s2", "s3");
      for (String id : founders) {
        startAsInGuide(loader, group, id);
      }
      group.leader().submit(new byte[0], TcpGroup.SOON).join();
      assertThat(founders).map(group::count).containsOnly(1);
      for (String id : founders) {
        group.stop(id);
      }

      Files.move(group.directory("s1"), directory.resolve("lost"));
      Raft empty = startAsInGuide(loader, group, "s1");
      assertThatThrownBy(empty.submit(new byte[0], Duration.ofSeconds(1))::join)
          .hasCauseInstanceOf(RaftException.EnqueueTimeout.class);
      startAsInGuide(loader, group, "s2");
      startAsInGuide(loader, group, "s3");
      assertThat(group.count("s2")).isEqualTo(1);

      Raft added = startAsInGuide(loader, group, "s4");
      assertThat(added.getConfiguration().latest().getServersList()).isEmpty();
      // On a busy machine, the leader can change during the replacement.
      await()
          .atMost(LONGEST_OUTAGE)
          .ignoreExceptions()
          .untilAsserted(
              () -> {
                group.leader().removeServer("s1", 0, TcpGroup.SOON).join();
                group.leader().addVoter("s4", group.address("s4"), 0, TcpGroup.SOON).join();
              });
      assertThat(group.count("s4")).isEqualTo(1);
    }
  }

  private static Raft startAsInGuide(ClassLoader loader, TcpGroup group, String id)
      throws IOException {
    return group.start(
        id,
        (builder, data, machine) -> {
          try {
            return (Raft)
                loader
                    .loadClass("ThreeServers")
                    .getMethod("open", String.class, String.class, Path.class, StateMachine.class)
                    .invoke(null, id, group.address(id), data, machine);
          } catch (ReflectiveOperationException e) {
            throw new IOException(e);
          }
        });
  }

  /** Repeats a transfer until the target refuses it because it is the leader. */
  private void transferLeadership(int port, String target) {
    URI uri = URI.create("http://127.0.0.1:" + (port + 1000) + "/leader/" + target);
    HttpRequest request =
        HttpRequest.newBuilder(uri).PUT(HttpRequest.BodyPublishers.noBody()).build();
    await()
        .atMost(LONGEST_OUTAGE)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(
            () -> client.send(request, HttpResponse.BodyHandlers.ofString()).body(),
            answer -> answer.contains(target + " leads already"));
  }

  private void compile(String source) {
    int compiled =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                null,
                null,
                "-proc:none",
                "-cp",
                System.getProperty("java.class.path"),
                "-d",
                directory.toString(),
                source);
    assertThat(compiled).isZero();
  }

  /** Starts a compiled program. Its output goes to a file with the name of the process. */
  private Process start(String name, String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-XX:TieredStopAtLevel=1");
    command.add("-cp");
    command.add(directory + File.pathSeparator + System.getProperty("java.class.path"));
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(name + ".log").toFile())
            .start();
    processes.put(name, process);
    return process;
  }

  /** Returns a free port. The port that is higher by 1000 is free, too. */
  private static int freePort() {
    return IntStream.generate(FreePorts::next)
        .filter(port -> FreePorts.isAvailable(port + 1000))
        .findFirst()
        .orElseThrow();
  }

  /** Sends a request until a server answers with 200, and returns the answer. */
  private String call(int port, String method, String path, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (port + 1000) + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpResponse<String> answer =
        await()
            .atMost(LONGEST_OUTAGE)
            .ignoreExceptionsInstanceOf(IOException.class)
            .until(
                () -> client.send(request, HttpResponse.BodyHandlers.ofString()),
                response -> response.statusCode() == 200);
    if (path.startsWith("/notes/")) {
      assertThat(answer.previousResponse()).as("a redirect to the leader").isEmpty();
    }
    return answer.body();
  }

  @Test
  void exampleProjectDependsOnCurrentVersion() throws IOException {
    String version =
        Files.readString(Path.of("..", "pom.xml"))
            .replaceFirst("(?s).*?<artifactId>raft-lessons</artifactId>\\s*<version>", "")
            .replaceFirst("(?s)</version>.*", "");
    assertThat(Files.readString(PROJECT.resolve("pom.xml")))
        .containsIgnoringWhitespaces(
            "<artifactId>lesson-04-snapshots</artifactId><version>" + version + "</version>");
  }

  /** Generated protobuf classes refuse to run with an older protobuf than the one of protoc. */
  @Test
  void manualNamesOldestVersionOfProtobufThatWorks() throws IOException {
    String version =
        Files.readString(Path.of("..", "pom.xml"))
            .replaceFirst("(?s).*<protobuf.version>(.*)</protobuf.version>.*", "$1");
    assertThat(Path.of("../docs/reference/packaging.md"))
        .content()
        .contains("| protobuf-java | " + version + " or later |");
  }

  /**
   * Programs use the MapDB stores without a dependency of their own on MapDB. MapDB requires ranges
   * of versions, for which Maven would replace the versions of any program.
   */
  @Test
  void programsGetMapDbButNotItsVersionRanges() throws IOException {
    String mapDb =
        Files.readString(Path.of("..", "pom.xml"))
            .replaceFirst("(?s).*<artifactId>mapdb</artifactId>", "")
            .replaceFirst("(?s)</dependency>.*", "");
    assertThat(mapDb)
        .doesNotContain("optional", "scope")
        .contains("org.jetbrains.kotlin", "org.eclipse.collections", "com.google.guava");
  }
}
