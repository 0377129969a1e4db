package io.raftlessons.course.exercise;

import com.sun.source.util.JavacTask;
import io.raftlessons.course.DoesNotCompileException;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.compiler.MutantCompiler;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Ends a command because the student's files do not compile. The message consists of the lines that
 * javac prints, with the line numbers of the student's files. There is no stack trace, because
 * Maven would print it around the message.
 */
public final class CompilerErrors extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final int MAX_ERRORS = 5;

  private CompilerErrors(List<String> lines) {
    super(String.join("\n", lines));
  }

  /** Compiles the student's files of a lesson, and throws the errors that javac finds. */
  public static void check(Lesson lesson) throws IOException {
    try {
      StudentCode.compile(lesson);
    } catch (DoesNotCompileException broken) {
      List<String> lines = of(lesson);
      if (!lines.isEmpty()) {
        throw new CompilerErrors(lines);
      }
    }
  }

  /**
   * Returns the errors of other files of the student, which have failed to compile.
   *
   * @param fallback the message if javac finds no error with the whole class path
   */
  public static CompilerErrors in(List<Path> files, String fallback) throws IOException {
    List<String> lines = of(files);
    return new CompilerErrors(lines.isEmpty() ? List.of(fallback) : lines);
  }

  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }

  /** Returns the errors as javac prints them; empty if the files compile. */
  static List<String> of(Lesson lesson) throws IOException {
    return of(ExerciseFiles.in(lesson).stream().map(file -> Path.of(file.path())).toList());
  }

  private static List<String> of(List<Path> paths) throws IOException {
    List<JavaFileObject> files = new ArrayList<>();
    for (Path file : paths) {
      files.add(source(file));
    }
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    StringWriter output = new StringWriter();
    try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, null)) {
      List<String> options = new ArrayList<>(MutantCompiler.releaseOptions());
      options.addAll(
          List.of(
              "-proc:none",
              "-nowarn",
              "-Xmaxerrs",
              Integer.toString(MAX_ERRORS),
              "-cp",
              MutantCompiler.classPath()));
      ((JavacTask) compiler.getTask(output, manager, null, options, null, files)).analyze();
    }
    return output.toString().lines().filter(line -> !line.contains("-Xmaxerrs")).toList();
  }

  /** Decodes a file for javac, which accepts only one encoding and no byte order mark. */
  private static JavaFileObject source(Path file) throws IOException {
    String text = TextFile.readString(file);
    return new SimpleJavaFileObject(file.toUri(), JavaFileObject.Kind.SOURCE) {
      @Override
      public String getName() {
        return shortened(file).toString();
      }

      @Override
      public CharSequence getCharContent(boolean ignoreEncodingErrors) {
        return text;
      }
    };
  }

  /**
   * Returns the path relative to the working directory if possible, so that an editor in this
   * directory can open the file.
   */
  private static Path shortened(Path file) {
    Path here = Path.of("").toAbsolutePath();
    Path absolute = file.toAbsolutePath();
    return absolute.startsWith(here) ? here.relativize(absolute) : absolute;
  }
}
