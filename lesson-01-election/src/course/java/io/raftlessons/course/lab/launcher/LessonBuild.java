package io.raftlessons.course.lab.launcher;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * Keeps the compiled classes of a lesson up to date, and writes the options with which Java runs
 * them. The options are in a file, because Windows limits the length of a command line. Each build
 * writes its jars into a new directory, because Windows cannot replace a file that a JVM uses.
 *
 * @param lesson the absolute path of the lesson
 */
record LessonBuild(Path lesson) {
  /** System property with the {@link SourceFingerprint} of the build that a JVM runs. */
  private static final String FINGERPRINT = "lab.sources";

  /** A file that exists in a lesson from the start of Maven until a build of it has succeeded. */
  private static final String UNFINISHED = Bootstrap.STATE + "/unfinished";

  /** The directories in {@code target} with compiled files, and with Maven's records of them. */
  static final List<String> MAVEN_OUTPUT =
      List.of(
          "classes", "test-classes", "generated-sources", "maven-status", "protobuf-maven-plugin");

  private static final List<String> JVM_OPTIONS =
      List.of(
          "-Xlog:disable",
          "-ea",
          "-Xms0", // cancels an initial heap in JAVA_TOOL_OPTIONS, which may exceed -Xmx
          "-Xmx768m",
          // These three options prefer the serial collector. See test.jit in the root's pom.xml.
          "-XX:-PrintWarnings",
          "-XX:+NeverActAsServerClassMachine",
          "-XX:+PrintWarnings",
          "-XX:TieredStopAtLevel=1",
          "-XX:+IgnoreUnrecognizedVMOptions",
          "-XX:+UseTransparentHugePages",
          "--enable-native-access=ALL-UNNAMED", // for Netty, or JDK 24 and later warn
          "-Dfile.encoding=UTF-8",
          "-Dline.separator=\n", // reports and traces are equal on all systems
          "-Dtest.seconds=12",
          "-Dsim.log=WARN");

  /** Returns whether this JVM has the classes of the lesson's present sources. */
  boolean isInThisJvm() throws IOException {
    return SourceFingerprint.of(lesson).equals(System.getProperty(FINGERPRINT))
        && isComplete(BuildFiles.ofThisJvm(lesson));
  }

  private boolean isComplete(List<File> files) {
    return files.stream().allMatch(File::exists) && !Files.exists(lesson.resolve(UNFINISHED));
  }

  /**
   * Builds the lesson unless its last build has the present sources, and still has all its files.
   */
  void update() throws IOException, InterruptedException {
    Path state = Files.createDirectories(lesson.resolve(Bootstrap.STATE));
    // All lessons share one lock, because every build also compiles the earlier lessons.
    Path shared = LabCommand.allLessons(lesson).get(0).resolve(Bootstrap.STATE);
    try (FileChannel lock =
        FileChannel.open(Files.createDirectories(shared).resolve("lock"), CREATE, WRITE)) {
      if (lock.tryLock() == null) {
        BuildLease.holdUntilExit(); // The other build would delete the classes of this launcher.
        System.err.println("Another ./lab is compiling: waiting for it ...");
        System.err.println("If you have suspended it with Ctrl-Z, type 'fg' in its terminal.");
        lock.lock();
      }
      // A file that changes during the build changes the fingerprint, and is compiled again.
      String sources = "-D" + FINGERPRINT + "=" + SourceFingerprint.of(lesson);
      Path options = lesson.resolve(Bootstrap.OPTIONS);
      if (!Files.exists(options)
          || !new String(Files.readAllBytes(options), Maven.NATIVE).contains(quoted(sources))
          || !isComplete(BuildFiles.of(lesson, classPath().stream().map(Path::toFile).toList()))) {
        build(state, sources);
      }
    }
  }

  private void build(Path state, String sources) throws IOException, InterruptedException {
    Path rehearsalLog = state.resolve("rehearsal.log");
    System.err.println(
        Files.exists(rehearsalLog)
            ? "Files outside of src/exercise have changed or are missing: compiling with Maven ..."
            : "First call: compiling with Maven. This takes a minute, and longer if Maven has to download.");
    List<String> options = new ArrayList<>(JVM_OPTIONS);
    options.add(sources);
    options.add("-D" + Bootstrap.VERSION + "=" + Bootstrap.version());
    List<Path> classPath = compile();
    Path directory = Files.createTempDirectory(state, Bootstrap.CLASSES);
    BuildLease.prepare(directory);
    List<String> entries = pack(classPath, directory);
    options.addAll(List.of("-cp", String.join(File.pathSeparator, entries)));

    // Java archives the classes that a grading loads, so that later calls need not verify them.
    // Without an archive Java is only slower, so the result of this run does not matter.
    System.err.println("  archiving the classes, so that later calls start faster");
    String archive = relative(directory.resolve("classes.jsa"));
    Path file = directory.resolve("java.args");
    write(file, options, "-XX:ArchiveClassesAtExit=" + archive);
    List<String> rehearse =
        List.of(
            "@" + relative(file),
            "-D" + Launcher.REHEARSAL + "=true",
            Launcher.class.getName(),
            "rehearse");
    Processes.run(
        Processes.java(lesson, rehearse)
            .redirectErrorStream(true)
            .redirectOutput(rehearsalLog.toFile()));

    write(file, options, "-XX:SharedArchiveFile=" + archive);
    listResults(classPath, entries);
    Files.move(file, lesson.resolve(Bootstrap.OPTIONS), StandardCopyOption.ATOMIC_MOVE);
    deleteOtherBuilds(state, directory);
  }

