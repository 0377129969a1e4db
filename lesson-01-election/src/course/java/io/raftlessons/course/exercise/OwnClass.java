package io.raftlessons.course.exercise;

import io.raftlessons.course.Chapter;
import io.raftlessons.course.DoesNotCompileException;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.RefusedFilesException;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.UsageException;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.lab.launcher.StudentSources;
import io.raftlessons.course.steps.ChapterStep;
import io.raftlessons.course.steps.SolutionStates;
import io.raftlessons.course.steps.SolutionText;
import io.raftlessons.course.steps.StepHistory;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The classes that connect a student's Raft to the network and the disk. They earn no points. Each
 * is compiled in memory, so a mistake in it cannot stop the build.
 */
public enum OwnClass {
  NETWORK(Chapter.NETWORK, "Network", "receive", "send", "survive failures"),
  STORAGE(Chapter.STORAGE, "Storage", "save and load", "write only the changes", "detect damage"),
  SNAPSHOT_FILE(
      Chapter.SNAPSHOT_FILE, "SnapshotFile", "write and read", "detect damage", "survive a crash");

  /** The message of the exception that the constructor of a starter throws. */
  public static final String UNWRITTEN = "\"not written yet\"";

  /** The package of the student's ticket shop, which has no steps and earns no points either. */
  public static final String PROJECT_PACKAGE = "io.raftlessons.emptypage.shop";

  private final Chapter chapter;
  private final String interfaceName;
  private final List<String> stepTitles;

  OwnClass(Chapter chapter, String interfaceName, String... stepTitles) {
    this.chapter = chapter;
    this.interfaceName = interfaceName;
    this.stepTitles = List.of(stepTitles);
  }

  /** Returns the class that a command of {@code ./lab} tests, such as {@code snapshot-file}. */
  public static Optional<OwnClass> ofCommand(String word) {
    return Stream.of(values()).filter(own -> own.command().equals(word)).findFirst();
  }

  /** Returns the class that a student writes in a chapter; empty for the other chapters. */
  public static Optional<OwnClass> of(Chapter chapter) {
    return Stream.of(values()).filter(own -> own.chapter == chapter).findFirst();
  }

  /**
   * Returns whether a file declares the package of one of these classes, or of the project. Graders
   * ignore such a file.
   */
  public static boolean isUngraded(SourceFile file) {
    return file.packageName().equals(PROJECT_PACKAGE)
        || Stream.of(values()).anyMatch(own -> own.packageName().equals(file.packageName()));
  }

  public String command() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public Chapter chapter() {
    return chapter;
  }

  public List<ChapterStep> steps() {
    return IntStream.range(0, stepTitles.size())
        .mapToObj(i -> new ChapterStep(chapter, i + 1, stepTitles.get(i)))
        .toList();
  }

  public SolutionStates solutionStates() throws IOException {
    Path repository = lesson().directory().resolveSibling("");
    SolutionText finished = SolutionText.read(List.of(solutionFile()));
    return new SolutionStates(repository, new SolutionText(""), finished, steps());
  }

  public StepHistory history() {
    return new StepHistory(lesson().directory(), file());
  }

  public String packageName() {
    return "io.raftlessons.emptypage." + interfaceName.toLowerCase(Locale.ROOT);
  }

  public String myName() {
    return packageName() + ".My" + interfaceName;
  }

  public String plainName() {
    return packageName() + ".Plain" + interfaceName;
  }

  public String testName() {
    return packageName() + "." + interfaceName + "Test";
  }

  /** Returns the student's file, which may not exist. */
  public Path file() {
    return StudentImplementation.root(lesson()).resolve(myName().replace('.', '/') + ".java");
  }

  /** Returns the file of the student's own test, which may not exist. */
  public Path testFile() {
    return file().resolveSibling("My" + interfaceName + "Test.java");
  }

  public Path solutionFile() {
    // The servers of lesson 2 already need our snapshot file.
    Lesson home = this == SNAPSHOT_FILE ? STORAGE.lesson() : lesson();
    return home.directory().resolve("src/main/java/" + plainName().replace('.', '/') + ".java");
  }

