package io.raftlessons.course.grading;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.exercise.ExerciseFiles;
import io.raftlessons.course.exercise.SourceFile;
import io.raftlessons.course.exercise.StudentCode;
import io.raftlessons.course.testrun.TestTimeLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Warns of code that works in {@code ./lab}, but would cost points in the instructor's grader. A
 * warning changes neither the points nor the exit code, because many students have no grader.
 */
public final class GraderWarnings {
  /** The grader's default limit for each part of a submission. */
  public static final int SECONDS_FOR_PART = 300;

  /** The release of Java in the grader's container and on Gradescope. */
  private static final int GRADERS_JAVA = 25;

  private static final int MAX_LINES = 5;

  private GraderWarnings() {}

  /** Returns the warnings about files that compile together. */
  public static List<String> ofSources(List<SourceFile> files) throws IOException {
    List<String> warnings = new ArrayList<>();
    for (SourceFile file : files) {
      if (Files.size(Path.of(file.path())) > SourceFile.MAX_BYTES) {
        warnings.add(
            "warning: %s is larger than 1 MiB, so the grader does not read it. Split the file."
                .formatted(file.name()));
      }
    }
    warnings.addAll(NewerJava.in(files, GRADERS_JAVA));
    if (warnings.size() <= MAX_LINES) {
      return warnings;
    }
    List<String> first = new ArrayList<>(warnings.subList(0, MAX_LINES));
    first.add("... and " + (warnings.size() - MAX_LINES) + " more");
    return first;
  }

  /** Returns the warnings about a test of the bug hunt, which the grader compiles alone. */
  public static List<String> ofTest(Path file, Lesson lesson) throws IOException {
    SourceFile test = new SourceFile(file.toString(), TextFile.readString(file));
    List<String> warnings = new ArrayList<>();
    for (String helper : ExerciseFiles.helpersOfTest(test, lesson)) {
      warnings.add(
          String.format(
              Locale.ROOT,
              "warning: %s:%d uses %s, but the grader compiles each test alone. Move that class into the test's class.",
              test.name(),
              lineThatNames(helper, test.name(), List.of(test)),
              helper));
    }
    warnings.addAll(ofSources(List.of(test)));
    return warnings;
  }

  /** Returns a warning if a run took so long that a slower machine would reach the limit. */
  public static List<String> ofTime(Duration taken) {
    if (taken.toSeconds() < SECONDS_FOR_PART / 2 || TestTimeLimit.isDebugged()) {
      return List.of();
    }
    return List.of(
        String.format(
            Locale.ROOT,
            "warning: this run took %d s, and the grader stops after %d s. Make your code faster.",
            taken.toSeconds(),
            SECONDS_FOR_PART));
  }

  /** Returns the warnings about the exercises of a lesson, which must compile. */
  static List<String> ofExercises(Lesson lesson) throws IOException {
    List<SourceFile> files = ExerciseFiles.in(lesson);
    List<String> warnings = new ArrayList<>(ofSources(files));
    StudentCode code = StudentCode.compile(lesson);
    Map<String, byte[]> classes = code.classes();
    for (byte[] classFile : classes.values()) {
      Optional<String> refused = AllowedInSubmissions.PARTS.refused(classFile, classes.keySet());
      if (refused.isPresent()) {
        warnings.add(ofUse(LineOfUse.in(classFile, refused.get()), refused.get(), files));
      }
    }
    for (String reference : code.copied()) {
      warnings.add(ofCopy(reference, classes, files));
    }
    return warnings.stream().distinct().toList();
  }

  /** Returns the warning about a class of the reference that the student creates or extends. */
  private static String ofCopy(
      String reference, Map<String, byte[]> classes, List<SourceFile> files) {
    return classes.values().stream()
        .map(classFile -> LineOfUse.in(classFile, "new " + reference))
        .filter(use -> use.line() > 0)
        .findFirst()
        .map(use -> ofUse(use, reference, files))
        .orElse(
            "warning: the grader gives 0 points for %s. Use it only as the parent of your class."
                .formatted(reference));
  }

  private static String ofUse(LineOfUse use, String name, List<SourceFile> files) {
    int line = use.line() > 0 ? use.line() : lineThatNames(name, use.file(), files);
    return String.format(
        Locale.ROOT,
        "warning: %s:%d uses %s, for which the grader gives 0 points. Write the line without it.",
        use.file(),
        line,
        name);
  }

  /** Returns the line of a name that no instruction uses, such as the type of a field; or 1. */
  private static int lineThatNames(String name, String fileName, List<SourceFile> files) {
    Pattern simpleName = Pattern.compile("\\b" + name.replaceFirst(".*[.$]", "") + "\\b");
    for (SourceFile file : files) {
      List<String> lines = file.text().lines().toList();
      for (int i = 0; file.name().equals(fileName) && i < lines.size(); i++) {
        if (simpleName.matcher(lines.get(i)).find()) {
          return i + 1;
        }
      }
    }
    return 1;
  }
}
