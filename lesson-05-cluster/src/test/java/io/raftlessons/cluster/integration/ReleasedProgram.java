package io.raftlessons.cluster.integration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.cluster.integration.StandaloneNodes.Program;
import io.raftlessons.cluster.launcher.NodeArchive;
import io.raftlessons.cluster.log.RuleLevel;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The cluster of a release. The working tree has the classes of the last release, and the git
 * history those since 0.9. They run with the libraries of this program. Older releases are built.
 */
record ReleasedProgram(String version, String commit, RuleLevel level) {
  /** Oldest first. */
  static final List<ReleasedProgram> ALL =
      List.of(
          new ReleasedProgram("0.6.0", "1e02e781", RuleLevel.V0_6),
          new ReleasedProgram("0.7.0", "824674da", RuleLevel.V0_7),
          new ReleasedProgram("0.8.0", "17441633", RuleLevel.V0_8),
          new ReleasedProgram("0.9.0", "e4bdf0ac", RuleLevel.V0_9),
          new ReleasedProgram("0.10.0", "ee92a70f", RuleLevel.V0_9),
          new ReleasedProgram("0.11.0", "0480b8ff", RuleLevel.V0_9),
          new ReleasedProgram("0.12.0", "61c8e0b8", RuleLevel.V0_9),
          new ReleasedProgram("0.13.0", "b35b87eb", RuleLevel.V0_9),
          new ReleasedProgram("0.14.0", "37e5b6da", RuleLevel.V0_9),
          new ReleasedProgram("0.15.0", "106d96a5", RuleLevel.V0_9),
          new ReleasedProgram("0.16.0", "640bef48", RuleLevel.V0_9),
          new ReleasedProgram("0.17.0", "48c51456", RuleLevel.V0_17),
          new ReleasedProgram("0.18.0", "57118b83", RuleLevel.V0_17),
          new ReleasedProgram("0.19.0", "26e2dcbf", RuleLevel.V0_17));

  /** A region with its own digits, on which the names in a release's data may depend. */
  private static final List<String> REGION =
      List.of("-Duser.language.format=ar", "-Duser.country.format=EG");

  /** Returns whether the release keeps a history of snapshots in S3, as all do from 0.11 on. */
  boolean keepsHistory() {
    return Integer.parseInt(version.split("\\.", -1)[1]) >= 11;
  }

  /** Returns the program. Creates a directory for it unless the working tree has its classes. */
  Program prepare(Path directory) throws IOException, InterruptedException {
    Optional<Path> classes = storedClasses(directory);
    String classPath =
        classes.isPresent()
            ? classes.get().toAbsolutePath() + File.pathSeparator + libraries()
            : build(directory).toString();
    List<String> options = Stream.concat(NodeArchive.FAST.stream(), REGION.stream()).toList();
    return new Program(classPath, options, Program.CURRENT.command());
  }

  /** Returns the fixture with the classes of the release; empty if no commit has ever had it. */
  private Optional<Path> storedClasses(Path directory) throws IOException, InterruptedException {
    String file = "src/test/resources/released/program-" + version + ".jar";
    if (Files.exists(Path.of(file))) {
      return Optional.of(Path.of(file));
    }
    String added = run("git", "log", "-1", "--diff-filter=A", "--format=%H", "--", file).strip();
    if (added.isEmpty()) {
      return Optional.empty();
    }
    Path archive = Files.createDirectories(directory).resolve("fixture.zip");
    run("git", "archive", "--output=" + archive, added, file);
    try (FileSystem zip = FileSystems.newFileSystem(archive)) {
      return Optional.of(Files.copy(zip.getPath(file), directory.resolve("program.jar")));
    }
  }

  private static String libraries() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> entry.endsWith(".jar") && !entry.contains("lesson-0"))
        .collect(Collectors.joining(File.pathSeparator));
  }

  /** Returns the jar of the release, whose manifest names its libraries. */
  private Path build(Path directory) throws IOException, InterruptedException {
    run("git", "clone", "--quiet", "--shared", "--no-checkout", "..", directory.toString());
    run("git", "-C", directory.toString(), "checkout", "--quiet", commit);
    // The script builds the program before it runs a command.
    run("sh", directory.resolve("lesson-05-cluster/cluster").toString(), "status", "--help");
    return directory.resolve("lesson-05-cluster/target/lesson-05-cluster.jar");
  }

  /** Returns the output of a command. */
  private String run(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(
          "cannot prepare version %s from commit %s. If the clone lacks this commit, run 'git fetch --unshallow'.%n%s"
              .formatted(version, commit, output));
    }
    return output;
  }
}
