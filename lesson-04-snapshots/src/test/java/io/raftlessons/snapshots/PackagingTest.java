package io.raftlessons.snapshots;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.runtime.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Builds the recipes of {@code docs/reference/packaging.md} with Maven, and runs the programs.
 *
 * <p>The programs share one Maven build with copies of the lessons' POMs and classes. So the
 * programs get the real dependencies and manifests, and nothing is installed in the local
 * repository.
 */
@Tag("slow")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class PackagingTest {
  private static final Path ROOT = Path.of("..");
  private static final Path PROGRAM = Path.of("src/test/resources/packaging");
  private static final List<String> LESSONS =
      List.of(
          "lesson-01-election",
          "lesson-02-replication",
          "lesson-03-membership",
          "lesson-04-snapshots");

  @TempDir static Path build;

  /** A section of the guide, and the project that follows it. */
  private enum Recipe {
    ONE_JAR("One jar"),
    MODULE("A module"),
    FEWER_JARS("Fewer jars");

    private final String heading;

    Recipe(String heading) {
      this.heading = heading;
    }

    Path project() {
      return build.resolve(name());
    }

    String codeBlock(String language) throws IOException {
      return textAfterHeading("```" + language + "\\R(.*?)```");
    }

    String textAfterHeading(String pattern) throws IOException {
      return find("docs/reference/packaging.md", "### " + heading + "\\R.*?" + pattern);
    }
  }

  @BeforeAll
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  static void buildRecipes() throws IOException, InterruptedException {
    copy(".mvn");
    for (String lesson : LESSONS) {
      copy(lesson + "/pom.xml");
      copy(lesson + "/target/classes");
    }
    String modules =
        writeProject(Recipe.ONE_JAR, "@PLUGIN@")
            + writeProject(Recipe.MODULE, "@PLUGIN@")
            + writeProject(Recipe.FEWER_JARS, "@EXCLUSIONS@");
    Files.writeString(
        Recipe.MODULE.project().resolve("src/main/java/module-info.java"),
        Recipe.MODULE.codeBlock("java"));
    Files.writeString(
        build.resolve("pom.xml"),
        Files.readString(ROOT.resolve("pom.xml"))
            .replace("<module>lesson-05-cluster/tools</module>", "")
            .replace("<module>lesson-05-cluster</module>", modules));
    maven("-Dprotobuf.skip", "package", "dependency:copy-dependencies", "-DincludeScope=runtime");
  }

  @Test
  void programInOneJarUsesGrpcAndMapDb() throws IOException, InterruptedException {
    assertCommits(Recipe.ONE_JAR, "grpc-and-mapdb");
  }

  @Test
  void programOnModulePathUsesGrpcAndMapDb() throws IOException, InterruptedException {
    assertCommits(Recipe.MODULE, "grpc-and-mapdb");
  }

  @Test
  void tcpProgramWithExclusionsRunsOnSevenJars() throws IOException, InterruptedException {
    assertCommits(Recipe.FEWER_JARS, "tcp");
    List<Path> jars = filesBelow(Recipe.FEWER_JARS.project().resolve("target/dependency"));
    assertThat(jars).hasSize(7);
    assertThat(jars.stream().mapToLong(jar -> jar.toFile().length()).sum()).isLessThan(5_000_000);
  }

  @Test
  void javadocJarHasTheApiButNotTheCourse() throws IOException, InterruptedException {
    // One lesson keeps the test short. Lesson 1 has most source roots, one of them generated.
    String lesson = "lesson-01-election";
    copy(lesson + "/src/main");
    maven("-pl", lesson, "-am", "-Dmaven.main.skip", "test-compile", "javadoc:jar");
    Path jar = build.resolve(lesson + "/target/" + lesson + "-" + version() + "-javadoc.jar");
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      assertThat(zip.stream().map(ZipEntry::getName))
          .contains("io/raftlessons/runtime/TcpTransport.html", "io/raftlessons/wire/Entry.html")
          .noneMatch(name -> name.contains("/sim/") || name.contains("/election/"));
    }
  }

  /** Writes a project with the recipe's XML at a placeholder, and returns its module element. */
  private static String writeProject(Recipe recipe, String placeholder) throws IOException {
    Path sources = Files.createDirectories(recipe.project().resolve("src/main/java/com/example"));
    Files.copy(PROGRAM.resolve("Main.java"), sources.resolve("Main.java"));
    Files.writeString(
        recipe.project().resolve("pom.xml"),
        Files.readString(PROGRAM.resolve("project.xml"))
            .replace("@NAME@", recipe.name())
            .replace("@VERSION@", version())
            .replace(placeholder, recipe.codeBlock("xml"))
            .replaceAll("@[A-Z]+@", ""));
    return "<module>" + recipe.name() + "</module>";
  }

  /** Starts the program with the recipe's own {@code java} command. */
  private static void assertCommits(Recipe recipe, String libraries)
      throws IOException, InterruptedException {
    String options = recipe.textAfterHeading("\\Rjava (\\V+)");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-XX:TieredStopAtLevel=1");
    command.addAll(List.of(options.replace("\"", "").replace(":", File.pathSeparator).split(" ")));
    command.addAll(List.of(libraries, "" + FreePorts.next(), "" + FreePorts.next()));
    assertThat(run(recipe.project(), command)).contains("committed on two servers");
  }

  /** Runs the Maven that started this test, or otherwise the one on the path. */
  private static void maven(String... arguments) throws IOException, InterruptedException {
    String script = OS.WINDOWS.isCurrentOs() ? "mvn.cmd" : "mvn";
    String home = System.getProperty("maven.home");
    List<String> command = new ArrayList<>();
    command.add(home == null ? script : Path.of(home, "bin", script).toString());
    command.addAll(List.of("-B", "-q", "-DskipTests", "-Dmaven.source.skip"));
    String repository = System.getProperty("localRepository");
    if (repository != null) {
      command.add("-Dmaven.repo.local=" + repository);
    }
    command.addAll(List.of(arguments));
    run(build, command);
  }

  /** Runs a command that must succeed, and returns its output. */
  private static String run(Path directory, List<String> command)
      throws IOException, InterruptedException {
    Path log = directory.resolve("output.log");
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      int status = process.waitFor();
      String output = new String(Files.readAllBytes(log), UTF_8);
      assertThat(status).as("exit code of %s, which printed:%n%s", command, output).isZero();
      return output;
    } finally {
      process.destroyForcibly();
    }
  }

  private static String version() throws IOException {
    return find("pom.xml", "<version>(.*?)</version>");
  }

  /** Returns group 1 of the first match in a file of the repository. */
  private static String find(String path, String pattern) throws IOException {
    Matcher match =
        Pattern.compile(pattern, Pattern.DOTALL).matcher(Files.readString(ROOT.resolve(path)));
    assertThat(match.find()).as("%s contains %s", path, pattern).isTrue();
    return match.group(1);
  }

  /** Copies a file or directory of the repository into the build. */
  private static void copy(String path) throws IOException {
    for (Path file : filesBelow(ROOT.resolve(path))) {
      Path target = build.resolve(ROOT.relativize(file));
      Files.createDirectories(target.getParent());
      Files.copy(file, target);
    }
  }

  private static List<Path> filesBelow(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(Files::isRegularFile).toList();
    }
  }
}
