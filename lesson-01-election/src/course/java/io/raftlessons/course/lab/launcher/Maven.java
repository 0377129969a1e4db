package io.raftlessons.course.lab.launcher;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.nio.charset.Charset;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Compiles a lesson and the earlier lessons with Maven, and shows the progress. */
final class Maven {
  /** The encoding in which other programs on this machine write and read text. */
  static final Charset NATIVE = Charset.forName(System.getProperty("native.encoding"));

  private static final boolean WINDOWS = File.separatorChar == '\\';
  private static final String DEPENDENCIES = Bootstrap.STATE + "/dependencies";
  private static final String BUILDING = "[INFO] Building ";
  private static final String COMPILING = "[INFO] Compiling ";
  private static final int MAX_ERRORS = 15;
  private static final int DOWNLOADS_PER_DOT = 20;

  private final Path lesson;
  private final Path log;
  private int downloads;

  Maven(Path lesson) {
    this.lesson = lesson;
    log = lesson.resolve(Bootstrap.STATE).resolve("maven.log");
  }

  /**
   * Compiles the lesson with its tests, and returns the class path of the tests.
   *
   * @throws LaunchException if there is no Maven, or if the build fails
   */
  List<Path> compile() throws IOException, InterruptedException {
    List<String> output = new ArrayList<>();
    List<String> goals =
        List.of("test-compile", "dependency:build-classpath", "-Dmdep.outputFile=" + DEPENDENCIES);
    if (!run(goals, output)) {
      output.stream()
          .filter(line -> line.startsWith("[ERROR]"))
          .limit(MAX_ERRORS)
          .forEach(System.err::println);
      requireWritableClasses();
      if (output.stream().anyMatch(line -> line.matches("\\[ERROR].*src.test.java.*"))) {
        System.err.println(
            "If that file is yours, move it to src/exercise/java, where no file stops the build.");
      }
      throw new LaunchException("Maven failed. Its complete output is in " + log);
    }
    List<Path> classPath = new ArrayList<>();
    classPath.add(lesson.resolve("target/test-classes"));
    classPath.add(lesson.resolve("target/classes"));
    for (String entry :
        Files.readString(lesson.resolve(DEPENDENCIES)).strip().split(File.pathSeparator, -1)) {
      classPath.add(Path.of(entry));
    }
    return classPath;
  }

  /** Runs goals in the lesson and the earlier ones, and returns whether Maven has succeeded. */
  boolean run(List<String> arguments, List<String> output)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(program());
    command.addAll(List.of("-B", "-Dspotless.check.skip=true", "-Dlint.failOnWarning=false"));
    command.addAll(List.of("-pl", String.valueOf(lesson.getFileName()), "-am"));
    command.addAll(arguments);
    return succeeds(command, output);
  }

  /** Returns the file with the complete output of the last run. */
  Path log() {
    return log;
  }

  /** Throws if a build with sudo, for example, has left classes that Maven cannot replace. */
  private void requireWritableClasses() throws IOException {
    for (Path each : LabCommand.allLessons(lesson)) {
      for (String name : LessonBuild.MAVEN_OUTPUT) {
        Path output = each.resolve("target").resolve(name);
        if (each.compareTo(lesson) <= 0 && Files.exists(output) && !Files.isWritable(output)) {
          throw new AccessDeniedException(output.toString());
        }
      }
    }
  }

  /** Returns the wrapper, or an installed Maven if the wrapper cannot download one. */
  private List<String> program() throws IOException, InterruptedException {
    List<String> output = new ArrayList<>();
    // The wrapper has no run bit if it comes from a ZIP file.
    List<String> wrapper = WINDOWS ? List.of(".\\mvnw.cmd") : List.of("sh", "./mvnw");
    for (List<String> program : List.of(wrapper, List.of("mvn"))) {
      if (succeeds(Stream.concat(program.stream(), Stream.of("-v")).toList(), output)) {
        return program;
      }
    }
    output.forEach(System.err::println);
    List<String> variables =
        Stream.of("MAVEN_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
            .filter(name -> !System.getenv().getOrDefault(name, "").isBlank())
            .toList();
    String advice =
        variables.isEmpty()
            ? ""
            : ". If Java refuses an option, remove it from " + String.join(" or ", variables);
    throw new LaunchException(
        "neither the Maven wrapper nor mvn works. Their output is above" + advice);
  }

  /**
   * Runs a command in the root of the repository, and adds the lines that it prints to a list. The
   * command contains no absolute path, because cmd.exe mangles quoted paths with blanks.
   */
  private boolean succeeds(List<String> words, List<String> output)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(WINDOWS ? List.of("cmd.exe", "/d", "/c") : List.of("env"));
    command.addAll(words);
    Process process =
        Processes.start(
            new ProcessBuilder(command)
                .directory(lesson.resolveSibling("").toFile())
                .redirectErrorStream(true));
    process.getOutputStream().close();
    try (BufferedReader in =
            new BufferedReader(new InputStreamReader(process.getInputStream(), NATIVE));
        Writer file = Files.newBufferedWriter(log)) {
      for (String line = nextLine(in); !line.isEmpty(); line = nextLine(in)) {
        output.add(line.stripTrailing());
        file.append(line).flush();
        showProgress(line.stripTrailing());
      }
    }
    return process.waitFor() == 0;
  }

  /**
   * Returns the next line with its line break, or "" at the end. Prints the dots before that line
   * at once, because the tests report their progress with dots and without line breaks.
   */
  private static String nextLine(BufferedReader in) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next >= 0; next = in.read()) {
      if (next == '.' && line.isEmpty()) {
        System.err.print('.');
        System.err.flush();
      } else {
        line.append((char) next);
      }
      if (next == '\n') {
        break;
      }
    }
    return line.toString();
  }

  /** Shortens the output of Maven to the lessons, the compilations, and dots for the downloads. */
  private void showProgress(String line) {
    if (line.startsWith(BUILDING + "lesson-")) {
      System.err.println("  " + wordAfter(BUILDING, line));
    } else if (line.startsWith(COMPILING)) {
      System.err.println("    compiling " + wordAfter(COMPILING, line) + " files");
    } else if (line.contains("Downloaded from") && ++downloads % DOWNLOADS_PER_DOT == 0) {
      System.err.print('.');
      System.err.flush();
    }
  }

  private static String wordAfter(String start, String line) {
    return line.substring(start.length()).replaceFirst(" .*", "");
  }
}
