package io.raftlessons.cluster.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ConfigLoader;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class ClassArchiveTest {
  private static final String RECORD = "-XX:DumpLoadedClassList=";

  /** The least free space with which the archive is written. */
  private static final long ENOUGH_BYTES = (1024 + 128) << 20;

  /** The program whose classes are archived. */
  static final class Greeting {
    public static void main(String[] args) {
      // For these types of bound arguments, Java generates a class that the JDK has no file for.
      MethodType type = MethodType.methodType(void.class, float.class, double.class);
      MethodHandles.insertArguments(MethodHandles.empty(type), 0, 1f, 2d);
      System.out.println("hello");
    }
  }

  private final List<String> messages = new ArrayList<>();
  private @TempDir Path temporary;
  private Path directory;
  private Path library;
  private String jar;

  /** Writes a jar without classes, whose manifest names a library with {@link Greeting}. */
  @BeforeEach
  void writeProgram() throws IOException {
    directory = temporary.resolve("class archive");
    library = temporary.resolve("library.jar");
    jar = temporary.resolve("program.jar").toString();
    String name = Greeting.class.getName().replace('.', '/') + ".class";
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(library));
        InputStream in = Greeting.class.getResourceAsStream("/" + name)) {
      out.putNextEntry(new JarEntry(name));
      in.transferTo(out);
    }
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, "library.jar");
    new JarOutputStream(Files.newOutputStream(Path.of(jar)), manifest).close();
  }

  private ClassArchive open() {
    return ClassArchive.open(directory, jar);
  }

  /** Runs the program, and returns its output. */
  private String run(List<String> options, String... more) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(options);
    command.addAll(List.of(more));
    command.addAll(List.of("-cp", jar, Greeting.class.getName()));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.directory(temporary.toFile()); // A crash writes its report into this directory.
    builder.environment().remove("JAVA_TOOL_OPTIONS");
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  private List<String> files() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).toList();
    }
  }

  private void addList(String text) throws IOException {
    Files.writeString(Path.of(open().jvmOptions().get(0).substring(RECORD.length())), text);
  }

  @Test
  void directoryOfAnotherUserIsNeitherReadNorWritten() throws IOException {
    assertThat(open().jvmOptions()).isNotEmpty();
    Files.writeString(directory.resolve(ClassArchive.ARCHIVE), "foreign code");
    List<String> before = files();

    assertThat(ClassArchive.open(directory, jar, "somebody else").launcherOptions()).isEmpty();
    assertThat(files()).isEqualTo(before);
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void laterJvmUsesTheArchiveDespiteLeftoversOfKilledProcessesAndPrintsNoWarning()
      throws Exception {
    assertThat(run(open().jvmOptions())).isEqualToIgnoringNewLines("hello");
    addList("java/util/BitSet id: 1\n@lambda-prox");
    Files.writeString(directory.resolve("1.unfinished"), "half of an archive");

    open().createIfRoom(ENOUGH_BYTES, messages::add);

    assertThat(files()).containsExactlyInAnyOrder("classes.jsa", "program.txt");
    assertThat(messages).isEmpty();
    List<String> options = open().jvmOptions();
    assertThat(run(options, "-Xlog:class+load"))
        .contains(Greeting.class.getName() + " source: shared objects file");
    Files.setLastModifiedTime(library, FileTime.fromMillis(0));
    assertThat(run(options)).isEqualToIgnoringNewLines("hello");
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void jvmWithTheArchiveSurvivesAFlightRecording() throws Exception {
    run(open().jvmOptions());
    open().createIfRoom(ENOUGH_BYTES, messages::add);

    assertThat(run(open().jvmOptions(), "-Xshare:on", "-XX:StartFlightRecording"))
        .contains("hello");
  }

  @Test
  void nodeWithAnAotCacheGetsNoOptionOfTheArchive() throws IOException {
    ClusterConfig config = ConfigLoader.load(Map.of("jvm-options", "-XX:AOTCache=a"), Map.of());
    assertThat(NodeCommand.node(config, 1, 3, false, StudentParts.NONE, open()).command())
        .noneMatch(option -> option.startsWith(RECORD));

    Files.createFile(directory.resolve(ClassArchive.ARCHIVE));
    assertThat(NodeCommand.node(config, 1, 3, false, StudentParts.NONE, open()).command())
        .contains("-XX:AOTCache=a")
        .noneMatch(option -> option.startsWith("-XX:SharedArchiveFile"));
  }

  @Test
  void archiveIsKeptUntilALibraryChanges() throws IOException {
    open();
    Path archive = Files.createFile(directory.resolve(ClassArchive.ARCHIVE));
    assertThat(open().jvmOptions()).contains("-XX:SharedArchiveFile=" + archive);

    Files.setLastModifiedTime(library, FileTime.fromMillis(0));

    assertThat(open().jvmOptions()).singleElement().asString().startsWith(RECORD);
    assertThat(archive).doesNotExist();
  }

  @Test
  void stoppedLauncherLeavesNoArchiveAndKeepsTheLists() throws Exception {
    addList("java/lang/Object\n");
    List<String> before = files();
    ClassArchive classes = open();

    classes.close();
    classes.createIfRoom(ENOUGH_BYTES, messages::add);

    assertThat(files()).containsExactlyInAnyOrderElementsOf(before);
  }

  @Test
  void archiveThatWouldLeaveLessThanOneGibibyteIsNotWrittenAndTheUserGetsOneMessage()
      throws Exception {
    addList("java/lang/Object\n");
    List<String> before = files();

    open().createIfRoom(ENOUGH_BYTES - 1, messages::add);

    assertThat(files()).containsExactlyInAnyOrderElementsOf(before);
    assertThat(messages).singleElement().asString().contains(directory + " has only 1151 MiB free");
  }

  @Test
  void eachJvmWritesItsOwnListUpToALimit() {
    List<String> options =
        Stream.generate(this::open).limit(20).flatMap(one -> one.jvmOptions().stream()).toList();
    assertThat(options).hasSize(12).doesNotHaveDuplicates();
  }

  @Test
  void directoryThatCannotBeCreatedAddsNoOptions() {
    assertThat(ClassArchive.open(library.resolve("below a file"), jar).launcherOptions()).isEmpty();
  }
}
