package io.raftlessons.cluster.launcher;

import static org.awaitility.Awaitility.await;

import io.raftlessons.cluster.Main;
import io.raftlessons.cluster.config.Settings.Listener;
import io.raftlessons.cluster.http.LocalHttp;
import io.raftlessons.runtime.GarbageCollector;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;

/**
 * An archive of the classes that a node loads. With it, a node needs half the processor time to
 * start, and the tests start more than a hundred nodes.
 *
 * <p>The JVM accepts an archive only if the class path begins with the same jars as the one with
 * which the archive was made. So the class path of the nodes has a jar in place of each directory
 * of the program, and the directory of the tests at its end.
 *
 * @param classPath the class path for nodes
 * @param options the JVM options for nodes, separated by blanks
 */
public record NodeArchive(String classPath, String options) {
  /** The processes run only for seconds, so the start is most of their work. */
  public static final List<String> FAST =
      List.of(
          "-XX:TieredStopAtLevel=1",
          "-XX:Tier3InvocationThreshold=200", // the JVM's default, which compiles less at the start
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-BytecodeVerificationRemote");

  private static final Path DIRECTORY = Path.of("target", "node-archive");
  private static final Path ARCHIVE = DIRECTORY.resolve("classes.jsa");
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private static final class Shared {
    static final NodeArchive INSTANCE = make();
  }

  /**
   * Returns the archive. If the program has changed since the last archive, the first call in this
   * JVM makes a new one, which takes some seconds.
   */
  public static NodeArchive get() {
    return Shared.INSTANCE;
  }

  private static NodeArchive make() {
    List<String> program = new ArrayList<>();
    List<String> tests = new ArrayList<>();
    try {
      Files.createDirectories(DIRECTORY);
      String[] entries = System.getProperty("java.class.path").split(File.pathSeparator);
      boolean current = isCurrent(entries);
      for (String entry : entries) {
        Path path = Path.of(entry);
        if (!Files.isDirectory(path)) {
          program.add(entry);
        } else if (path.endsWith("classes")) {
          Path jar = DIRECTORY.resolve(program.size() + ".jar").toAbsolutePath();
          if (!current) {
            jar(path, jar);
          }
          program.add(jar.toString());
        } else {
          tests.add(entry);
        }
      }
      String jars = String.join(File.pathSeparator, program);
      if (!current) {
        startAndStopNode(jars);
      }
      program.addAll(tests);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    // Without the last two options, a JVM that cannot use the archive prints a warning.
    return new NodeArchive(
        String.join(File.pathSeparator, program),
        String.join(" ", FAST)
            + " -XX:SharedArchiveFile="
            + ARCHIVE
            + " -Xlog:cds=off -Xlog:cds+dynamic=off");
  }

  /** Returns whether there is an archive that is newer than all files of the program. */
  private static boolean isCurrent(String... classPath) throws IOException {
    if (!Files.exists(ARCHIVE)) {
      return false;
    }
    FileTime made = Files.getLastModifiedTime(ARCHIVE);
    for (String entry : classPath) {
      if (!entry.endsWith("test-classes")) {
        try (Stream<Path> files = Files.walk(Path.of(entry))) {
          for (Path file : files.toList()) {
            if (Files.getLastModifiedTime(file).compareTo(made) > 0) {
              return false;
            }
          }
        }
      }
    }
    return true;
  }

  private static void jar(Path classes, Path file) throws IOException {
    try (OutputStream out = Files.newOutputStream(file);
        JarOutputStream jar = new JarOutputStream(out);
        Stream<Path> paths = Files.walk(classes)) {
      for (Path path : paths.filter(Files::isRegularFile).sorted().toList()) {
        jar.putNextEntry(new JarEntry(classes.relativize(path).toString().replace('\\', '/')));
        Files.copy(path, jar);
        jar.closeEntry();
      }
    }
  }

  /** Starts a node, sends it a request, and stops it. The JVM writes the archive at its end. */
  private static void startAndStopNode(String classPath) throws IOException {
    Path data = Files.createTempDirectory(DIRECTORY, "data");
    Path output = DIRECTORY.resolve("node.log");
    Commands commands = new Commands(data);
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(FAST);
    command.addAll(List.of(GarbageCollector.option(), "-XX:ArchiveClassesAtExit=" + ARCHIVE));
    command.addAll(List.of("-Dlogback.configurationFile=logback.xml", "-cp", classPath));
    command.addAll(List.of(Main.class.getName(), "node"));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().putAll(commands.environment);
    builder.environment().put("RAFT_NODE_NAME", "node-1");
    builder.environment().put("RAFT_AUTO_PROVISION", "true");
    Process node = builder.redirectOutput(output.toFile()).start();
    try {
      HttpClient http = HttpClient.newHttpClient();
      int port = commands.port(1, Listener.INGRESS);
      HttpRequest request = LocalHttp.json("POST", port, "/Counter/first/add", "1").build();
      await()
          .atMost(LIMIT)
          .failFast("the node has ended, see " + output, () -> !node.isAlive())
          .ignoreExceptions()
          .until(() -> http.send(request, BodyHandlers.discarding()).statusCode() == 200);
      node.destroy();
      if (!node.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS) || !Files.exists(ARCHIVE)) {
        throw new IOException("no archive was written: " + Files.readString(output));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    } finally {
      node.destroyForcibly();
    }
    ClusterDirectory.deleteTree(data);
  }
}