  public Lesson lesson() {
    return new Lesson(Lesson.current().directory().resolveSibling(chapter.directory()));
  }

  /** Returns whether the student has removed the exception of the starter, or commented it out. */
  public boolean isWritten() throws IOException {
    return Files.isRegularFile(file())
        && !TextFile.readString(file())
            .replaceAll("(?s)/\\*.*?\\*/|//[^\n]*", "")
            .contains(UNWRITTEN);
  }

  /** Returns the student's file, which must exist, and the helpers that it uses. */
  public List<Path> files() throws IOException {
    return withHelpers(file(), lesson());
  }

  /** Returns any existing file of the student, and the helpers that it uses in its lesson. */
  public static List<Path> withHelpers(Path file, Lesson lesson) throws IOException {
    List<SourceFile> all = new ArrayList<>();
    for (Path each : StudentSources.javaFiles(StudentImplementation.root(lesson))) {
      if (SourceFile.nameOf(each.toString()).isPresent()) {
        all.add(new SourceFile(each.toString(), TextFile.readString(each)));
      }
    }
    SourceFile main = new SourceFile(file.toString(), TextFile.readString(file));
    HelperSearch search = new HelperSearch(List.of(main), all, any -> false, new FileChoice());
    try {
      return search.files(Set.of()).stream().map(used -> Path.of(used.path())).toList();
    } catch (RefusedFilesException twoVersions) {
      throw new UsageException(String.valueOf(twoVersions.getMessage()));
    }
  }

  /**
   * Compiles the student's file together with its helpers, and returns the classes by name.
   *
   * @throws CompilerErrors if a file does not compile
   */
  public Map<String, byte[]> compile() throws IOException {
    return compile(text -> text);
  }

  /** Works like {@link #compile()}, but changes the text of each file first. */
  public Map<String, byte[]> compile(UnaryOperator<String> edit) throws IOException {
    return compile(files(), edit);
  }

  /** Compiles any files of the student after an edit of their texts. */
  public static Map<String, byte[]> compile(List<Path> files, UnaryOperator<String> edit)
      throws IOException {
    Map<String, String> texts = new TreeMap<>();
    for (Path file : files) {
      // The number keeps files of the same name apart.
      texts.put(texts.size() + "/" + file.getFileName(), edit.apply(TextFile.readString(file)));
    }
    try (MutantCompiler compiler = new MutantCompiler()) {
      return compiler.compile(texts, DoesNotCompileException::new);
    } catch (DoesNotCompileException broken) {
      throw CompilerErrors.in(files, String.valueOf(broken.getMessage()));
    }
  }

  /** Loads a compiled class, even if an editor has put an older version on the class path. */
  public static Class<?> load(Map<String, byte[]> classes, String name) {
    ClassLoader loader =
        new ClassLoader(OwnClass.class.getClassLoader()) {
          @Override
          protected synchronized Class<?> loadClass(String wanted, boolean resolve)
              throws ClassNotFoundException {
            byte[] bytes = classes.get(wanted);
            return bytes == null || findLoadedClass(wanted) != null
                ? super.loadClass(wanted, resolve)
                : defineClass(wanted, bytes, 0, bytes.length);
          }
        };
    try {
      return loader.loadClass(name);
    } catch (ClassNotFoundException e) {
      throw new UsageException(
          "there is no class " + name + ". Check the package and the name in your file");
    }
  }

  /** Calls the public constructor that takes these arguments, and passes its exceptions on. */
  public static Object construct(Class<?> type, Object... arguments) throws IOException {
    try {
      for (Constructor<?> constructor : type.getConstructors()) {
        if (constructor.getParameterCount() == arguments.length) {
          return constructor.newInstance(arguments);
        }
      }
      throw new NoSuchMethodException(type.getName());
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof IOException cause) {
        throw cause;
      } else if (e.getCause() instanceof Error cause) {
        throw cause;
      }
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(e.getCause());
    } catch (ReflectiveOperationException | IllegalArgumentException e) {
      throw new UsageException(
          type.getSimpleName() + " must be public, and keep the public constructor of its starter");
    }
  }
}
