package io.raftlessons.course.submissions;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.RefusedFilesException;
import io.raftlessons.course.exercise.ExerciseFiles;
import io.raftlessons.course.exercise.FileChoice;
import io.raftlessons.course.exercise.OwnRaftFiles;
import io.raftlessons.course.exercise.SourceFile;
import io.raftlessons.course.exercise.Starter;
import io.raftlessons.course.exercise.StudentPart;
import io.raftlessons.course.grading.SeparateExercise;
import io.raftlessons.course.steps.SkipComment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The files that a student submitted for a lesson. These files are recognized by their names, in
 * any directory or zip file, and all other files are ignored.
 *
 * @param exercises the source root that contains the student's classes, and the starters of the
 *     classes that were not submitted
 * @param missing the names of the files that were not submitted
 * @param found the names of the submitted files that do not belong to the exercises
 * @param notes the choices between versions of a file, and the files that could not be read
 */
public record Submission(
    Path exercises, List<String> missing, List<String> found, List<String> notes) {
  /** The start of the message about files that were not submitted. */
  static final String MISSING = "missing: ";

  private static final int MAX_NAMES = 5;

  public Submission {
    missing = List.copyOf(missing);
    found = List.copyOf(found);
    notes = List.copyOf(notes);
  }

  /**
   * Copies the submitted files into a source root.
   *
   * @param sources directories, zip files and single files
   * @param exercises the source root
   * @throws RefusedFilesException if no file can be read, or if a file of the exercises has two
   *     versions
   */
  public static Submission stage(Lesson lesson, List<Path> sources, Path exercises)
      throws IOException {
    SubmittedFiles submitted = read(sources, exercises);
    List<SourceFile> all = submitted.javaFiles();
    // The other parts come first, so that they are graded even if the exercises are refused.
    stageSeparateExercises(lesson, all, exercises);
    FileChoice choice = new FileChoice();
    List<SourceFile> graded = new ArrayList<>(ExerciseFiles.testsAmong(all, lesson, choice));
    for (SourceFile test : graded) {
      write(exercises.resolve(test.pathInSources()), test.text());
    }
    for (SourceFile file : ExerciseFiles.among(all, lesson, choice)) {
      // The exercises are compiled without the files in the folders of the own Raft.
      write(exercises.resolve(file.pathInSources().replace("/emptypage/", "/")), file.text());
      graded.add(file);
    }
    List<String> missing = new ArrayList<>();
    for (StudentPart part : StudentPart.of(lesson)) {
      if (ExerciseFiles.versionsOf(part, all).isEmpty()) {
        missing.add(part.name() + ".java");
        write(exercises.resolve(part.file()), Starter.of(part)); // other files may use this class
      }
    }
    List<String> found = new ArrayList<>(submitted.names());
    found.removeAll(graded.stream().map(SourceFile::name).toList());
    List<String> notes = new ArrayList<>(submitted.problems());
    notes.addAll(choice.notes());
    return new Submission(exercises, missing, found, notes);
  }

  /** Reads the files, and records the unreadable ones for the reports of the separate parts. */
  private static SubmittedFiles read(List<Path> sources, Path work) throws IOException {
    try {
      SubmittedFiles submitted = SubmittedFiles.read(sources);
      if (!submitted.problems().isEmpty()) {
        write(StagedPart.problemsFile(work), String.join("\n", submitted.problems()));
      }
      return submitted;
    } catch (RefusedFilesException e) {
      write(StagedPart.problemsFile(work), String.valueOf(e.getMessage()));
      throw e;
    }
  }

  private static void stageSeparateExercises(Lesson lesson, List<SourceFile> all, Path exercises)
      throws IOException {
    OwnRaftFiles rule = new OwnRaftFiles(lesson.number());
    for (String main : rule.standaloneFiles()) {
      StagedPart part = new StagedPart(exercises, main);
      stagePart(lesson, all, part, part.ownRoot());
    }
    // Lesson 1's Raft belongs to lesson 2's grader.
    if (SeparateExercise.of(lesson).isEmpty()) {
      return;
    }
    StagedPart raft = new StagedPart(exercises, OwnRaftFiles.MY_RAFT);
    stagePart(lesson, all, raft, exercises);
    for (SourceFile file : all) {
      // A class with a wrong package is staged too, so that the student learns of that mistake.
      if (file.name().equals(raft.file())
          && !OwnRaftFiles.isOfAnyLesson(file)
          && !raft.isSubmitted()) {
        write(exercises.resolve(raft.file()), file.text());
      }
    }
  }

  /** Copies the files of a part into a source root. Two versions of a file cost only that part. */
  private static void stagePart(Lesson lesson, List<SourceFile> all, StagedPart part, Path root)
      throws IOException {
    OwnRaftFiles rule = new OwnRaftFiles(lesson.number());
    FileChoice choice = new FileChoice();
    Set<String> notes = new LinkedHashSet<>();
    try {
      for (Map.Entry<String, String> file : rule.solution(part.file(), all, choice).entrySet()) {
        write(root.resolve(file.getKey()), file.getValue());
        skipNote(file.getValue(), lesson).ifPresent(notes::add);
      }
      notes.addAll(choice.notes());
      write(part.notesFile(), String.join("\n", notes));
    } catch (RefusedFilesException twoVersions) {
      write(part.refusalFile(), String.valueOf(twoVersions.getMessage()));
    }
  }

  /** Returns a sentence if the text of a file says that the student has skipped a graded step. */
  static Optional<String> skipNote(String text, Lesson lesson) {
    return SkipComment.gradedLabelIn(text, lesson.number())
        .map(
            step -> "skipped step " + step + ": the code up to that step comes from the reference");
  }

  /** Returns a warning about missing files, and the notes. */
  List<String> warnings() {
    List<String> warnings =
        new ArrayList<>(missing.isEmpty() ? List.of() : List.of(whatIsMissing()));
    warnings.addAll(notes);
    return warnings;
  }

  /** Writes a file, and creates its directory. */
  private static void write(Path file, String text) throws IOException {
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, text);
  }

  /** Returns which files are missing and, if there are other files, which were found instead. */
  String whatIsMissing() {
    String first = String.join(", ", found.subList(0, Math.min(MAX_NAMES, found.size())));
    return MISSING
        + String.join(", ", missing)
        + (found.isEmpty() ? "" : "; found: " + first)
        + (found.size() > MAX_NAMES ? ", ..." : "");
  }
}
