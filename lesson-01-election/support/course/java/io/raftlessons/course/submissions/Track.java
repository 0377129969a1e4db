package io.raftlessons.course.submissions;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.UsageException;
import io.raftlessons.course.grading.SeparateExercise;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The part of a submission whose points are the grade in Gradescope, Moodle and Canvas.
 *
 * @param separate the separate exercise that gives the grade; empty if the lesson's exercises and
 *     the bug hunt give it
 */
public record Track(Optional<SeparateExercise> separate) {
  static final Track EXERCISES = new Track(Optional.empty());

  private static final String OPTION = "grade.track";
  private static final String DEFAULT = "exercises";

  /**
   * Returns the track that the system property {@code grade.track} names.
   *
   * @throws UsageException if the lesson has no such track
   */
  public static Track chosen(Lesson lesson) {
    String name = System.getProperty(OPTION, DEFAULT);
    if (name.equals(DEFAULT)) {
      return EXERCISES;
    }
    List<String> names = new ArrayList<>(List.of(DEFAULT));
    for (SeparateExercise exercise : SeparateExercise.of(lesson)) {
      if (exercise.key().equals(name)) {
        return new Track(Optional.of(exercise));
      }
      names.add(exercise.key());
    }
    throw new UsageException(
        "track %s: lesson %s has no such score. Choose %s"
            .formatted(name, lesson.number(), String.join(" or ", names)));
  }

  /** Returns the value of {@code grade.track} that chooses this track. */
  String name() {
    return separate.map(SeparateExercise::key).orElse(DEFAULT);
  }

  boolean isSeparate() {
    return separate.isPresent();
  }

  /**
   * Returns whether an exercise gives the grade. Such an exercise has a score even if it is not
   * submitted: 0 points with the reason.
   */
  boolean isOf(SeparateExercise exercise) {
    return exercise.key().equals(name());
  }
}
