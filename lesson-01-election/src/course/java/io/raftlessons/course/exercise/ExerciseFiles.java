package io.raftlessons.course.exercise;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.RefusedFilesException;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.UsageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Decides which files make up a student's exercises: the classes of the lesson, such as
 * MyElection.java, and their {@linkplain HelperSearch helpers}. {@code ./lab} and the instructor's
 * grader both use this class, so they compile the same files.
 */
public final class ExerciseFiles {
  private ExerciseFiles() {}

  /**
   * Returns the files of the exercises in the student's source root.
   *
   * @throws UsageException if there are two versions of a file
   */
  public static List<SourceFile> in(Lesson lesson) throws IOException {
    try {
      return among(read(lesson), lesson, new FileChoice());
    } catch (RefusedFilesException twoVersions) {
      throw new UsageException(String.valueOf(twoVersions.getMessage()));
    }
  }

  private static List<SourceFile> read(Lesson lesson) throws IOException {
    List<SourceFile> all = new ArrayList<>();
    for (Path file : StudentImplementation.files(lesson)) {
      all.add(new SourceFile(file.toString(), TextFile.readString(file)));
    }
    return all;
  }

  /** Returns the simple names of the helpers in the student's source root that a test uses. */
  public static List<String> helpersOfTest(SourceFile test, Lesson lesson) throws IOException {
    TypeNames names = TypeNames.in(test);
    List<String> helpers = new ArrayList<>();
    for (SourceFile file : read(lesson)) {
      for (String type : file.topLevelTypes()) {
        if (names.usesFullName(file.packageName() + "." + type)
            || (names.seesPackageOf(file) && names.usesSimpleName(type))) {
          helpers.add(type);
        }
      }
    }
    helpers.removeAll(StudentPart.of(lesson).stream().map(StudentPart::name).toList());
    return helpers.stream().distinct().sorted().toList();
  }

  /**
   * Returns the files of the exercises among files in any directories.
   *
   * @throws RefusedFilesException if there are two versions of a file, and neither is recognizable
   *     as a stray copy
   */
  public static List<SourceFile> among(List<SourceFile> all, Lesson lesson, FileChoice choice)
      throws IOException {
    List<StudentPart> parts = StudentPart.of(lesson);
    List<SourceFile> mains = new ArrayList<>();
    for (StudentPart part : parts) {
      List<SourceFile> versions = versionsOf(part, all);
      if (versions.isEmpty()) {
        continue;
      }
      // A student who works in a browser may add the downloaded file to an untouched clone.
      List<SourceFile> outdated =
          versions.size() > 1 && !isBegunInClone(parts, all) ? starters(part, all) : List.of();
      mains.add(
          choice.among(
              versions,
              List.of(
                  file -> !outdated.contains(file),
                  SourceFile::isInExerciseRoot,
                  file -> file.directory().endsWith(directoryOf(part)))));
    }
    List<SourceFile> distinct = mains.stream().distinct().toList();
    return new HelperSearch(distinct, all, file -> false, choice).files(Set.of());
  }

  /**
   * Returns the files with the name of a class, or else the files My...java that declare it. A file
   * of the own Raft or of an ungraded class is never an exercise.
   */
  public static List<SourceFile> versionsOf(StudentPart part, List<SourceFile> all) {
    List<SourceFile> mine =
        all.stream()
            .filter(file -> file.name().startsWith("My"))
            .filter(file -> !OwnRaftFiles.isOfAnyLesson(file) && !OwnClass.isUngraded(file))
            .toList();
    List<SourceFile> named =
        mine.stream().filter(file -> file.name().equals(part.name() + ".java")).toList();
    return named.isEmpty()
        ? mine.stream().filter(file -> file.topLevelTypes().contains(part.name())).toList()
        : named;
  }

  private static String directoryOf(StudentPart part) {
    return part.file().substring(0, part.file().lastIndexOf('/') + 1);
  }

  private static boolean isBegunInClone(List<StudentPart> parts, List<SourceFile> all)
      throws IOException {
    List<SourceFile> inClone = all.stream().filter(SourceFile::isInExerciseRoot).toList();
    for (StudentPart part : parts) {
      if (!starters(part, inClone).containsAll(versionsOf(part, inClone))) {
        return true;
      }
    }
    return false;
  }

  /** Returns the versions of a class that still have the code of its starter. */
  public static List<SourceFile> starters(StudentPart part, List<SourceFile> all)
      throws IOException {
    List<String> starter = new SourceFile(part.file(), Starter.of(part)).tokens();
    return versionsOf(part, all).stream().filter(file -> file.tokens().equals(starter)).toList();
  }

  /**
   * Returns the student's tests for the bug hunt. A test with two versions does not count, and the
   * choice gets a note about it.
   */
  public static List<SourceFile> testsAmong(
      List<SourceFile> all, Lesson lesson, FileChoice choice) {
    OwnRaftFiles raft = new OwnRaftFiles(lesson.number());
    List<SourceFile> tests =
        all.stream()
            .filter(file -> file.name().matches("My\\w*Test\\.java") && !OwnClass.isUngraded(file))
            .filter(file -> !OwnRaftFiles.isOfAnyLesson(file) || raft.isOfThisLesson(file))
            .toList();
    String ownRoot = lesson.name() + "/" + SourceFile.EXERCISE_ROOT;
    List<SourceFile> chosen = new ArrayList<>();
    for (String path : tests.stream().map(SourceFile::pathInSources).distinct().toList()) {
      try {
        chosen.add(
            choice.among(
                tests.stream().filter(file -> file.pathInSources().equals(path)).toList(),
                List.of(
                    file -> file.sourceRoot().endsWith(ownRoot), SourceFile::isInExerciseRoot)));
      } catch (RefusedFilesException twoVersions) {
        choice.addNote(String.valueOf(twoVersions.getMessage()));
      }
    }
    return chosen;
  }
}
