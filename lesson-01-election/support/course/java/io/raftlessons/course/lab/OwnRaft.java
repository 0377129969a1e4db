package io.raftlessons.course.lab;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.course.UsageException;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.exercise.CompilerErrors;
import io.raftlessons.course.lab.launcher.CheckerBuild;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs {@code ./lab raft} for a JUnit test. The student's classes run in the JVM of the test, so
 * breakpoints work.
 */
public final class OwnRaft {
  /** The tag of the tests of a student's classes. Maven runs them only if -Dtest names them. */
  public static final String TAG = "own-raft";

  private OwnRaft() {}

  /**
   * Compiles the student's saved files, and checks one stage.
   *
   * @throws AssertionError with the story of the failure, or with the errors of the compiler
   */
  public static void assertPassesStage(int stage) throws Exception {
    Optional<LessonCommand> raft = LessonCommand.named("raft");
    if (raft.isPresent()) {
      check(raft.get(), stage);
    } else {
      checkWithClassPath(CheckerBuild.classPath(), stage);
    }
  }

  private static void check(LessonCommand raft, int stage)
      throws IOException, InterruptedException {
    ByteArrayOutputStream report = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(report, true, UTF_8);
    try {
      if (raft.run(List.of(Integer.toString(stage)), out)) {
        System.out.print(report.toString(UTF_8));
        return;
      }
    } catch (CompilerErrors | UsageException cannotRun) {
      out.println(cannotRun.getMessage());
    }
    throw new AssertionError("Stage " + stage + " has failed.\n" + report.toString(UTF_8));
  }

  /** Loads this class again together with the checker, which lesson 1's class path lacks. */
  private static void checkWithClassPath(List<Path> classPath, int stage)
      throws IOException, ReflectiveOperationException {
    List<URL> urls = new ArrayList<>();
    for (Path entry : classPath) {
      urls.add(entry.toUri().toURL());
    }
    Thread thread = Thread.currentThread();
    ClassLoader loaderBefore = thread.getContextClassLoader();
    String pathBefore = MutantCompiler.classPath();
    try (URLClassLoader loader =
        new URLClassLoader(urls.toArray(new URL[0]), ClassLoader.getPlatformClassLoader())) {
      thread.setContextClassLoader(loader);
      System.setProperty(
          MutantCompiler.COMPILE_PATH,
          String.join(File.pathSeparator, classPath.stream().map(Path::toString).toList()));
      loader
          .loadClass(OwnRaft.class.getName())
          .getMethod("assertPassesStage", int.class)
          .invoke(null, stage);
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof AssertionError story) {
        throw story;
      }
      throw e;
    } finally {
      thread.setContextClassLoader(loaderBefore);
      System.setProperty(MutantCompiler.COMPILE_PATH, pathBefore);
    }
  }
}
