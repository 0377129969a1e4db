package io.raftlessons.course.exercise;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.RefusedFilesException;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Decides which files make up a student's own Raft. {@code ./lab raft} and the instructor's grader
 * both use this class, so they compile the same files.
 *
 * <p>The files are MyRaft.java, in lesson 5 also MyStore.java, and the helpers that these files
 * use. A helper lies beside MyRaft.java, or declares the package of MyRaft. Tests and copies of the
 * course's own classes are never helpers. MyIngress.java and MyArchive.java of lesson 5 need no
 * Raft, and each has its helpers by the same rule.
 */
public final class OwnRaftFiles {
  public static final String MY_RAFT = "MyRaft.java";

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
    List<String> tokens = new JavaTokens(myRaft.text()).until("");
    return !tokens
        .subList(tokens.indexOf("class") + 1, tokens.size())
        .equals(new JavaTokens(STARTER).until(""));
  }

  /** Returns the rule of the lesson whose MyRaft.java counts among the files of a submission. */
  public OwnRaftFiles countingIn(List<SourceFile> all) throws IOException {
    OwnRaftFiles first = new OwnRaftFiles("1");
    return lesson.equals("2") && !hasChangedRaft(all) && first.hasChangedRaft(all) ? first : this;
  }

  private boolean hasChangedRaft(List<SourceFile> all) throws IOException {
    return main(MY_RAFT, all).filter(OwnRaftFiles::isChanged).isPresent();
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
  public boolean isStandalone(SourceFile file) {
    return standaloneFiles().contains(file.name()) && !isInPackageOfExercises(file);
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
    List<SourceFile> named =
        all.stream()
            .filter(
                file -> file.name().equals(name) && (isOfThisLesson(file) || isStandalone(file)))
            .toList();
    List<SourceFile> versions = prefer(named, this::isOfThisLesson);
    if (versions.isEmpty()) {
      return Optional.empty();
    }
    String usual = "src/exercise/java/" + packagePath() + "/";
    return Optional.of(original(prefer(versions, file -> file.directory().endsWith(usual))));
  }

  /**
   * Returns the file of a main class, such as MyRaft.java, and the other files of its solution.
   *
   * @throws RefusedFilesException if a helper has two versions, and neither is recognizable as a
   *     stray copy
   */
  public List<SourceFile> usedBy(SourceFile main, List<SourceFile> all) throws IOException {
    Predicate<SourceFile> isBeside = file -> file.directory().equals(main.directory());
    List<SourceFile> unused = new ArrayList<>();
    for (SourceFile file : all) {
      if (!file.name().equals(main.name())
          && !file.name().endsWith("Test.java")
          && (isBeside.test(file) || isOfThisLesson(file))
          && !isOfCourse(file)) {
        unused.add(file);
      }
    }
    List<SourceFile> used = new ArrayList<>(List.of(main));
    Set<String> declared = new HashSet<>(main.topLevelTypes());
    for (int i = 0; i < used.size(); i++) {
      Set<String> words = new TreeSet<>(used.get(i).tokens());
      if (lesson.equals("5") && main.name().equals(MY_RAFT)) {
        words.add("MyStore");
      }
      Set<String> offered = typesIn(unused);
      for (String word : words) {
        List<SourceFile> versions =
            offered.contains(word) && !declared.contains(word) ? filesOf(word, unused) : List.of();
        if (!versions.isEmpty()) {
          List<SourceFile> nearest = prefer(versions, isBeside);
          SourceFile helper = original(prefer(nearest, file -> file.name().equals(word + ".java")));
          used.add(helper);
          declared.addAll(helper.topLevelTypes());
          unused.removeIf(file -> file.name().equals(helper.name()));
        }
      }
    }
    return used;
  }

  private static Set<String> typesIn(List<SourceFile> files) {
    Set<String> types = new HashSet<>();
    files.forEach(file -> types.addAll(typesOf(file)));
    return types;
  }

  private static List<SourceFile> filesOf(String type, List<SourceFile> files) {
    return files.stream().filter(file -> typesOf(file).contains(type)).toList();
  }

  /** Includes the name of the file, so that the compiler reports a broken declaration. */
  private static Set<String> typesOf(SourceFile file) {
    Set<String> types = new HashSet<>(file.topLevelTypes());
    types.add(file.name().replace(".java", ""));
    return types;
  }

  /** Returns whether the course has a class with the package and the name of a file. */
  private static boolean isOfCourse(SourceFile file) throws IOException {
    if (!file.packageName().matches("io\\.raftlessons(\\.\\w+){1,9}")) {
      return false;
    }
    String path = file.packageName().replace('.', '/') + "/" + file.name();
    for (Lesson each : Lesson.all()) {
      for (String root : List.of("src/main/java", "src/compat/java", "src/test/java")) {
        if (Files.exists(each.directory().resolve(root).resolve(path))) {
          return true;
        }
      }
    }
    return false;
  }

  /** Ignores stray copies, such as {@code backup/MyRaft.java} and {@code MyRaft (1).java}. */
  private static SourceFile original(List<SourceFile> versions) throws IOException {
    List<SourceFile> outermost =
        prefer(
            versions,
            file ->
                versions.stream()
                    .allMatch(other -> other.directory().startsWith(file.directory())));
    List<SourceFile> left = prefer(outermost, SourceFile::hasPlainName);
    SourceFile first = left.get(0);
    for (SourceFile other : left) {
      if (!other.text().equals(first.text())) {
        throw new RefusedFilesException(
            "there are two versions of %s: %s and %s. Remove one of them"
                .formatted(first.name(), first.path(), other.path()));
      }
    }
    return first;
  }

  /** Returns the files that meet a condition, or all files if none does. */
  private static List<SourceFile> prefer(List<SourceFile> files, Predicate<SourceFile> condition) {
    List<SourceFile> preferred = files.stream().filter(condition).toList();
    return preferred.isEmpty() ? files : preferred;
  }
}
