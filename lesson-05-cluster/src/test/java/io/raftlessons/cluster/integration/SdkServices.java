package io.raftlessons.cluster.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftlessons.cluster.http.LocalHttp;
import io.raftlessons.runtime.FreePorts;
import io.raftlessons.runtime.GarbageCollector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A process with services of the real Java SDK: the example project of {@code docs/services}, and
 * {@code Orders} from the test resources. It has a class path of its own. The closures of {@code
 * Orders} ask this object for their results. Used by one thread.
 */
public final class SdkServices implements AutoCloseable {
  /** Builds the project in the first argument with Maven, and prints its class path. */
  private static final String BUILD =
      """
      maven="sh ../mvnw"
      $maven -v > /dev/null 2>&1 || maven=mvn
      exec $maven -q -B -f "$1" compile exec:exec -Dexec.executable=echo -Dexec.args=%classpath
      """;

  /** The SDK needs this library only at run time, but Orders chooses the address to listen at. */
  private static final String VERTX =
      """
      <dependency>
        <groupId>io.vertx</groupId><artifactId>vertx-core</artifactId><version>4.5.18</version>
        <exclusions><exclusion>
          <groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId>
        </exclusion></exclusions>
      </dependency>
      """;

  private static final String BUILD_LOG = "build.log";
  private static final String FAST_START = "-XX:TieredStopAtLevel=1";

  /** A run of Maven, and the file with its output. */
  private record Build(Process maven, Path log) {}

  /** The build that all instances in this JVM share; null until the first instance is created. */
  private static @Nullable Build sharedBuild;

  private final Path log;
  private final Build build;
  private final int port;
  private final HttpServer results;
  private final BlockingQueue<HttpExchange> asked = new LinkedBlockingQueue<>();
  private @Nullable Process process;

  /**
   * Begins to build the services, once in each JVM. {@link #start} waits for the end of the build.
   *
   * @param directory the directory for the output of the services
   */
  public SdkServices(Path directory) throws IOException {
    log = Files.createDirectories(directory).resolve("log");
    build = buildOnce();
    port = FreePorts.next();
    results = LocalHttp.server();
    results.createContext("/", asked::add);
    results.createContext("/discover", HttpExchange::close); // A registration is no closure.
    results.start();
  }

  private static synchronized Build buildOnce() throws IOException {
    if (sharedBuild == null) {
      // The build outlasts the temporary directory of a test.
      sharedBuild =
          build(Files.createTempDirectory(Path.of("target").toAbsolutePath(), "sdk-services"));
      Runtime.getRuntime().addShutdownHook(new Thread(sharedBuild.maven()::destroy));
    }
    return sharedBuild;
  }

  private static Build build(Path project) throws IOException {
    Path sources = Files.createDirectories(project.resolve("src/main/java"));
    Path example = Path.of("..", "docs", "services");
    Files.copy(example.resolve("src/main/java/Visits.java"), sources.resolve("Visits.java"));
    for (String own : List.of("Orders.java", "Greetings.java")) {
      Files.copy(Path.of("src/test/resources/services", own), sources.resolve(own));
    }
    String pom = Files.readString(example.resolve("pom.xml"));
    Files.writeString(
        project.resolve("pom.xml"), pom.replace("</dependencies>", VERTX + "</dependencies>"));
    ProcessBuilder maven =
        new ProcessBuilder("sh", "-c", BUILD, "sh", project.resolve("pom.xml").toString())
            .redirectErrorStream(true)
            .redirectOutput(project.resolve(BUILD_LOG).toFile());
    // The build takes only seconds. Without the second JIT compiler it needs half the processor
    // time.
    maven.environment().merge("MAVEN_OPTS", FAST_START, (given, fast) -> given + " " + fast);
    return new Build(maven.start(), project.resolve(BUILD_LOG));
  }

  /** Waits for the build, and returns the class path that it has printed. */
  private String classPath() throws IOException, InterruptedException {
    Path output = build.log();
    assertThat(build.maven().waitFor()).as(() -> read(output)).isZero();
    List<String> lines = Files.readAllLines(output);
    return lines.get(lines.size() - 1);
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      return e.toString();
    }
  }

  /** Returns the URI to register. */
  public String uri() {
    return "http://127.0.0.1:" + port;
  }

  /** Returns the URI of an HTTP server that is not a service. */
  String otherServer() {
    return "http://127.0.0.1:" + results.getAddress().getPort();
  }

  /** Starts the services for a short test. They listen a moment later. */
  void start() throws IOException, InterruptedException {
    start(List.of(FAST_START, GarbageCollector.option()));
  }

  /** Starts the services with these options of the JVM. They listen a moment later. */
  public void start(List<String> jvmOptions) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(jvmOptions);
    command.addAll(List.of("-cp", classPath(), "Orders", Integer.toString(port), otherServer()));
    process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
  }

  /** Kills the process with SIGKILL. */
  void kill() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }

  /** Waits until a closure runs, and returns its name. */
  Closure running() throws InterruptedException {
    HttpExchange exchange = asked.poll(2, TimeUnit.MINUTES);
    assertThat(exchange).as("no closure runs: %s", read(log)).isNotNull();
    return new Closure(exchange);
  }

  /** Returns whether no closure has begun to run that {@link #running} has not returned. */
  boolean noneRuns() {
    return asked.isEmpty();
  }

  /** A closure of {@code ctx.run} that waits for its result. */
  record Closure(HttpExchange exchange) {
    String name() {
      return exchange.getRequestURI().getPath().substring(1);
    }

    void returns(String result) throws IOException {
      LocalHttp.answer(exchange, 200, result);
    }
  }

  @Override
  public void close() {
    kill();
    results.stop(0);
  }
}
