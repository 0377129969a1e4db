package io.raftlessons.course.lab.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.source.util.JavacTask;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import javax.lang.model.util.Elements;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.JavaFileObject.Kind;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Finds a student's Java files in a lesson: all files in {@code src/exercise/java}, and those in
 * {@code src/test/java} that need them. Maven compiles none of these files.
 *
 * <p>The root's pom.xml compiles and calls this class alone, so it uses only the JDK.
 */
public final class StudentSources {
  private static final String EXERCISE_ROOT = "src/exercise/java";
  private static final Pattern JAVA_FILE = Pattern.compile("[\\p{L}\\p{N}_$]+\\.java");
  private static final Pattern TEST_ANNOTATION =
      Pattern.compile("@[\\w.]*Test(Factory|Template)?\\b");

  private static final Pattern IMPORT_ON_DEMAND = Pattern.compile("\\s([\\w.]+\\.)\\*;");
  private static final Pattern TOP_LEVEL_TYPE =
      Pattern.compile("(?m)^(?:\\w+ )*(?:class|interface|enum|record)\\s+(\\w+)");

  /** The student's classes that have no file until the student begins their chapter. */
  private static final List<String> CREATED_LATER =
      List.of("MyRaft", "MyStore", "MyIngress", "MyArchive");

  /** Matches the paths that the course leaves to students. */
  private static final Pattern RESERVED_PATH =
      Pattern.compile("io/raftlessons/((.*/)?My[^/]*|emptypage/lesson\\d/.*)");

  private static final Pattern COMMENT_OR_LITERAL =
      Pattern.compile(
          String.join(
              "|",
              "//[^\n]*",
              "/\\*.*?\\*/",
              "\"\"\"(?:[^\"\\\\]|\\\\.|\"(?!\"\"))*+\"\"\"",
              "\"(?:[^\"\\\\\n]|\\\\.)*+\"",
              "'\\\\?.'"),
          Pattern.DOTALL);

  private final Path lesson;
  private final Path testRoot;
  private final List<String> classPath;

  /** Creates a search for a JVM that has the class path of the lesson's tests. */
  public StudentSources(Path lesson) {
    this(lesson, List.of(System.getProperty("java.class.path")));
  }

  /** Creates a search whose class path may also list directories of Java source files. */
  public StudentSources(Path lesson, List<String> classPath) {
    this.lesson = lesson;
    this.classPath = classPath;
    testRoot = lesson.resolve("src/test/java");
  }

  /** Returns the student's files of both source roots. */
  public List<Path> all() throws IOException {
    List<Path> files = javaFiles(lesson.resolve(EXERCISE_ROOT));
    amongOurTests().forEach(path -> files.add(testRoot.resolve(path)));
    return files;
  }

  /** Returns the student's files that contain tests. */
  public List<Path> tests() throws IOException {
    List<Path> tests = new ArrayList<>();
    for (Path file : all()) {
      if (isTest(file)) {
        tests.add(file);
      }
    }
    return tests;
  }

  /** Returns whether a file has a test method, or is named like a class that inherits some. */
  public static boolean isTest(Path file) throws IOException {
    return className(file).matches(".+Tests?") || hasTestMethod(read(file));
  }

  /** Returns whether source text has an annotation such as {@code @Test}. */
  public static boolean hasTestMethod(String text) {
    return TEST_ANNOTATION.matcher(code(text)).find();
  }

  /**
   * Returns the student's files in {@code src/test/java}, as paths below that directory. Among them
   * is each file that uses a student's class.
   */
  public List<String> amongOurTests() throws IOException {
    Set<String> types = new TreeSet<>(CREATED_LATER);
    for (Path module : children(lesson.resolveSibling(""))) {
      if (className(module).startsWith("lesson-") && module.compareTo(lesson) <= 0) {
        Path root = module.resolve(EXERCISE_ROOT);
        types.addAll(typesIn(root, javaFiles(root)));
      }
    }
    List<Path> found = new ArrayList<>();
    Map<Path, String> others = new TreeMap<>();
    for (Path file : javaFiles(testRoot)) {
      others.put(file, read(file));
      if (RESERVED_PATH.matcher(below(testRoot, file)).matches()) {
        found.add(file);
      }
    }
    List<Path> candidates;
    do { // Each found file can be the helper of further files.
      found.forEach(others::remove);
      types.addAll(typesIn(testRoot, found));
      candidates =
          others.entrySet().stream()
              .filter(file -> mayUse(file.getKey(), file.getValue(), types))
              .map(Map.Entry::getKey)
              .toList();
    } while (!candidates.isEmpty() && found.addAll(usersOf(types, found, candidates)));
    return found.stream().map(file -> below(testRoot, file)).toList();
  }

  /** Returns the full names of the top-level types in some files, which need not compile. */
  private static Set<String> typesIn(Path root, List<Path> files) throws IOException {
    Set<String> types = new TreeSet<>();
    for (Path file : files) {
      String prefix = packagePrefix(root, file);
      types.add(prefix + className(file));
      TOP_LEVEL_TYPE
          .matcher(code(read(file)))
          .results()
          .forEach(type -> types.add(prefix + type.group(1)));
    }
    return types;
  }

