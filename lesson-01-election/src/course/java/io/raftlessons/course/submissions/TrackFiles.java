package io.raftlessons.course.submissions;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.RefusedFilesException;
import io.raftlessons.course.exercise.ExerciseFiles;
import io.raftlessons.course.exercise.FileChoice;
import io.raftlessons.course.exercise.OwnRaftFiles;
import io.raftlessons.course.exercise.SourceFile;
import io.raftlessons.course.exercise.StudentPart;
import io.raftlessons.course.grading.SeparateExercise;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The files of a submission that the grader takes for one track.
 *
 * @param expected the names of the files that a complete solution has, without helpers
 * @param taken the files that are graded, with their helpers
 * @param starters the expected files that the student has not changed, whether taken or not
 * @param changed the names of the student's own tests, and of the expected files that are more than
 *     their starters
 * @param doubts a sentence for each file with two versions, and for each skipped step
 */
record TrackFiles(
    List<String> expected,
    List<SourceFile> taken,
    List<SourceFile> starters,
    List<String> changed,
    List<String> doubts) {
  private TrackFiles(List<String> expected) {
    this(expected, new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
  }

  /** Chooses the files by the rules with which {@link Submission} stages them. */
  static TrackFiles of(Track track, List<SourceFile> all, Lesson lesson) throws IOException {
    return track.separate().isPresent()
        ? ofSeparate(track.separate().get(), all, lesson)
        : ofExercises(all, lesson);
  }

  private static TrackFiles ofExercises(List<SourceFile> all, Lesson lesson) throws IOException {
    TrackFiles files = new TrackFiles(new ArrayList<>());
    FileChoice choice = new FileChoice();
    for (StudentPart part : StudentPart.of(lesson)) {
      String name = part.name() + ".java";
      files.expected.add(name);
      files.starters.addAll(ExerciseFiles.starters(part, all));
      if (!files.starters.containsAll(ExerciseFiles.versionsOf(part, all))) {
        files.changed.add(name);
      }
    }
    for (SourceFile test : ExerciseFiles.testsAmong(all, lesson, choice)) {
      files.taken.add(test);
      // A test of the student's own Raft, or one of another lesson, is no work on these exercises.
      if (!OwnRaftFiles.isOfAnyLesson(test) && !Inventory.isOfOtherLesson(test.path(), lesson)) {
        files.changed.add(test.name());
      }
    }
    try {
      files.taken.addAll(ExerciseFiles.among(all, lesson, choice));
    } catch (RefusedFilesException twoVersions) {
      files.doubts.add(String.valueOf(twoVersions.getMessage()));
    }
    files.addChoices(choice);
    return files;
  }

  private static TrackFiles ofSeparate(
      SeparateExercise exercise, List<SourceFile> all, Lesson lesson) throws IOException {
    TrackFiles files = new TrackFiles(exercise.files(lesson));
    for (SourceFile file : all) {
      if (files.expected.contains(file.name()) && exercise.isStarter(file, lesson)) {
        files.starters.add(file);
      }
    }
    for (SeparateExercise.Part part : exercise.parts()) {
      FileChoice choice = new FileChoice();
      try {
        Map<String, String> texts =
            new OwnRaftFiles(lesson.number()).solution(part.file(), all, choice);
        texts.forEach((path, text) -> files.taken.add(new SourceFile(path, text)));
      } catch (RefusedFilesException twoVersions) {
        files.doubts.add(String.valueOf(twoVersions.getMessage()));
        files.changed.add(part.file());
      }
      files.addChoices(choice);
    }
    for (SourceFile file : files.taken) {
      Submission.skipNote(file.text(), lesson).ifPresent(files.doubts::add);
      if (files.expected.contains(file.name()) && !exercise.isStarter(file, lesson)) {
        files.changed.add(file.name());
      }
    }
    return files;
  }

  /** An untouched starter is no second version, because a downloaded file may lie beside it. */
  private void addChoices(FileChoice choice) {
    if (!starters.containsAll(choice.passedOver())) {
      doubts.addAll(choice.notes());
    }
  }

  boolean has(String name) {
    return changed.contains(name) || taken.stream().anyMatch(file -> file.name().equals(name));
  }
}
