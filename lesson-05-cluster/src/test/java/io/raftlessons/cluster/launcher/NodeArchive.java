package io.raftlessons.cluster.launcher;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlessons.cluster.config.Settings.Listener;
import io.raftlessons.cluster.http.LocalHttp;
import io.raftlessons.runtime.FileTrees;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import java.util.zip.Deflater;

/**
 * The {@link ClassArchive} of the processes that the slow tests start. It shortens the start of a
 * launcher or a node, and the tests start more than a hundred of them.
 *
 * <p>An archive belongs to one jar whose manifest names all other jars, as in the package. So this
 * class builds such a jar from the class path of the tests.
 */
public final class NodeArchive {
  /** The processes run only for seconds, so the start is most of their work. */
  public static final List<String> FAST =
      List.of(
          "-XX:TieredStopAtLevel=1",
          // The next options compile only hot methods. Two of them restore the JVM's defaults.
          "-XX:Tier3InvocationThreshold=200",
          "-XX:Tier0InvokeNotifyFreqLog=7",
          "-XX:CompileThresholdScaling=10",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-BytecodeVerificationRemote");

  private static final Path DIRECTORY = Path.of("target", "node-archive").toAbsolutePath();
  private static final Path LOCK = Path.of("target", "node-archive.lock");
  private static final Path PROGRAM = DIRECTORY.resolve("program.jar");

  /** The class path from which the other files were made. This file is written last. */
  private static final Path ORIGIN = DIRECTORY.resolve("class-path.txt");

  private static final Map<String, String> PROPERTIES =
      Map.of("java.class.path", PROGRAM.toString(), ClassArchive.PROPERTY, DIRECTORY.toString());

  /** The class path of the tests. {@link ThreeNodes} replaces the property while it is open. */
  private static final String OWN_CLASS_PATH = System.getProperty("java.class.path");

  private static final class Shared {
    static final NodeArchive INSTANCE = make();
  }

  private NodeArchive() {}

  /**
   * Returns the archive. If the program has changed since the last archive, the first call in this
   * JVM makes a new one, which takes some seconds.
   */
  public static NodeArchive get() {
    return Shared.INSTANCE;
  }

  /** Returns the class path that fits the archive. Further entries may follow it. */
  public String classPath() {
    return PROGRAM.toString();
  }

  /** Returns the options for a JVM that a test starts without a launcher. */
  public List<String> options() {
    List<String> options = new ArrayList<>(FAST);
    options.add("-XX:SharedArchiveFile=" + DIRECTORY.resolve(ClassArchive.ARCHIVE));
    options.add("-Xlog:cds=off"); // A JVM that cannot use the archive would print a warning.
    return options;
  }

  /** Returns the system properties with which a command starts its launcher from the archive. */
  Map<String, String> properties() {
    return PROPERTIES;
  }

  private static NodeArchive make() {
    try (FileChannel lock = FileChannel.open(LOCK, CREATE, WRITE)) {
      lock.lock(); // Another JVM of the tests may need the archive at the same time.
      List<Path> program =
          Stream.of(OWN_CLASS_PATH.split(File.pathSeparator))
              .map(entry -> Path.of(entry).toAbsolutePath())
              .filter(entry -> Files.exists(entry) && !entry.endsWith("test-classes"))
              .toList();
      if (!isCurrent(program)) {
        FileTrees.delete(DIRECTORY);
        writeProgram(program);
        writeArchive();
        Files.writeString(ORIGIN, OWN_CLASS_PATH);
      }
      return new NodeArchive();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  /** Returns whether the archive was made from this program, and none of its files has changed. */
  private static boolean isCurrent(List<Path> program) throws IOException {
    if (!Files.exists(ORIGIN) || !Files.readString(ORIGIN).equals(OWN_CLASS_PATH)) {
      return false;
    }
    FileTime made = Files.getLastModifiedTime(ORIGIN);
    for (Path entry : program) {
      try (Stream<Path> files = Files.walk(entry)) {
        for (Path file : files.toList()) {
          if (Files.getLastModifiedTime(file).compareTo(made) > 0) {
            return false;
          }
        }
      }
    }
    return true;
  }

  /** Writes a jar or a link for each entry of the class path, and the jar that names them all. */
  private static void writeProgram(List<Path> entries) throws IOException {
    Files.createDirectories(DIRECTORY);
    List<String> names = new ArrayList<>();
    for (Path entry : entries) {
      String name = names.size() + ".jar";
      if (Files.isDirectory(entry)) {
        jar(entry, DIRECTORY.resolve(name));
      } else {
        Files.createSymbolicLink(DIRECTORY.resolve(name), entry);
      }
      names.add(name);
    }
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, String.join(" ", names));
    try (OutputStream out = Files.newOutputStream(PROGRAM)) {
      new JarOutputStream(out, manifest).close();
    }
  }

  private static void jar(Path classes, Path file) throws IOException {
    try (OutputStream out = Files.newOutputStream(file);
        JarOutputStream jar = new JarOutputStream(out);
        Stream<Path> paths = Files.walk(classes)) {
      jar.setLevel(Deflater.BEST_SPEED);
      for (Path path : paths.filter(Files::isRegularFile).sorted().toList()) {
        jar.putNextEntry(new JarEntry(classes.relativize(path).toString().replace('\\', '/')));
        Files.copy(path, jar);
        jar.closeEntry();
      }
    }
  }

  /** Lets a cluster of one node list its classes, and creates the archive from the lists. */
  private static void writeArchive() throws IOException, InterruptedException {
    try (ClassArchive archive = ClassArchive.open(DIRECTORY, PROGRAM.toString())) {
      if (archive.jvmOptions().isEmpty()) {
        return; // The program cannot use this directory, so the tests only take longer.
      }
      Path data = DIRECTORY.resolve("raft-data");
      try (ThreeNodes cluster = new ThreeNodes(data, PROPERTIES)) {
        cluster.useS3();
        cluster.up("--detach", "--nodes=1");
        HttpClient http = HttpClient.newHttpClient();
        int port = cluster.port(1, Listener.INGRESS);
        HttpRequest request = LocalHttp.json("POST", port, "/Counter/first/add", "1").build();
        await()
            .atMost(ThreeNodes.TIMEOUT)
            .until(() -> http.send(request, BodyHandlers.discarding()).statusCode() == 200);
        await().atMost(ThreeNodes.TIMEOUT).untilAsserted(() -> cluster.done("snapshot"));
      }
      FileTrees.delete(data);
      archive.createIfRoom(Long.MAX_VALUE, message -> {});
      assertThat(DIRECTORY.resolve(ClassArchive.ARCHIVE)).exists();
    }
  }
}