  /**
   * Runs Maven, and returns the class path of the tests. Discards the output of an unfinished build
   * first, because Maven takes a half-written file for up to date.
   */
  private List<Path> compile() throws IOException, InterruptedException {
    List<Path> lessons =
        LabCommand.allLessons(lesson).stream().filter(each -> each.compareTo(lesson) <= 0).toList();
    for (Path each : lessons) {
      if (Files.exists(each.resolve(UNFINISHED))) {
        MAVEN_OUTPUT.forEach(name -> delete(each.resolve("target").resolve(name).toFile()));
      } else {
        Files.createDirectories(each.resolve(Bootstrap.STATE));
        Files.createFile(each.resolve(UNFINISHED));
      }
    }
    List<Path> classPath = new Maven(lesson).compile();
    for (Path each : lessons) {
      Files.delete(each.resolve(UNFINISHED));
    }
    return classPath;
  }

  /** Replaces the directories of a class path by jars, because Java archives only from jars. */
  private List<String> pack(List<Path> classPath, Path directory) {
    ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
    List<String> entries = new ArrayList<>();
    for (Path entry : classPath) {
      if (Files.isDirectory(entry)) {
        String name = lesson.resolveSibling("").relativize(entry).toString();
        Path jar = directory.resolve(name.replace(File.separatorChar, '-') + ".jar");
        String[] args = {
          "--create", "--no-compress", "--file", jar.toString(), "-C", entry.toString(), "."
        };
        if (tool.run(System.err, System.err, args) != 0) {
          throw new LaunchException("cannot write " + jar + ". Check that the disk has room");
        }
        entries.add(relative(jar));
      } else if (Files.exists(entry)) { // a missing entry would start a build at every call
        entries.add(entry.toString());
      }
    }
    return entries;
  }

  /**
   * Lists the packed jars and Maven's directories, which some commands read directly. The list has
   * no library, because cmd.exe would misread an absolute path with letters outside of ASCII.
   */
  private void listResults(List<Path> compiled, List<String> packed) throws IOException {
    Stream<String> jars = packed.stream().filter(entry -> !Path.of(entry).isAbsolute());
    Stream<String> directories = compiled.stream().filter(Files::isDirectory).map(this::relative);
    String lines = String.join("\n", Stream.concat(jars, directories).toList()) + "\n";
    Files.writeString(
        lesson.resolve(Bootstrap.BUILD_FILES), lines.replace(File.separatorChar, '/'));
  }

  private String relative(Path file) {
    return lesson.relativize(file).toString();
  }

  private static void write(Path file, List<String> options, String archive) throws IOException {
    Stream<String> all = Stream.concat(Stream.of(archive), options.stream());
    Files.write(file, all.map(LessonBuild::quoted).toList(), Maven.NATIVE);
  }

  /** Returns the class path of the last build, with absolute paths. */
  List<Path> classPath() throws IOException {
    List<String> options = Files.readAllLines(lesson.resolve(Bootstrap.OPTIONS), Maven.NATIVE);
    String line = options.get(options.indexOf(quoted("-cp")) + 1);
    String unquoted = line.substring(1, line.length() - 1).replaceAll("\\\\(.)", "$1");
    return Stream.of(unquoted.split(File.pathSeparator)).map(lesson::resolve).toList();
  }

  /** Quotes an option for an argument file of the command {@code java}. */
  private static String quoted(String option) {
    return '"' + option.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
  }

  /**
   * Deletes the jars of earlier builds. A jar that a command uses stays until a later build. The
   * classes that {@link Bootstrap} compiled stay while they run, because Java loads them late.
   */
  private static void deleteOtherBuilds(Path state, Path current) throws IOException {
    Path running =
        Path.of(System.getProperty("java.class.path").split(File.pathSeparator, 2)[0])
            .toAbsolutePath();
    try (Stream<Path> files = Files.list(state)) {
      for (Path file : files.toList()) {
        boolean isBuild = String.valueOf(file.getFileName()).startsWith(Bootstrap.CLASSES);
        if (isBuild && !file.equals(current) && !file.equals(running) && !BuildLease.isHeld(file)) {
          delete(file.toFile());
        }
      }
    }
  }

  // The launcher is compiled before the lessons, so it cannot call FileTrees.
  private static void delete(File file) {
    File[] children = Files.isSymbolicLink(file.toPath()) ? null : file.listFiles();
    if (children != null) {
      Stream.of(children).forEach(LessonBuild::delete);
    }
    // Java makes an archive read-only, and Windows does not delete such a file.
    if (file.exists() && !file.delete() && !(file.setWritable(true) && file.delete())) {
      file.deleteOnExit();
    }
  }
}
