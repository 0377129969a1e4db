package io.raftlessons.course.exercise;

import io.raftlessons.course.RefusedFilesException;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Decides which files make up a student's own Raft. {@code ./lab raft} and the instructor's grader
 * both use this class, so they compile the same files.
 *
 * <p>The files are MyRaft.java, in lesson 5 also MyStore.java, and their {@linkplain HelperSearch
 * helpers}. A helper that lies beside MyRaft.java, or declares the package of the lesson, needs no
 * import. MyIngress.java and MyArchive.java of lesson 5 need no Raft, and each has its helpers by
 * the same rule.
 */
public final class OwnRaftFiles {
  public static final String MY_RAFT = "MyRaft.java";

  /** The simple names of the classes that the stages grade. */
  public static final List<String> MAIN_CLASSES =
      List.of("MyRaft", "MyStore", "MyIngress", "MyArchive");

  private static final String PACKAGE = "io.raftlessons.emptypage";

  /** The code of the starters of lessons 1 and 2 from the name of the class on. */
  private static final String STARTER =
      """
      MyRaft implements RaftServer {
        private final int me;
        private final int servers;
        private final Outside outside;
        public MyRaft(int me, int servers, Saved saved, Outside outside) {
          this.me = me;
          this.servers = servers;
          this.outside = outside;
        }
        @Override public void tick() {}
        @Override public void receive(int from, Message message) {}
        @Override public boolean isLeader() { return false; }
        @Override public void propose(String command) {}
      }
      """;

  private final String lesson;
  private final String packageName;

  /** Creates the rule for the lesson with a number, such as "2". */
  public OwnRaftFiles(String lesson) {
    this.lesson = lesson;
    packageName = PACKAGE + (lesson.equals("2") ? "" : ".lesson" + lesson);
  }

  /**
   * Returns whether the student has changed the class in MyRaft.java of lesson 1 or 2. Comments,
   * imports and layout are ignored. Lesson 1's file counts until lesson 2's file is changed.
   */
  public static boolean isChanged(SourceFile myRaft) {
    List<String> tokens = myRaft.tokens();
    return !tokens
        .subList(tokens.indexOf("class") + 1, tokens.size())
        .equals(new JavaTokens(STARTER).until(""));
  }

  /**
   * Returns a main file and its helpers by their paths below a source root, or no file if there is
   * no such main file. In lesson 2, these can be the files of lesson 1.
   *
   * @param all files in any directories
   * @throws RefusedFilesException if there are two versions of a file, and neither is recognizable
   *     as a stray copy
   */
  public Map<String, String> solution(String name, List<SourceFile> all, FileChoice choice)
      throws IOException {
    if (lesson.equals("2")) {
      // A student who works in a browser may add the downloaded file to an untouched clone.
      List<SourceFile> withoutStarters =
          all.stream().filter(file -> !file.name().equals(MY_RAFT) || isChanged(file)).toList();
      for (List<SourceFile> files : List.of(all, withoutStarters)) {
        for (OwnRaftFiles rule : List.of(this, new OwnRaftFiles("1"))) {
          Optional<SourceFile> begun = rule.main(name, files).filter(OwnRaftFiles::isChanged);
          if (begun.isPresent()) {
            return rule.texts(rule.main(name, all, begun.get()::equals, choice), all, choice);
          }
        }
      }
    }
    return texts(main(name, all, file -> true, choice), all, choice);
  }

  private Map<String, String> texts(
      Optional<SourceFile> main, List<SourceFile> all, FileChoice choice) throws IOException {
    Map<String, String> texts = new TreeMap<>();
    if (main.isPresent()) {
      if (hasCopiedPackage(main.get())) {
        choice.addNote(
            "%s counts for lesson %s because of its folder, although its package is %s"
                .formatted(main.get().path(), lesson, main.get().packageName()));
      }
      textsByName(usedBy(main.get(), all, choice))
          .forEach((name, text) -> texts.put(packagePath() + "/" + name, text));
    }
    return texts;
  }

  /** Returns the texts of files by name. A name that is taken gets the folders of its package. */
  public static Map<String, String> textsByName(List<SourceFile> files) {
    Map<String, String> texts = new TreeMap<>();
    for (SourceFile file : files) {
      texts.put(texts.containsKey(file.name()) ? file.pathInSources() : file.name(), file.text());
    }
    return texts;
  }

