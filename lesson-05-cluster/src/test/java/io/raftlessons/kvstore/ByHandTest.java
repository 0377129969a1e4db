package io.raftlessons.kvstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.raftlessons.cluster.launcher.NodeArchive;
import io.raftlessons.cluster.s3.EmbeddedS3;
import io.raftlessons.emptypage.lesson5.PlainArchive;
import io.raftlessons.emptypage.run.Answer;
import io.raftlessons.emptypage.run.CallOptions;
import io.raftlessons.emptypage.run.HttpCalls;
import io.raftlessons.emptypage.run.Workloads;
import io.raftlessons.runtime.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts kvstore with plain {@code java} commands, as by-hand.md does. */
@Tag("slow")
@Tag("cluster")
class ByHandTest {
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  /**
   * The directory of a cluster of version 0.10. The bucket has the orders 17 and 18. The orders 19
   * and 20 are only in the logs.
   */
  private static final Path VERSION_0_10 = Path.of("src/test/resources/emptypage/by-hand-0.10");

  /**
   * The directory of a cluster of version 0.11, in which s3 has replaced s1. The bucket has "my
   * key" and order 17. Order 18 is only in the logs.
   */
  private static final Path VERSION_0_11 = Path.of("src/test/resources/emptypage/by-hand-0.11");

  /** The directory of a cluster whose servers have its id. Server s3 has replaced s1. */
  private static final Path VERSION_0_16 = Path.of("src/test/resources/emptypage/by-hand-0.16");

  private static final Path OUR_INGRESS =
      Path.of("src/main/java/io/raftlessons/emptypage/lesson5/PlainIngress.java");

  private static final Path OUR_STORAGE =
      Path.of(
          "../lesson-02-replication/src/main/java/io/raftlessons/emptypage/storage/PlainStorage.java");

  private static final Path STARTER_OF_STORAGE =
      Path.of(
          "../lesson-02-replication/src/exercise/java/io/raftlessons/emptypage/storage/MyStorage.java");

  private String mine = ""; // the value of -Dmine

  /** Whether the next process runs classes that the test has compiled. */
  private boolean hasOwnClasses;

  private final Path data;
  private final int port =
      IntStream.generate(FreePorts::next)
          .filter(first -> IntStream.range(first, first + 15).allMatch(FreePorts::isAvailable))
          .findFirst()
          .orElseThrow();

  /** The port of a proxy that every process must ignore. It belongs to s6, which never runs. */
  private final int deadProxyPort = port + 14;

  private final List<Process> processes = new ArrayList<>();

  ByHandTest(@TempDir Path data) {
    this.data = data;
  }

