package io.raftlessons.course.submissions;

import io.raftlessons.course.Json;
import io.raftlessons.course.grading.Score;
import io.raftlessons.course.grading.SeparateExercise;
import io.raftlessons.course.grading.SeparateExercise.Part;
import io.raftlessons.course.grading.SeparateScore;
import io.raftlessons.course.hunt.Hunt;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Grades the parts of one submission within a {@link TimeBudget}. The file with the results is
 * replaced before each part and at the end. It therefore always holds the points of the finished
 * parts, and names the other parts.
 */
public final class GradescopeRun {
  private static final String EXERCISES = "the exercises";
  private static final String HUNT = "the bug hunt";
  private static final String TOO_SLOW = "the submission exceeded its time limit";

  /** The number of long parts that can follow the exercises: the hunt and the own Raft. */
  private static final int MAX_LATER_PARTS = 2;

  /** How long a part may take after its share of the time to end its JVM and to report. */
  private static final Duration GRACE = Duration.ofSeconds(10);

  /** Grades one part, and returns an empty value if the submission does not contain the part. */
  private interface Step<T> {
    Optional<T> grade(Grader limited) throws IOException, InterruptedException;
  }

  private final Grader grader;
  private final Track track;
  private final TimeBudget budget;
  private final String heading;
  private final Path results;

  /** The reason for each part that has no result, by the name of the part. */
  private final Map<String, String> notGraded = new LinkedHashMap<>();

  /** The parts in which the grader itself has failed. */
  private final List<String> failed = new ArrayList<>();

  /** Whether the part that gives the grade has ended, with a result or at its time limit. */
  private boolean hasGrade;

  private Optional<Score> score = Optional.empty();
  private Optional<Hunt.Result> hunt = Optional.empty();
  private final List<SeparateScore> separate = new ArrayList<>();

  /** The scores of the graded parts whose separate exercise has no score. */
  private final List<SeparateScore> unsummed = new ArrayList<>();

  /**
   * Prepares the grading of one submission.
   *
   * @param heading the line above the scores in the report
   * @param results the file that Gradescope reads
   */
  public GradescopeRun(
      Grader grader, Track track, TimeBudget budget, String heading, Path results) {
    this.grader = grader;
    this.track = track;
    this.budget = budget;
    this.heading = heading;
    this.results = results;
  }

  /**
   * Grades the exercises, the hunt and the separate exercises, in this order. The exercise of the
   * track is the first separate one.
   *
   * @param work an empty directory, into which the submission is copied
   * @return whether the results have a score. They have none if the grader has failed in a part
   *     that counts
   */
  public boolean grade(Path submission, Path work) throws IOException, InterruptedException {
    // The later parts are unknown until the grading of the exercises has copied the submission.
    expect(EXERCISES);
    score =
        run(
            EXERCISES,
            budget.share(MAX_LATER_PARTS, 0),
            limited -> Optional.of(limited.grade(submission, work)));
    if (score.isEmpty() && failed.isEmpty()) {
      // The grader ends a slow submission in time, so the grader itself has overrun its share.
      failed.add(EXERCISES);
      notGraded.put(EXERCISES, "the grader was too slow. Submit again, or tell your instructor");
    }
    hasGrade = !track.isSeparate() && failed.isEmpty();
    boolean hasHunt = !Hunt.tests(work).isEmpty();
    List<Part> waiting = new ArrayList<>();
    List<SeparateExercise> exercises = new ArrayList<>(grader.separateExercises());
    exercises.sort(Comparator.comparing(exercise -> !track.isOf(exercise)));
    for (SeparateExercise exercise : exercises) {
      waiting.addAll(StagedPart.submitted(exercise, work));
    }
    if (hasHunt) {
      expect(HUNT);
    }
    waiting.forEach(part -> expect(part.file()));
    if (hasHunt) {
      // Only one separate part, the own Raft, takes long. The others take seconds.
      int longParts = Math.min(1, waiting.size());
      Duration share = budget.share(longParts, waiting.size() - longParts);
      hunt = run(HUNT, share, limited -> limited.hunt(work));
      hasGrade &= failed.isEmpty();
    }
    for (SeparateExercise exercise : exercises) {
      if (track.isOf(exercise) || exercise.parts().stream().anyMatch(waiting::contains)) {
        Optional<SeparateScore> result = gradeSeparately(exercise, waiting, work);
        // If all parts have overrun their time, the results name the parts and have no field.
        if (!exercise.parts().stream().map(Part::file).allMatch(notGraded::containsKey)) {
          result.ifPresent(separate::add);
        }
        hasGrade |= track.isOf(exercise) && result.isPresent();
      }
    }
    write();
    return hasGrade;
  }

