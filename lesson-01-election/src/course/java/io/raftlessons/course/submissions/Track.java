package io.raftlessons.course.submissions;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.UsageException;
import io.raftlessons.course.grading.SeparateExercise;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The part of a submission whose points are the grade in Gradescope, Moodle and Canvas.
 *
 * @param separate the separate exercise that gives the grade; empty if the lesson's exercises and
 *     the bug hunt give it
 */
public record Track(Optional<SeparateExercise> separate) {
  static final Track EXERCISES = new Track(Optional.empty());

  private static final String OPTION = "grade.track";
  private static final String OF_EXERCISES = "exercises";

  /**
   * The name of the track of the student's own Raft, which lesson 1 leaves to lesson 2's grader.
   */
  static final String OWN_RAFT = "own_raft";

  /** Returns the tracks that the grader of a lesson can grade. */
  static List<Track> of(Lesson lesson) {
    List<Track> tracks = new ArrayList<>(List.of(EXERCISES));
    SeparateExercise.of(lesson).forEach(exercise -> tracks.add(new Track(Optional.of(exercise))));
    return tracks;
  }

  /**
   * Returns the track that the system property {@code grade.track} names; empty if it is not set.
   *
   * @throws UsageException if the lesson has no such track
   */
  static Optional<Track> chosen(Lesson lesson) {
    String name = System.getProperty(OPTION);
    Optional<Track> track =
        of(lesson).stream().filter(each -> each.name().equals(name)).findFirst();
    if (name != null && track.isEmpty()) {
      throw new UsageException(
          "track %s: lesson %s has no such score. Choose %s"
              .formatted(
                  name,
                  lesson.number(),
                  String.join(" or ", of(lesson).stream().map(Track::name).toList())));
    }
    return track;
  }

  /**
   * Returns the chosen track of an autograder, which sees only one submission at a time.
   *
   * @throws UsageException if no track is chosen, or if the lesson has no such track
   */
  public static Track required(Lesson lesson) {
    return chosen(lesson)
        .orElseThrow(
            () ->
                new UsageException(
                    "the autograder must know which score is the grade. Add " + options(lesson)));
  }

  /** Returns the options with which an instructor can choose a track of a lesson. */
  static String options(Lesson lesson) {
    Set<String> names = new LinkedHashSet<>(List.of(OF_EXERCISES, OWN_RAFT));
    of(lesson).forEach(track -> names.add(track.name()));
    return "--track " + String.join(" or --track ", names);
  }

  /** Returns the value of {@code grade.track} that chooses this track. */
  String name() {
    return separate.map(SeparateExercise::key).orElse(OF_EXERCISES);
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