  @AfterEach
  void killAll() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }

  private Process java(String... arguments) throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    ProcessBuilder builder =
        new ProcessBuilder(
            java,
            "-Xms0",
            "-Xmx256m",
            "-Ddata=" + data,
            "-Dport=" + port,
            "-Dtick=30",
            "-Dhttp.proxyHost=127.0.0.1",
            "-Dhttp.proxyPort=" + deadProxyPort,
            "-Dmine=" + mine);
    NodeArchive archive = NodeArchive.get();
    String classPath = archive.classPath();
    if (hasOwnClasses) {
      // The archive does not fit a class path with another beginning.
      classPath = data.resolve("own") + File.pathSeparator + classPath;
      builder.command().addAll(NodeArchive.FAST);
    } else {
      builder.command().addAll(archive.options());
    }
    builder.command().add(Main.class.getName());
    builder.command().addAll(List.of(arguments));
    builder.environment().put("http_proxy", "http://127.0.0.1:" + deadProxyPort);
    builder.environment().keySet().removeAll(List.of("no_proxy", "NO_PROXY"));
    builder.environment().put("CLASSPATH", classPath);
    builder
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(data.resolve("output").toFile()));
    Process process = builder.start();
    processes.add(process);
    return process;
  }

  private String output() throws IOException {
    return Files.readString(data.resolve("output"), Charset.defaultCharset());
  }

  private String url(int server, String path) {
    return "http://127.0.0.1:" + (port + (server < 3 ? server : server + 4)) + path;
  }

  private Answer call(int server, String method, String path, String value, String key)
      throws Exception {
    String url = url(server, path);
    CallOptions options = new CallOptions(key, OptionalInt.empty());
    return Workloads.untilAnswered(() -> HttpCalls.attempt(method, url, value, options), () -> {});
  }

  private String call(int server, String method, String path) throws Exception {
    return call(server, method, path, "", "").text();
  }

  private String order(int server, String item, String key) throws Exception {
    return call(server, "POST", "/kv/cart", item, key).text();
  }

  @Test
  void clusterOfVersion010ReplacesAServerAndComesBackFromTheBucket() throws Exception {
    EmbeddedS3 s3 = startWithOldData(VERSION_0_10, "s3");
    try (s3) {
      java("run", "0");
      Process second = java("run", "1");
      Process third = java("run", "2");
      assertThat(order(0, "book", "order-17")).isEqualTo("book");
      assertThat(order(1, "lamp", "order-19")).isEqualTo("bookpenlamp");
      assertThat(call(1, "GET", "/kv/Zebra")).isEqualTo("Z41z9");
      assertThat(call(1, "DELETE", "/kv/Zebra")).isEqualTo("ok");
      assertThat(call(2, "GET", "/status")).contains("\"server\": 2", "\"voters\": [0, 1, 2]");
      badInputIsRefusedAndChangesNothing();

      AtomicBoolean isReplaced = new AtomicBoolean();
      FutureTask<Integer> client = new FutureTask<>(() -> appendUntil(isReplaced));
      new Thread(client).start();
      try {
        third.destroyForcibly().onExit().join();
        lose("s2");
        replaceServer2ByAServerWithAStudentsClasses();
        second.destroyForcibly().onExit().join();
      } finally {
        isReplaced.set(true);
      }
      int lastKey = client.get();
      assertThat(lastKey).isPositive();
      for (int key = 1; key <= lastKey; key += 1 + lastKey / 50) { // a sample, to save time
        assertThat(call(3, "GET", "/kv/new" + key)).isEqualTo("x");
      }
      assertThat(order(3, " & tea", "order-21")).isEqualTo("bookpenlampmug & tea");
      call(3, "PUT", "/kv/my-key", "lastWrite", "");

      awaitInBucket(s3, "lastWrite");
      killAll();
      lose("s0", "s1", "server3");
      initAndRunAMajority();
      assertThat(order(2, " & tea", "order-21")).isEqualTo("bookpenlampmug & tea");
      assertThat(call(1, "GET", "/kv/my-key")).isEqualTo("lastWrite");

      Files.writeString(data.resolve("cluster-id"), "another");
      Files.writeString(data.resolve("s0/cluster-id"), "another");
      java("run", "0");
      await().atMost(PATIENCE).untilAsserted(() -> assertThat(output()).contains("s0 belongs to"));
    }
  }

  private void badInputIsRefusedAndChangesNothing() throws Exception {
    byte[] noUtf8 = {(byte) 0xff};
    assertThat(HttpCalls.call("PUT", url(1, "/kv/cart"), noUtf8, Map.of()).status()).isEqualTo(400);
    assertThat(call(1, "PUT", "/kv/cart", "x".repeat(1_025), "").status()).isEqualTo(400);
    assertThat(call(1, "DELETE", "/kv/cart", "x", "").status()).isEqualTo(400);
    for (String key : List.of("", "cart%FF", "cart?color=blue", "k".repeat(257))) {
      assertThat(call(1, "PUT", "/kv/" + key, "x", "").status()).as(key).isEqualTo(400);
    }
    assertThat(call(1, "GET", "/kv/cart")).isEqualTo("bookpenlampmug");
    assertThat(call(1, "GET", "/kv/" + "k".repeat(256))).isEqualTo("no value");
  }

  /** Appends to new keys through server 0, and returns the number of the last key. */
  private int appendUntil(AtomicBoolean stop) throws Exception {
    int last = 0;
    while (!stop.get()) {
      last++;
      assertThat(call(0, "POST", "/kv/new" + last, "x", "append-" + last).text()).isEqualTo("x");
    }
    return last;
  }

  private void replaceServer2ByAServerWithAStudentsClasses() throws Exception {
    assertThat(call(0, "DELETE", "/voters/1")).contains("first remove a server that is lost");
    assertThat(call(0, "DELETE", "/voters/2")).contains("\"voters\": [0, 1]");
    assertThat(call(1, "DELETE", "/voters/1")).contains("two voters must remain");
    assertThat(java("join", "3").waitFor()).isZero();

    compileIngressOfAStudent();
    mine = "Ingress";
    hasOwnClasses = true;
    java("run", "3");
    mine = "";
    hasOwnClasses = false;
    assertThat(call(3, "GET", "/kv/Zebra")).isEqualTo("no value");
    assertThat(output()).contains("PlainStore, MyIngress");
    assertThat(call(1, "PUT", "/voters/3")).contains("\"voters\": [0, 1, 3]");
  }

  private void compileIngressOfAStudent() throws IOException {
    String ours = Files.readString(OUR_INGRESS);
    compile(
        Files.writeString(
            data.resolve("MyIngress.java"), ours.replace("PlainIngress", "MyIngress")));
  }

  private void compile(Path source) {
    String[] arguments = {"-proc:none", "-d", data.resolve("own").toString(), source.toString()};
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
  }

  @Test
  void mineAllRunsOurClassesInPlaceOfMissingOnesAndOfStarters() throws Exception {
    startWithOldData(VERSION_0_11, "bucket").close();
    mine = "all";
    hasOwnClasses = true;
    compile(STARTER_OF_STORAGE);
    assertThat(java("show", "0").waitFor()).isEqualTo(1);
    assertThat(output()).contains("none of your classes");

    compileIngressOfAStudent();
    java("run", "0");
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(output()).contains("Its classes are"));
    assertThat(output()).contains("PlainStorage, PlainSnapshotFile, PlainStore, MyIngress");
  }

  @Test
  void checkedExceptionOfAStudentsClassEndsTheProcess() throws Exception {
    String throwing =
        Files.readString(OUR_INGRESS)
            .replace("PlainIngress", "MyIngress")
            .replace(
                "public void tick() {",
                """
                public void tick() { raise(new Exception("to do")); }
                static <E extends Exception> void raise(Exception e) throws E { throw (E) e; }
                void ourTick() {""");
    compile(Files.writeString(data.resolve("MyIngress.java"), throwing));
    startWithOldData(VERSION_0_11, "bucket").close();
    mine = "Ingress";
    hasOwnClasses = true;
    assertThat(java("run", "0").onExit().thenApply(Process::exitValue))
        .succeedsWithin(PATIENCE)
        .isEqualTo(1);
    assertThat(output()).contains("java.lang.Exception: to do");
  }

  @Test
  void mineAllRunsAFinishedClassWhoseTextContainsTheMessageOfTheStarter() throws Exception {
    String finished =
        Files.readString(OUR_STORAGE)
            .replace("PlainStorage", "MyStorage")
            .replace(
                "implements Storage {",
                "implements Storage { String note = \"compaction is not written yet\";");
    compile(Files.writeString(data.resolve("MyStorage.java"), finished));
    mine = "all";
    hasOwnClasses = true;
    EmbeddedS3 s3 = startWithOldData(VERSION_0_11, "bucket");
    try (s3) {
      assertThat(java("join", "4").waitFor()).isZero();
      java("run", "4");
      await().atMost(PATIENCE).untilAsserted(() -> assertThat(output()).contains("Its classes"));
      assertThat(output()).contains("PlainNetwork, MyStorage");
    }
  }

  @Test
  void bucketOfVersion010IsRestored() throws Exception {
    EmbeddedS3 s3 = startWithOldData(VERSION_0_10, "s3");
    try (s3) {
      lose("s0", "s1", "s2");
      initAndRunAMajority();
      assertThat(order(1, "book", "order-17")).isEqualTo("book");
      assertThat(order(2, "tea", "order-21")).isEqualTo("bookpentea");
    }
  }

  @Test
  void serversOfVersion011RunInTheirClusterButNotInTheOneFromTheirBucket() throws Exception {
    EmbeddedS3 s3 = startWithOldData(VERSION_0_11, "bucket");
    String oldId = Files.readString(data.resolve("cluster-id"));
    try (s3) {
      lose("s0", "s2", "s3");
      assertThat(java("init").waitFor()).as("%s", output()).isZero();
      assertThat(java("show", "1").waitFor()).isZero();
      assertThat(output()).contains("cart book;", "my key hello world;");
    }
    for (String name : List.of("s0", "s1", "s2")) {
      Files.move(data.resolve(name), data.resolve("new-" + name));
    }
    for (String name : List.of("s0", "s3")) {
      Files.move(data.resolve("lost-" + name), data.resolve(name));
    }
    assertThat(java("run", "0").onExit()).succeedsWithin(PATIENCE);
    assertThat(output()).contains("s0 is from version 0.10 or 0.11");

    Files.writeString(data.resolve("cluster-id"), oldId);
    java("run", "0");
    java("run", "3");
    assertThat(order(3, "book", "order-17")).isEqualTo("book");
    assertThat(call(0, "GET", "/kv/cart")).isEqualTo("book & pen");
  }

  @Test
  void serversOfVersion016KeepTheirValuesAndIdempotencyKeys() throws Exception {
    startWithOldData(VERSION_0_16, "bucket").close();
    java("run", "0");
    java("run", "3");
    assertThat(order(3, "book", "order-17")).isEqualTo("book");
    assertThat(order(0, " & pen", "order-18")).isEqualTo("book & pen");
    assertThat(call(0, "GET", "/kv/cart")).isEqualTo("book & pen");
  }

  /** Needs a process, because the JDK reads the limits of all its HTTP servers only once. */
  @Test
  void longestKeyIsServedButAHugeHeaderIsNotRead() throws Exception {
    startWithOldData(VERSION_0_11, "bucket").close();
    java("run", "0");
    String path = "/kv/" + "%6B".repeat(256);
    // Without a value, the server answers although it has no majority.
    assertThat(call(0, "PUT", path, "", "k".repeat(14_000)).text()).startsWith("a value has");

    Map<String, String> hugeHeader = Map.of("X-Long", "x".repeat(20_000));
    assertThatIOException()
        .isThrownBy(() -> HttpCalls.call("GET", url(0, "/status"), new byte[0], hugeHeader));
    assertThat(call(0, "GET", "/status")).contains("\"server\": 0");
  }

  private EmbeddedS3 startWithOldData(Path version, String bucket) throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(version.resolve("data.zip"));
        Stream<Path> files = Files.walk(zip.getPath("/"))) {
      for (Path file : files.skip(1).toList()) {
        Files.copy(file, data.resolve(file.toString().substring(1)));
      }
    }
    return EmbeddedS3.start(
        data.resolve(bucket), port + 6, Optional.empty(), List.of(PlainBucket.NAME));
  }

  private void awaitInBucket(EmbeddedS3 s3, String word) throws IOException {
    List<String> login = Files.readAllLines(data.resolve("s3/credentials"));
    try (PlainBucket bucket = new PlainBucket(s3.endpoint(), login.get(0), login.get(1))) {
      await()
          .atMost(PATIENCE)
          .pollInterval(Duration.ofSeconds(1))
          .ignoreException(IOException.class) // an upload may disturb the restore
          .until(() -> new PlainArchive(bucket).restore().orElseThrow().state().contains(word));
    }
  }

  private void lose(String... directories) throws IOException {
    for (String name : directories) {
      Files.move(data.resolve(name), data.resolve("lost-" + name));
    }
  }

  private void initAndRunAMajority() throws Exception {
    assertThat(java("init").waitFor()).as("%s", output()).isZero();
    java("run", "1");
    java("run", "2");
  }
}
