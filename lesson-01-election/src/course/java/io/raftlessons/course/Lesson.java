package io.raftlessons.course;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The module of a lesson, with its source files and its bugs.
 *
 * @param directory the directory of the module, such as {@code .../lesson-01-election}
 */
public record Lesson(Path directory) {
  private static final String PRODUCT_ROOT = "src/main/java";
  private static final String COURSE_ROOT = "src/course/java";

  /** The source roots of the jar, the tests, the course and the tools. */
  private static final List<String> SOURCE_ROOTS =
      List.of(PRODUCT_ROOT, "src/test/java", COURSE_ROOT, "tools/src/test/java");

  static final String BUGS = "src/test/bugs";
  private static final Pattern SIMULATION = Pattern.compile(".*/(sim|history|node)/[^/]+");
  private static final Pattern NUMBERED = Pattern.compile("lesson-0([1-9])-.*");

  /** Returns the lessons of the repository that contains the working directory, in their order. */
  public static List<Lesson> all() throws IOException {
    Path root = Path.of("").toAbsolutePath();
    while (!Files.exists(root.resolve("mvnw"))) {
      Path parent = root.getParent();
      if (parent == null) {
        throw new IllegalStateException("no mvnw above " + Path.of("").toAbsolutePath());
      }
      root = parent;
    }
    return in(root);
  }

  /**
   * Returns the lessons in a directory. If the directory has a {@code pom.xml}, only its modules
   * count, because a user may keep a folder such as {@code lesson-01-submissions} beside them.
   */
  public static List<Lesson> in(Path root) throws IOException {
    List<Lesson> lessons = list(root, "lesson-.*").stream().map(Lesson::new).toList();
    Path pom = root.resolve("pom.xml");
    if (!Files.isRegularFile(pom)) {
      return lessons;
    }
    String build = TextFile.readString(pom);
    return lessons.stream()
        .filter(lesson -> build.contains("<module>" + lesson.name() + "</module>"))
        .toList();
  }

  /**
   * Returns the lesson whose tests are running. Maven runs tests in the directory of their module.
   */
  public static Lesson current() {
    return new Lesson(Path.of("").toAbsolutePath());
  }

  public String name() {
    return String.valueOf(directory.getFileName());
  }

  /**
   * Returns the number of the lesson, such as {@code 1}, or "" if this module is not a lesson. The
   * ids of the lesson's exercises begin with this number.
   */
  public String number() {
    Matcher name = NUMBERED.matcher(name());
    return name.matches() ? name.group(1) : "";
  }

  /** Returns the bugs that are in git, sorted by id. */
  public List<Bug> publicBugs() throws IOException {
    return read(directory.resolve(BUGS));
  }

  /**
   * Returns the public bugs, and the instructor's own bugs, which are in {@code private/} and not
   * in git.
   */
  public List<Bug> bugs() throws IOException {
    List<Bug> bugs = new ArrayList<>(publicBugs());
    bugs.addAll(read(directory.resolve(BUGS).resolve("private")));
    return bugs;
  }

  private static List<Bug> read(Path directory) throws IOException {
    List<Bug> bugs = new ArrayList<>();
    for (Path file : list(directory, "[^.].*\\.bug")) {
      bugs.add(BugFile.read(file));
    }
    bugs.sort(Comparator.comparing(Bug::id));
    return bugs;
  }

  /**
   * Returns the text of the source file that a bug changes. The file belongs to this lesson or to
   * an earlier one.
   *
   * @throws BrokenBugException if there is no such file
   */
  public String source(Bug bug) throws IOException {
    for (Lesson lesson : in(directory.resolveSibling(""))) {
      Path source =
          lesson.directory.resolve(PRODUCT_ROOT).resolve("io/raftlessons").resolve(bug.file());
      if (lesson.name().compareTo(name()) <= 0 && Files.isRegularFile(source)) {
        return TextFile.readString(source);
      }
    }
    throw new BrokenBugException(
        bug.bugFile(), "neither " + name() + " nor a lesson before it has " + bug.file());
  }

  /**
   * Returns the directories with this lesson's Java code, except for that of the student's code.
   */
  public List<Path> sourceRoots() {
    return existing(SOURCE_ROOTS);
  }

  private List<Path> existing(List<String> roots) {
    return roots.stream().map(directory::resolve).filter(Files::isDirectory).toList();
  }

  /** Returns the Java files in {@link #sourceRoots()}. */
  public List<Path> javaFiles() throws IOException {
    return javaFiles(sourceRoots());
  }

  /** Returns the Java files of the lesson's jar. */
  public List<Path> productFiles() throws IOException {
    return javaFiles(existing(List.of(PRODUCT_ROOT)));
  }

  /** Returns the Java files of the lesson's simulations that are not in its jar. */
  public List<Path> simulationFiles() throws IOException {
    return javaFiles(existing(List.of(COURSE_ROOT))).stream()
        .filter(file -> SIMULATION.matcher(file.toString().replace('\\', '/')).matches())
        .toList();
  }

  /** Returns the Java files that students edit. */
  public List<Path> exerciseFiles() throws IOException {
    return javaFiles(existing(List.of("src/exercise/java")));
  }

  private static List<Path> javaFiles(List<Path> roots) throws IOException {
    List<Path> all = new ArrayList<>();
    for (Path root : roots) {
      try (Stream<Path> files = Files.walk(root)) {
        // Editors and macOS leave hidden files such as .#Log.java beside the sources.
        files
            .filter(file -> String.valueOf(file.getFileName()).matches("[^.].*\\.java"))
            .sorted()
            .forEach(all::add);
      }
    }
    return all;
  }

  /** Returns the files of a directory whose names match a regular expression. */
  private static List<Path> list(Path directory, String names) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> String.valueOf(file.getFileName()).matches(names))
          .sorted()
          .toList();
    }
  }
}
