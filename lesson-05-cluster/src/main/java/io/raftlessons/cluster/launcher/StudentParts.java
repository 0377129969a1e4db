package io.raftlessons.cluster.launcher;

import io.raftlessons.runtime.FileTrees;
import io.raftlessons.runtime.PrivateFiles;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * The parts of Raft that come from a student's exercises, instead of from the reference
 * implementation. The exercises are in the repository in which this program was built.
 *
 * @param lessons numbers of the lessons whose parts are the student's, in ascending order
 * @param classes directory of the compiled classes; a node needs it on its class path
 */
record StudentParts(List<Integer> lessons, Optional<Path> classes) {
  /** No student's parts: all parts are those of the reference implementation. */
  static final StudentParts NONE = new StudentParts(List.of(), Optional.empty());

  /** Value of {@code --mine} if the user names no lesson. */
  static final String ALL = "";

  private static final Pattern LESSON = Pattern.compile("lesson-0([1-5])-.*");
  private static final Pattern TYPE =
      Pattern.compile("\\b(?:class|interface|enum|record)\\s+([A-Z]\\w*)");

  StudentParts {
    lessons = List.copyOf(lessons);
  }

  /**
   * Compiles the exercises of the selected lessons.
   *
   * @param wanted comma-separated numbers of lessons, or {@link #ALL}
   * @param into output directory; its content is deleted first
   * @throws CommandException if the files do not compile
   */
  static StudentParts compile(Path repository, String wanted, Path into) {
    try {
      SortedMap<Integer, List<Path>> files = files(repository);
      List<Integer> lessons = named(wanted, files);
      List<Path> sources = new ArrayList<>();
      lessons.forEach(lesson -> sources.addAll(files.getOrDefault(lesson, List.of())));
      FileTrees.delete(into);
      PrivateFiles.createSubdirectory(into);
      compile(sources, into);
      PrivateFiles.hide(into);
      return new StudentParts(lessons, Optional.of(into));
    } catch (IOException e) {
      throw new CommandException("cannot compile the exercises: " + e, e);
    }
  }

  /** Returns the repository that contains the classes of this program. */
  static Path repository() {
    try {
      Path here =
          Path.of(StudentParts.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      for (Path directory = here; directory != null; directory = directory.getParent()) {
        if (Files.exists(directory.resolve("mvnw"))) {
          return directory;
        }
      }
      throw new CommandException(
          "--mine works only in the repository with the exercises, but this program is in " + here);
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  private static SortedMap<Integer, List<Path>> files(Path repository) throws IOException {
    SortedMap<Integer, List<Path>> files = new TreeMap<>();
    try (Stream<Path> directories = Files.list(repository)) {
      for (Path directory : directories.toList()) {
        Matcher lesson = LESSON.matcher(String.valueOf(directory.getFileName()));
        Path exercises = directory.resolve("src/exercise/java");
        if (lesson.matches() && Files.isDirectory(exercises)) {
          try (Stream<Path> all = Files.walk(exercises)) {
            List<Path> sources = all.filter(StudentParts::isPart).sorted().toList();
            files.put(Integer.parseInt(lesson.group(1)), withoutUnused(sources));
          }
        }
      }
    }
    return files;
  }

  /** Returns whether the file is a part, and neither a test nor a file of "your own Raft". */
  private static boolean isPart(Path file) {
    String name = String.valueOf(file.getFileName());
    return name.matches("[\\p{L}\\w$]+\\.java") // Editors and macOS leave hidden files and copies.
        && Files.isRegularFile(file)
        && !name.endsWith("Test.java")
        && !file.toString().replace('\\', '/').contains("raftlessons/emptypage/");
  }

  /** Returns the files My...java that are no tests, and the helpers that they name. */
  private static List<Path> withoutUnused(List<Path> files) throws IOException {
    List<Path> used = new ArrayList<>();
    Map<Path, List<String>> typesOfHelpers = new TreeMap<>();
    for (Path file : files) {
      String text = text(file);
      if (text.contains("org.junit.")) {
        continue;
      }
      if (String.valueOf(file.getFileName()).startsWith("My")) {
        used.add(file);
      } else {
        typesOfHelpers.put(file, TYPE.matcher(text).results().map(type -> type.group(1)).toList());
      }
    }
    for (int i = 0; i < used.size(); i++) {
      List<String> words = List.of(text(used.get(i)).split("\\W+"));
      typesOfHelpers.forEach(
          (helper, types) -> {
            if (!used.contains(helper) && types.stream().anyMatch(words::contains)) {
              used.add(helper);
            }
          });
    }
    return used;
  }

  private static String text(Path file) throws IOException {
    return String.join("\n", ExerciseFile.read(file).lines());
  }

  private static List<Integer> named(String wanted, Map<Integer, List<Path>> files) {
    List<Integer> lessons = new ArrayList<>();
    List<String> numbers =
        wanted.equals(ALL)
            ? files.keySet().stream().map(String::valueOf).toList()
            : List.of(wanted.split(","));
    for (String number : new TreeSet<>(numbers)) {
      if (!number.matches("[1-9]") || !files.containsKey(Integer.valueOf(number))) {
        throw new CommandException(
            "--mine="
                + wanted
                + ": unknown lesson. There are exercises for lessons "
                + files.keySet());
      }
      lessons.add(Integer.valueOf(number));
    }
    return lessons;
  }

  private static void compile(List<Path> sources, Path into) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    if (compiler == null) {
      throw new CommandException("--mine needs a JDK: this Java has no compiler");
    }
    List<ExerciseFile> units = new ArrayList<>();
    for (Path source : sources) {
      units.add(ExerciseFile.read(source));
    }
    DiagnosticCollector<JavaFileObject> messages = new DiagnosticCollector<>();
    String classPath = System.getProperty("java.class.path");
    try (StandardJavaFileManager files =
        compiler.getStandardFileManager(messages, null, StandardCharsets.UTF_8)) {
      boolean compiled =
          compiler
              .getTask(
                  null,
                  files,
                  messages,
                  List.of("-d", into.toString(), "-cp", classPath, "-proc:none", "-nowarn", "-g"),
                  null,
                  units)
              .call();
      if (!compiled) {
        throw new CommandException("your exercises do not compile:\n" + errors(messages));
      }
    }
  }

  private static String errors(DiagnosticCollector<JavaFileObject> messages) {
    return messages.getDiagnostics().stream()
        .filter(message -> message.getKind() == Diagnostic.Kind.ERROR)
        .map(message -> message.toString().strip())
        .collect(Collectors.joining("\n"));
  }

  /** Returns the lessons' numbers as an argument for a command line, for example {@code 1,2}. */
  String numbers() {
    return lessons.stream().map(String::valueOf).collect(Collectors.joining(","));
  }

  /** Returns a description for users; "" if all parts are those of the reference implementation. */
  String describe() {
    String which = (lessons.size() == 1 ? "lesson " : "lessons ") + numbers().replace(",", ", ");
    return lessons.isEmpty() ? "" : "the parts of " + which + " are yours";
  }
}
