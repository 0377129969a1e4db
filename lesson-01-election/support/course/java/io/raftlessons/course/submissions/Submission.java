package io.raftlessons.course.submissions;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.RefusedFilesException;
import io.raftlessons.course.exercise.OwnRaftFiles;
import io.raftlessons.course.exercise.SourceFile;
import io.raftlessons.course.exercise.Starter;
import io.raftlessons.course.exercise.StudentPart;
import io.raftlessons.course.grading.SeparateExercise;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The files that a student submitted for a lesson. These files are recognized by their names, in
 * any directory or zip file, and all other files are ignored.
 *
 * @param exercises the source root that contains the student's classes, and the starters of the
 *     classes that were not submitted
 * @param missing the names of the files that were not submitted
 * @param tests the names of the student's own tests, such as {@code MyElectionTest}, which are
 *     beside the classes
 * @param others the names of all other submitted files
 */
public record Submission(
    Path exercises, List<String> missing, List<String> tests, List<String> others) {
  /** The start of the message about files that were not submitted. */
  static final String MISSING = "missing: ";

  private static final int MAX_NAMES = 5;
  private static final Pattern PACKAGE = Pattern.compile("(?m)^package (io\\.raftlessons[\\w.]*);");

  public Submission {
    missing = List.copyOf(missing);
    tests = List.copyOf(tests);
    others = List.copyOf(others);
  }

  /**
   * Copies the submitted files into a source root.
   *
   * @param sources directories, zip files and single files
   * @param exercises the source root
   * @throws RefusedFilesException if a file is damaged or too large, or if it has two versions
   */
  public static Submission stage(Lesson lesson, List<Path> sources, Path exercises)
      throws IOException {
    SubmittedFiles submitted = SubmittedFiles.read(lesson.number(), sources);
    // The separate exercises come first, so that they are graded even if other files are refused.
    Set<String> ofStandalone = stageStandalone(submitted, exercises);
    // Lesson 1's Raft belongs to lesson 2's grader, and must not affect lesson 1's exercises.
    Map<String, String> ownRaft =
        SeparateExercise.of(lesson).isEmpty() ? Map.of() : submitted.ownRaft();
    for (Map.Entry<String, String> file : ownRaft.entrySet()) {
      write(exercises.resolve(file.getKey()), file.getValue());
    }
    Map<String, String> texts = submitted.texts();
    ownRaft.keySet().forEach(path -> texts.remove(path.substring(path.lastIndexOf('/') + 1)));
    texts.keySet().removeAll(ofStandalone);
    List<String> missing = new ArrayList<>();
    for (StudentPart part : StudentPart.of(lesson)) {
      if (!texts.containsKey(part.name() + ".java")) {
        missing.add(part.name() + ".java");
        write(exercises.resolve(part.file()), Starter.of(part)); // other files may use this class
      }
    }
    List<String> tests = new ArrayList<>();
    List<String> others = new ArrayList<>(submitted.others());
    Set<String> ofOtherLessons = filesOfOtherLessons(lesson);
    for (Map.Entry<String, String> file : texts.entrySet()) {
      if (ofOtherLessons.contains(file.getKey())) {
        others.add(file.getKey());
        continue;
      }
      if (file.getKey().endsWith("Test.java")) {
        tests.add(file.getKey().replace(".java", ""));
      }
      Matcher declared = PACKAGE.matcher(file.getValue());
      String directory = declared.find() ? declared.group(1).replace('.', '/') : "";
      write(exercises.resolve(directory).resolve(file.getKey()), file.getValue());
    }
    return new Submission(exercises, missing, tests, others);
  }

  /**
   * Copies each class that needs no Raft into a source root of its own. Returns the names of the
   * copied files that are not compiled with the exercises.
   */
  private static Set<String> stageStandalone(SubmittedFiles submitted, Path exercises)
      throws IOException {
    Set<String> names = new TreeSet<>();
    for (String main : submitted.standaloneFiles()) {
      StagedPart part = new StagedPart(exercises, main);
      try {
        List<SourceFile> solution = submitted.solution(main);
        for (Map.Entry<String, String> file : submitted.byPath(solution).entrySet()) {
          write(part.ownRoot().resolve(file.getKey()), file.getValue());
        }
        solution.stream()
            .filter(file -> !OwnRaftFiles.isInPackageOfExercises(file))
            .forEach(file -> names.add(file.name()));
      } catch (RefusedFilesException twoVersions) {
        write(part.refusalFile(), String.valueOf(twoVersions.getMessage()));
      }
    }
    return names;
  }

  /** Students may hand in their whole repository. */
  private static Set<String> filesOfOtherLessons(Lesson lesson) throws IOException {
    Set<String> files = new TreeSet<>();
    for (Lesson other : Lesson.all()) {
      if (!other.number().equals(lesson.number())) {
        StudentPart.of(other).forEach(part -> files.add(part.name() + ".java"));
      }
    }
    return files;
  }

  /** Returns a warning about missing files. */
  List<String> warnings() {
    return missing.isEmpty() ? List.of() : List.of(whatIsMissing());
  }

  /** Writes a file, and creates its directory. */
  private static void write(Path file, String text) throws IOException {
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, text);
  }

  /** Returns which files are missing and, if there are other files, which were found instead. */
  String whatIsMissing() {
    String found = String.join(", ", others.subList(0, Math.min(MAX_NAMES, others.size())));
    return MISSING
        + String.join(", ", missing)
        + (others.isEmpty() ? "" : "; found: " + found)
        + (others.size() > MAX_NAMES ? ", ..." : "");
  }
}