  /**
   * Returns whether a file lies in the folder of lesson 1 or 2, but declares the package of the
   * other one. Both lessons run such a class, and its folder decides to which it belongs.
   */
  private boolean hasCopiedPackage(SourceFile file) {
    List<String> shared = List.of(PACKAGE, PACKAGE + ".lesson1");
    return isInFolder(file)
        && !isOfThisLesson(file)
        && shared.containsAll(List.of(packageName, file.packageName()));
  }

  private boolean isInFolder(SourceFile file) {
    return file.directory().endsWith(packagePath() + "/");
  }

  /** Returns whether a file declares the package of the own Raft of any lesson. */
  public static boolean isOfAnyLesson(SourceFile file) {
    return file.packageName().replaceFirst("\\.lesson\\d$", "").equals(PACKAGE);
  }

  /** Returns whether a file declares the package of the own Raft of this lesson. */
  public boolean isOfThisLesson(SourceFile file) {
    return file.packageName().equals(packageName);
  }

  /** Returns whether a file declares a package of the course in which exercises can lie. */
  public static boolean isInPackageOfExercises(SourceFile file) {
    String name = file.packageName();
    return name.startsWith("io.raftlessons.") && !name.startsWith(PACKAGE);
  }

  /** Returns the files of this lesson's main classes that need no Raft. */
  public List<String> standaloneFiles() {
    return lesson.equals("5") ? List.of("MyIngress.java", "MyArchive.java") : List.of();
  }

  /**
   * Returns whether a file is a version of one of the {@link #standaloneFiles}. A wrong package
   * counts too, so that the student learns of that mistake. A helper of an exercise does not count.
   */
  private boolean isStandalone(SourceFile file) {
    return standaloneFiles().contains(file.name()) && !isInPackageOfExercises(file);
  }

  /** Returns the warning about a main file that {@link #hasCopiedPackage}, or no warning. */
  public List<String> packageWarnings(SourceFile main) {
    if (!hasCopiedPackage(main)) {
      return List.of();
    }
    return List.of(
        String.format(
            Locale.ROOT,
            "warning: %s:%d has the package of another lesson, so the grader may take the wrong file. Write 'package %s;'",
            main.name(),
            main.lineOfPackage(),
            packageName));
  }

  /** Returns the directory of the files below a source root. */
  public String packagePath() {
    return packageName.replace('.', '/');
  }

  /**
   * Returns a main file of this lesson, such as MyRaft.java, among files in any directories; empty
   * if there is none.
   *
   * @throws RefusedFilesException if there are two versions, and neither is recognizable as a stray
   *     copy
   */
  public Optional<SourceFile> main(String name, List<SourceFile> all) throws IOException {
    return main(name, all, file -> true, new FileChoice());
  }

  private Optional<SourceFile> main(
      String name, List<SourceFile> all, Predicate<SourceFile> preferred, FileChoice choice)
      throws IOException {
    Predicate<SourceFile> canRun = file -> isOfThisLesson(file) || hasCopiedPackage(file);
    List<SourceFile> versions =
        all.stream()
            .filter(file -> file.name().equals(name) && (canRun.test(file) || isStandalone(file)))
            .toList();
    if (versions.isEmpty()) {
      return Optional.empty();
    }
    Predicate<SourceFile> isReadByLab = file -> isInFolder(file) && file.isInExerciseRoot();
    return Optional.of(
        choice.among(versions, List.of(preferred, canRun, isReadByLab, this::isInFolder)));
  }

  /**
   * Returns the file of a main class, such as MyRaft.java, and the other files of its solution.
   *
   * @throws RefusedFilesException if a helper has two versions, and neither is recognizable as a
   *     stray copy
   */
  public List<SourceFile> usedBy(SourceFile main, List<SourceFile> all) throws IOException {
    return usedBy(main, all, new FileChoice());
  }

  private List<SourceFile> usedBy(SourceFile main, List<SourceFile> all, FileChoice choice)
      throws IOException {
    Predicate<SourceFile> needsNoImport =
        file -> file.directory().equals(main.directory()) || isOfThisLesson(file);
    boolean needsStore = lesson.equals("5") && main.name().equals(MY_RAFT);
    return new HelperSearch(List.of(main), all, needsNoImport, choice)
        .files(needsStore ? Set.of("MyStore") : Set.of());
  }
}
