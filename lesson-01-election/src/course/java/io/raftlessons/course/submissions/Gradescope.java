package io.raftlessons.course.submissions;

import io.raftlessons.course.Lesson;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Creates the zip file that Gradescope needs to grade a lesson. It contains {@code setup.sh},
 * {@code run_autograder}, and the compiled grader with its libraries, so that the grading needs
 * neither Maven nor a network.
 */
public final class Gradescope {
  private static final String SETUP =
      """
      #!/usr/bin/env bash
      set -euo pipefail
      apt-get update
      apt-get install -y openjdk-25-jdk-headless util-linux
      """;

  private static final String RUN =
      """
      #!/usr/bin/env bash
      # Set AUTOGRADER to run this script outside of Gradescope.
      set -euo pipefail
      # The time for a whole submission. Keep it a minute below the autograder's timeout, which is
      # 10 minutes by default. Gradescope gives no points after that timeout.
      seconds=${GRADE_TOTAL_SECONDS:-%d}
      # The score that is the grade: exercises, own_raft, or in lesson 5 ingress_archive.
      track=%s
      base=${AUTOGRADER:-/autograder}
      course=$base/source/course
      cd "$course/%s"
      path=$(sed "s|^|$course/|" "$course/class-path" | paste -sd:)
      mkdir -p "$base/results"
      exec java -Xms0 -Xmx512m -Dgrade.total.seconds="$seconds" -Dgrade.track="$track" -cp "$path" \\
        io.raftlessons.course.GradeSubmission "$base/submission" "$base/results/results.json"
      """;

  /**
   * The directories of a lesson that the grader needs to run tests and to compile a student's
   * classes.
   */
  private static final List<String> SOURCES =
      List.of(
          "src/main/java",
          "src/exercise",
          "src/test/scripts",
          "src/test/bugs",
          "target/classes",
          "target/test-classes");

  private final Lesson lesson;
  private final Track track;
  private final Path root;

  public Gradescope(Lesson lesson) {
    this.lesson = lesson;
    track = Track.required(lesson);
    root = lesson.directory().resolveSibling("").toAbsolutePath();
  }

  public void write(Path zip) throws IOException {
    Grader.checkSetup(lesson);
    try (OutputStream file = Files.newOutputStream(zip);
        ZipOutputStream out = new ZipOutputStream(file)) {
      put(out, "setup.sh", SETUP.getBytes(StandardCharsets.UTF_8));
      put(
          out,
          "run_autograder",
          String.format(Locale.ROOT, RUN, TimeBudget.DEFAULT_SECONDS, track.name(), lesson.name())
              .getBytes(StandardCharsets.UTF_8));
      put(out, "course/mvnw", new byte[0]); // marks the directory that contains the lessons
      for (Lesson each : lessons()) {
        for (String directory : SOURCES) {
          putAll(out, each.directory().resolve(directory));
        }
      }
      put(out, "course/class-path", classPath(out).getBytes(StandardCharsets.UTF_8));
    }
  }

  /** Returns this lesson and the earlier ones, in the order of the class path. */
  private List<Lesson> lessons() throws IOException {
    return Lesson.in(root).stream()
        .filter(each -> each.name().compareTo(lesson.name()) <= 0)
        .sorted(Comparator.comparing(Lesson::name).reversed())
        .toList();
  }

  /**
   * Adds the libraries to the zip file. Returns the class path with one entry per line, relative to
   * {@code course}.
   */
  private String classPath(ZipOutputStream out) throws IOException {
    Set<String> entries = new LinkedHashSet<>();
    for (String entry : System.getProperty("java.class.path").split(java.io.File.pathSeparator)) {
      Path path = Path.of(entry).toAbsolutePath();
      if (path.startsWith(lesson.directory().resolve("target/lab"))) {
        // ./lab packs the lessons' class directories into jars. The zip file already contains these
        // directories, so its class path names them instead of the jars.
        for (Lesson each : lessons()) {
          entries.add(each.name() + "/target/test-classes");
          entries.add(each.name() + "/target/classes");
        }
      } else if (Files.isDirectory(path) && path.startsWith(root)) {
        entries.add(slashes(root.relativize(path)));
      } else if (Files.isRegularFile(path)) {
        String library = "lib/" + path.getFileName();
        put(out, "course/" + library, Files.readAllBytes(path));
        entries.add(library);
      }
    }
    return String.join("\n", entries) + "\n";
  }

  private void putAll(ZipOutputStream out, Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
          put(out, "course/" + slashes(root.relativize(file)), Files.readAllBytes(file));
        }
      }
    }
  }

  private static String slashes(Path path) {
    return path.toString().replace('\\', '/');
  }

  private static void put(ZipOutputStream out, String name, byte[] bytes) throws IOException {
    out.putNextEntry(new ZipEntry(name));
    out.write(bytes);
    out.closeEntry();
  }
}
