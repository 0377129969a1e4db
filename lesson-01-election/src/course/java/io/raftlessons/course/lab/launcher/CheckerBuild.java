package io.raftlessons.course.lab.launcher;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.List;

/** Builds the checker of the student's own Raft for a test in lesson 1, as {@code ./lab} does. */
public final class CheckerBuild {
  private CheckerBuild() {}

  /** Builds the checker's lesson if its sources have changed, and returns its class path. */
  public static List<Path> classPath() throws IOException, InterruptedException {
    Path here = Path.of("").toAbsolutePath();
    Path lesson = LabCommand.typed(here, List.of("raft")).resolve(here.toFile()).lesson();
    // Other JVMs do the work, because Maven may replace the classes that this JVM runs.
    File options = lesson.resolve(Bootstrap.OPTIONS).toFile();
    if (!BuildFiles.of(lesson, List.of(options)).stream().allMatch(File::exists)) {
      java(lesson, Bootstrap.SOURCES + "/Bootstrap.java");
    }
    java(lesson, "@" + Bootstrap.OPTIONS, Launcher.class.getName(), "raft", "--help");
    return new LessonBuild(lesson).classPath();
  }

  /** Copies the progress to System.err, because a test runner may own the standard streams. */
  private static void java(Path lesson, String... args) throws IOException, InterruptedException {
    Process process =
        Processes.start(
            Processes.java(lesson, List.of(args))
                .redirectInput(Redirect.PIPE)
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.PIPE));
    process.getErrorStream().transferTo(System.err);
    if (process.waitFor() != 0) {
      throw new IOException(
          "the checker in " + lesson + " could not be built. Run ./lab raft 1 to see why");
    }
  }
}
