package io.raftlessons.course.exercise;

import io.raftlessons.course.Lesson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Finds the helpers of a student's classes, which are the files whose types these classes use,
 * directly or through other helpers. As for javac, a helper is in the package of the class that
 * uses it, or that class imports it. Tests and the course's own classes are never helpers.
 */
final class HelperSearch {
  private final List<SourceFile> mains;
  private final Predicate<SourceFile> needsNoImport;
  private final FileChoice choice;

  /** The files that may be helpers, by the simple name of each type that they declare. */
  private final Map<String, List<SourceFile>> candidates = new TreeMap<>();

  /** The main files and the helpers that were found so far. */
  private final List<SourceFile> used;

  /**
   * Prepares a search among files in any directories.
   *
   * @param needsNoImport selects further files that count whenever the name of their type is used
   */
  HelperSearch(
      List<SourceFile> mains,
      List<SourceFile> all,
      Predicate<SourceFile> needsNoImport,
      FileChoice choice) {
    this.mains = mains;
    this.needsNoImport = needsNoImport;
    this.choice = choice;
    used = new ArrayList<>(mains);
    for (SourceFile file : all) {
      if (mayBeHelper(file)) {
        typesOf(file)
            .forEach(type -> candidates.computeIfAbsent(type, any -> new ArrayList<>()).add(file));
      }
    }
  }

  private boolean mayBeHelper(SourceFile file) {
    // A clone has the course's classes in its other source roots, such as src/test/java.
    boolean looksLikeStudents = needsNoImport.test(file) || file.name().startsWith("My");
    boolean isInStudentsRoot =
        file.sourceRoot().isEmpty()
            || file.isInExerciseRoot()
            || isInRootOfMain(file)
            || (file.sourceRoot().endsWith("src/main/java/") && looksLikeStudents);
    return isInStudentsRoot
        && !file.name().endsWith("Test.java")
        && mains.stream().noneMatch(main -> main.name().equals(file.name()));
  }

  /** Includes the name of the file, so that the compiler reports a broken declaration. */
  private static Set<String> typesOf(SourceFile file) {
    Set<String> types = new TreeSet<>(file.topLevelTypes());
    types.add(file.name().replace(".java", ""));
    return types;
  }

  /**
   * Returns the main files and their helpers.
   *
   * @param required the simple names of types that count although no file uses them
   * @throws io.raftlessons.course.RefusedFilesException if a helper has two versions, and neither
   *     is recognizable as a stray copy
   */
  List<SourceFile> files(Set<String> required) throws IOException {
    for (int i = 0; i < used.size(); i++) {
      TypeNames names = TypeNames.in(used.get(i));
      for (String type : candidates.keySet()) {
        if (names.words().contains(type) || required.contains(type)) {
          List<SourceFile> versions = versionsOf(type);
          addByFullName(type, versions, names);
          if (names.usesSimpleName(type) || required.contains(type)) {
            addBySimpleName(type, versions, names);
          }
        }
      }
    }
    return used;
  }

  /** Returns the student's files that declare a type. */
  private List<SourceFile> versionsOf(String type) throws IOException {
    List<SourceFile> versions = new ArrayList<>();
    mains.stream().filter(main -> main.topLevelTypes().contains(type)).forEach(versions::add);
    for (SourceFile file : candidates.getOrDefault(type, List.of())) {
      if (!isOtherVersion(file) && !isOfCourse(file)) {
        versions.add(file);
      }
    }
    return versions;
  }

  private void addByFullName(String type, List<SourceFile> versions, TypeNames names)
      throws IOException {
    for (String inPackage : versions.stream().map(SourceFile::packageName).distinct().toList()) {
      if (names.usesFullName(inPackage + "." + type)) {
        addOne(
            type, versions.stream().filter(file -> file.packageName().equals(inPackage)).toList());
      }
    }
  }

  private void addBySimpleName(String type, List<SourceFile> versions, TypeNames names)
      throws IOException {
    List<SourceFile> visible = versions.stream().filter(names::seesPackageOf).toList();
    addOne(type, visible.isEmpty() ? versions.stream().filter(needsNoImport).toList() : visible);
  }

  /** Adds one version of a type, unless there is none or one is in use already. */
  private void addOne(String type, List<SourceFile> versions) throws IOException {
    if (!versions.isEmpty() && versions.stream().noneMatch(used::contains)) {
      used.add(
          choice.among(
              versions,
              List.of(
                  this::isBesideMain,
                  this::isInRootOfMain,
                  file -> file.name().equals(type + ".java"))));
    }
  }

  /** Returns whether another version of a file is in use already. */
  private boolean isOtherVersion(SourceFile file) {
    return !used.contains(file)
        && used.stream().anyMatch(each -> each.pathInSources().equals(file.pathInSources()));
  }

  private boolean isBesideMain(SourceFile file) {
    return mains.stream().anyMatch(main -> main.directory().equals(file.directory()));
  }

  private boolean isInRootOfMain(SourceFile file) {
    return mains.stream().anyMatch(main -> main.sourceRoot().equals(file.sourceRoot()));
  }

  /** Returns whether the course has a class with the package and the name of a file. */
  private static boolean isOfCourse(SourceFile file) throws IOException {
    for (Lesson lesson : Lesson.all()) {
      for (Path root : lesson.sourceRoots()) {
        if (Files.exists(root.resolve(file.pathInSources()))) {
          return true;
        }
      }
    }
    return false;
  }
}