  /**
   * Returns the score of a separate exercise, or an empty value if the grader has failed in it.
   *
   * @param waiting the submitted parts that are not graded yet. This method removes its own parts
   */
  private Optional<SeparateScore> gradeSeparately(
      SeparateExercise exercise, List<Part> waiting, Path work)
      throws IOException, InterruptedException {
    List<SeparateScore> parts = new ArrayList<>();
    boolean hasFailed = false;
    for (Part part : exercise.parts()) {
      if (waiting.remove(part)) {
        Step<SeparateScore> step =
            limited -> Optional.of(limited.gradeSeparately(exercise, part, work));
        Optional<SeparateScore> result = run(part.file(), budget.share(0, waiting.size()), step);
        result.ifPresent(unsummed::add);
        parts.add(result.orElse(SeparateScore.notGraded(exercise, part, TOO_SLOW)));
        hasFailed |= failed.contains(part.file());
      } else {
        parts.add(new StagedPart(work, part.file()).notFound(exercise, part));
        // Grading the exercises copies the submission. If the grader failed there, a file may be
        // missing although the student has submitted it.
        hasFailed |= failed.contains(EXERCISES);
      }
    }
    if (hasFailed) {
      return Optional.empty();
    }
    unsummed.removeAll(parts);
    return Optional.of(SeparateScore.sum(exercise, parts));
  }

  private void expect(String part) {
    notGraded.put(part, "the grader was stopped. Submit again, or ask your instructor");
  }

  /**
   * Saves the results so far, and grades a part. The part has a thread of its own, because the
   * compiler of the hunt runs in this JVM and obeys no time limit.
   */
  private <T> Optional<T> run(String name, Duration share, Step<T> part)
      throws IOException, InterruptedException {
    write();
    FutureTask<Optional<T>> task = new FutureTask<>(() -> part.grade(grader.within(share)));
    Thread thread = new Thread(task, "grading");
    thread.setDaemon(true);
    thread.start();
    try {
      Optional<T> result = task.get(share.plus(GRACE).toNanos(), TimeUnit.NANOSECONDS);
      notGraded.remove(name);
      return result;
    } catch (TimeoutException e) {
      notGraded.put(name, TOO_SLOW);
    } catch (ExecutionException e) {
      failed.add(name);
      notGraded.put(name, "the grader failed with " + e.getCause() + ". Tell your instructor");
    } finally {
      task.cancel(true); // a part that is interrupted ends its JVM
    }
    return Optional.empty();
  }

  private void write() throws IOException {
    List<String> text = new ArrayList<>();
    notGraded.forEach((part, why) -> text.add("Not graded: " + part + ", because " + why + "."));
    text.add(heading);
    SubmissionReport report = new SubmissionReport(track, score, hunt, separate);
    text.addAll(report.lines());
    unsummed.forEach(part -> text.add(part.summary()));

    Map<String, Object> json = report.gradescope(text);
    if (!hasGrade) {
      // The tests are removed too, because Gradescope adds up their points if there is no score.
      json.keySet().removeAll(List.of("score", "tests"));
    }
    Path unfinished = results.resolveSibling(results.getFileName() + ".tmp");
    Files.writeString(unfinished, Json.readable(json) + "\n");
    Files.move(unfinished, results, StandardCopyOption.ATOMIC_MOVE);
  }
}