  /** Returns false if a test cannot use any of the types. Most builds then need no compiler. */
  private boolean mayUse(Path test, String text, Set<String> types) {
    List<String> names = new ArrayList<>();
    for (String type : types) {
      String prefix = type.substring(0, type.lastIndexOf('.') + 1);
      String name = type.substring(prefix.length());
      if (text.contains(name) && maySee(test, text, prefix, name)) {
        names.add(name);
      }
    }
    if (names.isEmpty()) {
      return false;
    }
    String code = code(text); // Removing comments is slow, so all names share one result.
    return names.stream()
        .filter(code::contains)
        .anyMatch(
            name -> Pattern.compile("(?U)\\b" + Pattern.quote(name) + "\\b").matcher(code).find());
  }

  /** Returns whether a test may refer to the type {@code prefix + name} by its simple name. */
  private boolean maySee(Path test, String text, String prefix, String name) {
    boolean isImported =
        !prefix.isEmpty() && (text.contains(prefix + name) || text.contains(prefix + "*"));
    // A missing import of a class such as MyRaft must not stop the build either.
    return isImported || name.startsWith("My") || packagePrefix(testRoot, test).equals(prefix);
  }

  /** Compiles the candidates without the student's classes, and returns those that need one. */
  private List<Path> usersOf(Set<String> types, List<Path> sources, List<Path> candidates)
      throws IOException {
    JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
    DiagnosticCollector<JavaFileObject> messages = new DiagnosticCollector<>();
    try (StandardJavaFileManager all = javac.getStandardFileManager(messages, null, UTF_8)) {
      JavaFileManager ours =
          new ForwardingJavaFileManager<>(all) {
            @Override
            public List<JavaFileObject> list(
                Location place, String name, Set<Kind> kinds, boolean recurse) throws IOException {
              List<JavaFileObject> files = new ArrayList<>();
              all.list(place, name, kinds, recurse).forEach(files::add);
              files.removeIf(file -> sources.contains(all.asPath(file)));
              files.removeIf(file -> all.asPath(file).startsWith(lesson.resolve(EXERCISE_ROOT)));
              // IntelliJ IDEA compiles the student's files into Maven's directories.
              files.removeIf(
                  file ->
                      types.contains(inferBinaryName(place, file))
                          && file.getName().matches(".*(test-classes|-tests\\.jar).*"));
              return files;
            }
          };
      String path = testRoot + File.pathSeparator + String.join(File.pathSeparator, classPath);
      List<String> options = List.of("-proc:none", "-cp", path);
      var units = all.getJavaFileObjectsFromPaths(candidates);
      JavacTask task = (JavacTask) javac.getTask(null, ours, messages, options, null, units);
      task.analyze();
      List<Path> failing =
          messages.getDiagnostics().stream()
              .filter(message -> message.getKind() == Diagnostic.Kind.ERROR)
              .filter(message -> message.getSource() != null)
              .map(message -> all.asPath(message.getSource()))
              .toList();
      List<Path> users = new ArrayList<>();
      for (Path test : candidates) {
        if (failing.contains(test) || hasHiddenImport(test, types, task.getElements())) {
          users.add(test);
        }
      }
      return users;
    }
  }

  /** Returns whether a student's class, such as Stack, hides a class from {@code import x.*}. */
  private boolean hasHiddenImport(Path test, Set<String> types, Elements ours) throws IOException {
    List<String> imported =
        IMPORT_ON_DEMAND.matcher(code(read(test))).results().map(each -> each.group(1)).toList();
    String prefix = packagePrefix(testRoot, test);
    for (String type : types) {
      if (type.startsWith(prefix) && ours.getTypeElement(type) == null) {
        String name = type.substring(prefix.length());
        // A student's class Math hides java.lang.Math only in MathTest. Otherwise Maven would
        // leave out each of our tests that uses java.lang.Math.
        boolean isSubject = className(test).matches(Pattern.quote(name) + "Tests?");
        if ((isSubject && ours.getTypeElement("java.lang." + name) != null)
            || imported.stream().anyMatch(each -> ours.getTypeElement(each + name) != null)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns the readable files below a directory whose names can be those of classes. */
  public static List<Path> javaFiles(Path directory) {
    List<Path> files = new ArrayList<>();
    for (Path child : children(directory)) {
      if (Files.isDirectory(child)) {
        files.addAll(javaFiles(child));
      } else if (JAVA_FILE.matcher(child.toFile().getName()).matches() && Files.isReadable(child)) {
        files.add(child);
      }
    }
    return files;
  }

  private static List<Path> children(Path directory) {
    File[] files = directory.toFile().listFiles();
    // A file seems not to exist if the locale cannot encode its name. It then has no Path either.
    return files == null
        ? List.of()
        : List.of(files).stream().filter(File::exists).map(File::toPath).sorted().toList();
  }

  /** Returns the name of a file without the extension {@code .java}. */
  public static String className(Path file) {
    return file.toFile().getName().replace(".java", "");
  }

  private static String below(Path root, Path file) {
    return root.relativize(file).toString().replace(File.separatorChar, '/');
  }

  private static String packagePrefix(Path root, Path file) {
    String path = below(root, file);
    return path.substring(0, path.lastIndexOf('/') + 1).replace('/', '.');
  }

  /** Reads the ASCII characters of a file correctly in every usual encoding, including UTF-16. */
  private static String read(Path file) throws IOException {
    return new String(Files.readAllBytes(file), UTF_8).replace("\0", "");
  }

  private static String code(String text) {
    return COMMENT_OR_LITERAL.matcher(text).replaceAll(" ");
  }
}
