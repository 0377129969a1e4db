package io.raftlessons.course.compiler;

import com.sun.source.util.JavacTask;
import io.raftlessons.course.BrokenBugException;
import io.raftlessons.course.Bug;
import io.raftlessons.course.CommandFailedException;
import io.raftlessons.course.Lesson;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.lang.reflect.Field;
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
import org.objectweb.asm.Opcodes;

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

  /** The problems with entries of the class path, such as a damaged jar. */
  private final DiagnosticCollector<JavaFileObject> libraryMessages = new DiagnosticCollector<>();

  public MutantCompiler() throws IOException {
    this(entry -> true);
  }

  /** Creates a compiler that sees only the matching entries of the class path. */
  public MutantCompiler(Predicate<String> visible) throws IOException {
    compiler = ToolProvider.getSystemJavaCompiler();
    if (compiler == null) {
      throw new CommandFailedException(
          "there is no Java compiler in %s. Use a JDK instead of a JRE"
              .formatted(System.getProperty("java.home")));
    }
    files = compiler.getStandardFileManager(libraryMessages, null, null);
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
   * Returns the options that select the release of Java. The release is that of this JDK, unless
   * ASM cannot read its class files. The release then is the newest one that ASM can read.
   */
  public static List<String> releaseOptions() {
    return releaseOptions(Runtime.version().feature());
  }

  static List<String> releaseOptions(int jdk) {
    // ASM has a constant such as V21 for each release that it can read.
    int newest =
        Stream.of(Opcodes.class.getFields())
            .map(Field::getName)
            .filter(name -> name.matches("V\\d+"))
            .mapToInt(name -> Integer.parseInt(name.substring(1)))
            .max()
            .orElseThrow();
    return jdk <= newest ? List.of() : List.of("--release", Integer.toString(newest));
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
   * @param failed creates the exception for the errors that the compiler finds in the sources
   * @throws CommandFailedException if the compiler itself fails
   */
  public Map<String, byte[]> compile(
      Map<String, String> sources, Function<String, RuntimeException> failed) {
    DiagnosticCollector<JavaFileObject> messages = new DiagnosticCollector<>();
    InMemory output = new InMemory(files);
    List<Source> units = new ArrayList<>();
    sources.forEach((file, text) -> units.add(new Source(file, text)));
    List<String> options = new ArrayList<>(releaseOptions());
    options.addAll(List.of("-g", "-proc:none", "-nowarn", "-implicit:none"));
    StringWriter crash = new StringWriter();
    if (compiler.getTask(crash, output, messages, options, null, units).call()) {
      return output.classes();
    }
    String errors = errors(messages);
    String ofLibraries = errors(libraryMessages);
    if (!errors.isEmpty() && ofLibraries.isEmpty()) {
      throw failed.apply(errors);
    }
    if (crash.toString().contains(StackOverflowError.class.getName())) {
      throw failed.apply("the code is nested too deeply for the compiler");
    }
    throw new CommandFailedException(
        "the Java compiler has failed. Check the free memory and the libraries: "
            + (ofLibraries + "\n" + crash)
                .strip()
                .lines()
                .limit(3)
                .collect(Collectors.joining(" ")));
  }

  /** Returns the errors that some files have in a release of Java, which this JDK must know. */
  public List<Diagnostic<? extends JavaFileObject>> errorsIn(
      int release, Map<String, String> sources) {
    DiagnosticCollector<JavaFileObject> messages = new DiagnosticCollector<>();
    List<Source> units = new ArrayList<>();
    sources.forEach((file, text) -> units.add(new Source(file, text)));
    List<String> options =
        List.of("--release", Integer.toString(release), "-proc:none", "-nowarn", "-implicit:none");
    // Only call() closes the library of the release, which javac opens for each task.
    compiler
        .getTask(new StringWriter(), new InMemory(files), messages, options, null, units)
        .call();
    return messages.getDiagnostics().stream()
        .filter(message -> message.getKind() == Diagnostic.Kind.ERROR)
        .toList();
  }

  /** Returns a task that parses a file, whatever errors it has. */
  public static JavacTask parser(String file, String text) {
    return (JavacTask)
        ToolProvider.getSystemJavaCompiler()
            .getTask(
                null,
                null,
                message -> {},
                // The empty processor path keeps javac from searching every library for plugins.
                List.of("-proc:none", "-processorpath", ""),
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
    if (source == null) {
      return message.getMessage(null);
    }
    String file = source.getName().replaceFirst(".*/", "");
    return "line " + message.getLineNumber() + " of " + file + ": " + message.getMessage(null);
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
