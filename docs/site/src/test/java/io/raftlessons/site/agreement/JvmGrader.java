package io.raftlessons.site.agreement;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.course.Json;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.grading.GradeLesson;
import io.raftlessons.course.grading.GradeReport;
import io.raftlessons.emptypage.lab.RaftCommand;
import io.raftlessons.runtime.GarbageCollector;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Grades submissions as {@code ./lab} does. The grading needs a JVM in the directory of its lesson,
 * so it runs in another process, while the browser grades the same submissions.
 */
final class JvmGrader implements AutoCloseable {
  private static final String ARGUMENTS = "arguments.txt";
  private static final String RESULT = "result.json";
  private static final String LOG = "jvm.log";
  private static final String EMPTY_PAGE = "raft";
  private static final long MAX_MINUTES = 60;

  /** Contains the log, and a numbered directory for each submission. */
  private final Path directory;

  private final Process process;

  /** Starts to grade the submissions for a program. */
  JvmGrader(String program, Lesson lesson, List<Submission> submissions, Path directory)
      throws IOException {
    this.directory = directory;
    for (int i = 0; i < submissions.size(); i++) {
      Path root = directory.resolve(Integer.toString(i));
      for (Map.Entry<String, String> file : submissions.get(i).files().entrySet()) {
        Files.createDirectories(root.resolve(file.getKey()).resolveSibling(""));
        Files.writeString(root.resolve(file.getKey()), file.getValue());
      }
      Files.writeString(root.resolve(ARGUMENTS), submissions.get(i).arguments());
    }
    process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-Xms0",
                "-Xmx1g",
                GarbageCollector.option(),
                "-XX:TieredStopAtLevel=1",
                "-Dfile.encoding=UTF-8",
                "-Dline.separator=\n",
                "-Dtest.seconds=60",
                "-Dsim.log=WARN",
                "-cp",
                System.getProperty("java.class.path"),
                JvmGrader.class.getName(),
                program,
                directory.toAbsolutePath().toString())
            .directory(lesson.directory().toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(LOG).toFile())
            .start();
  }

  /** Waits until all submissions are graded, and returns the result of one as JSON. */
  String result(int number) throws IOException, InterruptedException {
    if (!process.waitFor(MAX_MINUTES, TimeUnit.MINUTES) || process.exitValue() != 0) {
      throw new IllegalStateException(
          "the JVM has not graded all submissions:\n" + Files.readString(directory.resolve(LOG)));
    }
    return Files.readString(directory.resolve(Integer.toString(number)).resolve(RESULT));
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }

  /** Grades the submissions. The arguments are the name of the program and the directory. */
  public static void main(String[] args) throws IOException {
    for (int i = 0; Files.isDirectory(Path.of(args[1], Integer.toString(i))); i++) {
      Path root = Path.of(args[1], Integer.toString(i));
      Map<String, String> settings =
          new HashMap<>(Map.of("raft.impl", "mine", "raft.exercises", root.toString()));
      List<String> words = new ArrayList<>();
      for (String word : Files.readString(root.resolve(ARGUMENTS)).split(" ", -1)) {
        if (word.startsWith("-D")) {
          settings.put(word.substring(2, word.indexOf('=')), word.substring(word.indexOf('=') + 1));
        } else if (!word.isEmpty()) {
          words.add(word);
        }
      }
      boolean emptyPage = args[0].equals(EMPTY_PAGE);
      if (!emptyPage && !words.isEmpty()) {
        settings.put("ex", words.get(0));
      }
      Map<String, Object> result =
          StudentImplementation.with(settings, () -> emptyPage ? gradeRaft(words) : gradeLesson());
      Files.writeString(root.resolve(RESULT), Json.text(result));
    }
    System.exit(0); // ends the JVM even if a test has left a thread
  }

  private static Map<String, Object> gradeLesson() {
    try {
      GradeReport report = GradeLesson.report(first -> {});
      List<Map<String, String>> red =
          report.red().stream()
              .map(test -> Map.of("id", test.test().id(), "why", test.grade().why()))
              .toList();
      return Map.of("passed", report.passed(), "report", report.lines(), "red", red);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Map<String, Object> gradeRaft(List<String> arguments) {
    ByteArrayOutputStream report = new ByteArrayOutputStream();
    try {
      boolean passed = new RaftCommand().run(arguments, new PrintStream(report, true, UTF_8));
      // The browser has no paths: it grades the file that its editor shows.
      List<String> lines =
          report.toString(UTF_8).lines().filter(line -> !line.startsWith("Your file: ")).toList();
      return Map.of("passed", passed, "report", lines);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
