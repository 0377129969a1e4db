package io.raftlessons.course.compiler;

import com.sun.source.util.JavacTask;
import io.raftlessons.course.BrokenBugException;
import io.raftlessons.course.Bug;
import io.raftlessons.course.Lesson;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/**
 * Compiles a source file with a bug in it, in memory and against the class path of this JVM. The
 * result contains all classes in this file, including nested ones. Other files are not compiled
 * again. If another file uses a constant that the bug changes, it keeps the old value of this
 * constant.
 *
 * <p>Only one thread may use an instance.
 */
public final class MutantCompiler implements AutoCloseable {
  /** System property with the real class path, in a JVM that hides its class path from tests. */
  public static final String COMPILE_PATH = "zoo.class.path";

  private final JavaCompiler compiler;
  private final StandardJavaFileManager files;

  public MutantCompiler() throws IOException {
    this(entry -> true);
  }

  /** Creates a compiler that sees only the matching entries of the class path. */
  public MutantCompiler(Predicate<String> visible) throws IOException {
    compiler = ToolProvider.getSystemJavaCompiler();
    if (compiler == null) {
      throw new IllegalStateException(
          "there is no Java compiler in " + System.getProperty("java.home"));
    }
    files = compiler.getStandardFileManager(null, null, null);
    files.setLocationFromPaths(
        StandardLocation.CLASS_PATH,
        Stream.of(classPath().split(File.pathSeparator)).filter(visible).map(Path::of).toList());
  }

  /**
   * Returns the class path of this JVM. The JVM in which bugs run hides the class path from the
   * tests, but this method also works there.
   */
  public static String classPath() {
    return System.getProperty(COMPILE_PATH, System.getProperty("java.class.path"));
  }

  /**
   * Returns the classes of the source file with the bug in it, by name.
   *
   * @throws BrokenBugException if the bug does not match its source or does not compile
   */
  public Map<String, byte[]> compile(Lesson lesson, Bug bug) throws IOException {
    return compile(
        Map.of("io/raftlessons/" + bug.file(), bug.mutate(lesson.source(bug))),
        errors -> new BrokenBugException(bug.bugFile(), "does not compile: " + errors));
  }

  /**
   * Compiles some files, and returns their classes by name.
   *
   * @param sources the texts of the files, by their paths below the source root
   * @param failed creates the exception for the errors that the compiler reports
   */
  public Map<String, byte[]> compile(
      Map<String, String> sources, Function<String, RuntimeException> failed) {
    DiagnosticCollector<JavaFileObject> messages = new DiagnosticCollector<>();
    InMemory output = new InMemory(files);
    List<Source> units = new ArrayList<>();
    sources.forEach((file, text) -> units.add(new Source(file, text)));
    JavaCompiler.CompilationTask task =
        compiler.getTask(
            null,
            output,
            messages,
            List.of("-g", "-proc:none", "-nowarn", "-implicit:none"),
            null,
            units);
    if (!task.call()) {
      throw failed.apply(errors(messages));
    }
    return output.classes();
  }

  /** Returns a task that parses a file, whatever errors it has. */
  public static JavacTask parser(String file, String text) {
    return (JavacTask)
        ToolProvider.getSystemJavaCompiler()
            .getTask(
                null,
                null,
                message -> {},
                List.of("-proc:none"),
                null,
                List.of(new Source(file, text)));
  }

  private static String errors(DiagnosticCollector<JavaFileObject> messages) {
    return messages.getDiagnostics().stream()
        .filter(message -> message.getKind() == Diagnostic.Kind.ERROR)
        .map(MutantCompiler::error)
        .collect(Collectors.joining("\n"));
  }

  private static String error(Diagnostic<? extends JavaFileObject> message) {
    JavaFileObject source = message.getSource();
    String file = source == null ? "" : " of " + source.getName().replaceFirst(".*/", "");
    return "line " + message.getLineNumber() + file + ": " + message.getMessage(null);
  }

  @Override
  public void close() throws IOException {
    files.close();
  }

  /** A source file in memory. */
  static final class Source extends SimpleJavaFileObject {
    private final String text;

    Source(String file, String text) {
      super(URI.create("string:///" + file), Kind.SOURCE);
      this.text = text;
    }

    @Override
    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
      return text;
    }
  }

  private static final class ClassFile extends SimpleJavaFileObject {
    private final String name;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    ClassFile(String name) {
      super(URI.create("bytes:///" + name.replace('.', '/') + ".class"), Kind.CLASS);
      this.name = name;
    }

    @Override
    public OutputStream openOutputStream() {
      return bytes;
    }
  }

  private static final class InMemory extends ForwardingJavaFileManager<JavaFileManager> {
    private final List<ClassFile> written = new ArrayList<>();

    InMemory(JavaFileManager files) {
      super(files);
    }

    @Override
    public JavaFileObject getJavaFileForOutput(
        Location location, String className, JavaFileObject.Kind kind, FileObject sibling) {
      ClassFile file = new ClassFile(className);
      written.add(file);
      return file;
    }

    Map<String, byte[]> classes() {
      Map<String, byte[]> classes = new TreeMap<>();
      written.forEach(file -> classes.put(file.name, file.bytes.toByteArray()));
      return classes;
    }
  }
}
