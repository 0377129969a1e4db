package io.raftlessons.course.exercise;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.lab.launcher.StudentSources;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A file with tests that a student has written. Such a test earns no points outside of the hunt.
 *
 * @param sources the file of the test, followed by the student's files that it uses
 */
public record OwnTest(Lesson lesson, List<SourceFile> sources) {
  /** Returns the student's tests in a lesson, as they are on the disk. */
  public static List<OwnTest> in(Lesson lesson) throws IOException {
    List<OwnTest> tests = new ArrayList<>();
    List<Path> files = files(lesson);
    for (Path file : files) {
      if (StudentSources.isTest(file)) {
        tests.add(new OwnTest(lesson, withUsedFiles(read(file), types(lesson, files))));
      }
    }
    return tests;
  }

  private static List<Path> files(Lesson lesson) throws IOException {
    return StudentImplementation.isInClone()
        ? new StudentSources(lesson.directory()).all()
        : StudentSources.javaFiles(StudentImplementation.root(lesson));
  }

  /** Returns the files that a test in a lesson may use, by the full names of their types. */
  private static Map<String, SourceFile> types(Lesson lesson, List<Path> ofLesson)
      throws IOException {
    List<Path> files = new ArrayList<>();
    for (Lesson other : Lesson.in(lesson.directory().resolveSibling(""))) {
      if (other.name().compareTo(lesson.name()) < 0) {
        files.addAll(StudentSources.javaFiles(StudentImplementation.root(other)));
      }
    }
    // Maven compiles the helpers in other packages than ours, but for another class loader.
    Path tests = lesson.directory().resolve("src/test/java");
    StudentSources.javaFiles(tests).stream()
        .filter(file -> !file.startsWith(tests.resolve("io/raftlessons")))
        .forEach(files::add);
    files.addAll(ofLesson);
    Map<String, SourceFile> types = new TreeMap<>();
    for (Path file : files) {
      SourceFile source = read(file);
      for (String type : simpleNames(source)) {
        String name = fullName(source, type);
        // A stray copy of a class must not replace the file in which javac would look for it.
        String expectedPath = "/java/" + name.replace('.', '/') + ".java";
        if (!types.containsKey(name) || source.path().replace('\\', '/').endsWith(expectedPath)) {
          types.put(name, source);
        }
      }
    }
    return types;
  }

  private static List<SourceFile> withUsedFiles(SourceFile test, Map<String, SourceFile> types) {
    List<SourceFile> used = new ArrayList<>(List.of(test));
    Set<String> declared = new TreeSet<>(fullNames(test));
    for (int i = 0; i < used.size(); i++) {
      TypeNames names = TypeNames.in(used.get(i));
      types.forEach(
          (name, file) -> {
            String simpleName = name.substring(name.lastIndexOf('.') + 1);
            boolean isUsed =
                (!file.packageName().isEmpty() && names.usesFullName(name))
                    || (names.seesPackageOf(file) && names.usesSimpleName(simpleName));
            if (isUsed && !declared.contains(name)) {
              used.add(file);
              declared.addAll(fullNames(file));
            }
          });
    }
    return used;
  }

  /** Includes the name of the file, so that the compiler reports a broken declaration. */
  private static Set<String> simpleNames(SourceFile file) {
    Set<String> names = new TreeSet<>(file.topLevelTypes());
    names.removeIf(token -> !Character.isJavaIdentifierStart(token.charAt(0))); // after ".class"
    names.add(StudentSources.className(Path.of(file.path())));
    return names;
  }

  private static List<String> fullNames(SourceFile file) {
    return simpleNames(file).stream().map(type -> fullName(file, type)).toList();
  }

  private static String fullName(SourceFile file, String type) {
    return file.packageName().isEmpty() ? type : file.packageName() + "." + type;
  }

  private static SourceFile read(Path file) throws IOException {
    return new SourceFile(file.toString(), TextFile.readString(file));
  }

  public Path file() {
    return Path.of(sources.get(0).path());
  }

  /** Returns the name of the file without its extension. */
  public String name() {
    return StudentSources.className(file());
  }

  /** Returns the full names of the top-level classes in the file. */
  public List<String> classNames() {
    return fullNames(sources.get(0));
  }

  /** Returns the {@link #classNames}, and each of them followed by each type in the file. */
  public List<String> typeNames() {
    List<String> tokens = sources.get(0).tokens();
    List<String> names = new ArrayList<>(classNames());
    for (int i = 1; i < tokens.size(); i++) {
      if (SourceFile.TYPE_KEYWORDS.contains(tokens.get(i - 1))) {
        String member = tokens.get(i);
        classNames().forEach(outer -> names.add(outer + "$" + member));
      }
    }
    return names;
  }

  /** Returns the names of the methods that the file declares or calls. */
  public List<String> methodNames() {
    List<String> tokens = sources.get(0).tokens();
    List<String> names = new ArrayList<>();
    for (int i = 1; i < tokens.size(); i++) {
      if (tokens.get(i).equals("(")) {
        names.add(tokens.get(i - 1));
      }
    }
    return names;
  }

  /** Returns false for a scratch file, which neither has a test method nor can inherit one. */
  public boolean mayHaveTests() {
    return sources.get(0).tokens().contains("extends")
        || sources.stream().anyMatch(file -> StudentSources.hasTestMethod(file.text()));
  }

  /** Returns whether the test uses a class with one of these simple names. */
  public boolean usesAny(List<String> classes) {
    return sources.stream().anyMatch(file -> !Collections.disjoint(simpleNames(file), classes));
  }

  /** Returns whether the test lies in the package of a class, or uses a file of that package. */
  public boolean isAbout(OwnClass own) {
    return sources.stream().anyMatch(file -> file.packageName().equals(own.packageName()));
  }

  /** Returns whether the test lies in a package of the own Raft, or uses a file of one. */
  public boolean isAboutRaft() {
    return sources.stream().anyMatch(OwnRaftFiles::isOfAnyLesson);
  }

  public boolean isAboutExercises() {
    return !isAboutRaft() && sources.stream().noneMatch(OwnClass::isUngraded);
  }
}
