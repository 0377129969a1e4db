package io.raftlessons.course.submissions;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.exercise.StudentPart;
import io.raftlessons.course.grading.SeparateExercise;
import io.raftlessons.course.steps.ChapterStep;
import io.raftlessons.course.steps.SkipComment;
import io.raftlessons.course.submissions.MethodTokens.Method;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds submissions that have the same methods as another submission or as the reference. Small
 * methods do not count.
 *
 * <p>Students who follow the hints write some methods in the same way, but not all of them.
 */
public final class EqualCode {
  /** Smaller methods are not compared, in nodes of the syntax tree. */
  private static final int MIN_SIZE = 25;

  /**
   * Submissions with fewer methods than this are not compared, because a few equal methods can be a
   * coincidence.
   */
  private static final int MIN_METHODS = 5;

  /** Number of methods in which a copy may differ from its original. */
  private static final int MAX_DIFFERENT = 1;

  private static final String REFERENCE = "the reference";

  /**
   * A piece of a student's work.
   *
   * @param methods the methods that are compared, as sequences of tokens
   * @param skipped the label of the step that the comment of {@code ./lab raft skip} names
   */
  private record Piece(Set<String> methods, Optional<String> skipped) {}

  private final Lesson lesson;

  /** The methods of our finished solutions, as sequences of tokens. */
  private final Set<String> finished;

  /** The methods of our solutions after each step of this lesson, in reading order. */
  private final Map<ChapterStep, Set<String>> afterSteps = new LinkedHashMap<>();

  /** All methods in {@link #finished} and in {@link #afterSteps}. */
  private final Set<String> reference = new TreeSet<>();

  /** The methods from which any student may start, as sequences of tokens. They do not count. */
  private final Set<String> given;

  /** The pieces of work of each student. */
  private final Map<String, List<Piece>> students = new TreeMap<>();

  private final List<String> warnings = new ArrayList<>();

  public EqualCode(Lesson lesson) throws IOException {
    this.lesson = lesson;
    List<String> solutions = new ArrayList<>();
    for (StudentPart part : StudentPart.of(lesson)) {
      solutions.add(TextFile.readString(part.reference()));
    }
    List<String> starters = new ArrayList<>();
    for (SeparateExercise exercise : SeparateExercise.of(lesson)) {
      solutions.addAll(exercise.referenceCode());
      starters.addAll(exercise.givenCode(lesson));
    }
    finished = written(solutions);
    given = written(starters);
    for (SeparateExercise exercise : SeparateExercise.of(lesson)) {
      readSteps(exercise);
    }
    reference.addAll(finished);
    afterSteps.values().forEach(reference::addAll);
  }

  private void readSteps(SeparateExercise exercise) {
    try {
      for (Map.Entry<ChapterStep, List<String>> step : exercise.codeAfterSteps().entrySet()) {
        if (step.getKey().chapter().lesson() < Integer.parseInt(lesson.number())) {
          given.addAll(written(step.getValue()));
        } else {
          afterSteps.put(step.getKey(), written(step.getValue()));
        }
      }
    } catch (IOException | RuntimeException e) {
      // The points do not depend on the steps, so an instructor's edit must not stop the grading.
      warnings.add(
          "The column equal_code may take students who skipped the same step for copies of each other. To avoid that, restore our solutions and src/hints: "
              + e);
    }
  }

  /** Returns a line for the instructor for each reason why the comparison is incomplete. */
  List<String> warnings() {
    return warnings;
  }

  /**
   * Adds a submission.
   *
   * @param pieces the texts of the files in each piece of work. Each piece is compared alone, so
   *     that the student's own work in one piece does not hide a copy in another
   */
  void add(String student, Collection<List<String>> pieces) throws IOException {
    List<Piece> work = new ArrayList<>();
    for (List<String> files : pieces) {
      Set<String> own = written(files);
      own.removeAll(given);
      work.add(
          new Piece(own, SkipComment.gradedLabelIn(String.join("\n", files), lesson.number())));
    }
    students.put(student, work);
  }

  /**
   * Returns the names of the students whose submissions also contain a piece of this student's
   * work, or "" if there are none. A piece that the reference contains adds only "the reference",
   * because all copies of the reference are equal to each other. A skipped step is named even if
   * the student has continued with code of their own.
   */
  String of(String student) {
    Set<String> names = new LinkedHashSet<>();
    for (Piece piece : students.getOrDefault(student, List.of())) {
      Set<String> own = piece.methods();
      boolean isCompared = own.size() >= MIN_METHODS;
      if (piece.skipped().isPresent()) {
        names.add(REFERENCE + " (skipped step " + piece.skipped().get() + ")");
      } else if (isCompared && isIn(reference, own)) {
        names.add(nameOfReference(own));
      }
      if (isCompared) {
        names.addAll(othersWith(own, student));
      }
    }
    return String.join("; ", names);
  }

  /** Names the first step that has all the methods, unless our finished solutions have them too. */
  private String nameOfReference(Set<String> own) {
    if (!finished.containsAll(own)) {
      for (Map.Entry<ChapterStep, Set<String>> step : afterSteps.entrySet()) {
        if (step.getValue().containsAll(own)) {
          return REFERENCE + " (as after step " + step.getKey().label() + ")";
        }
      }
    }
    return REFERENCE;
  }

  private List<String> othersWith(Set<String> own, String student) {
    return students.entrySet().stream()
        .filter(other -> !other.getKey().equals(student))
        .filter(other -> other.getValue().stream().anyMatch(piece -> isCopy(own, piece.methods())))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns whether other methods contain these, and the reference does not explain that. */
  private boolean isCopy(Set<String> own, Set<String> others) {
    if (!isIn(others, own)) {
      return false;
    }
    Set<String> shared = new TreeSet<>(own);
    shared.retainAll(others);
    return !isIn(reference, shared);
  }

  private static boolean isIn(Set<String> others, Set<String> own) {
    return own.stream().filter(method -> !others.contains(method)).count() <= MAX_DIFFERENT;
  }

  private Set<String> written(Collection<String> files) throws IOException {
    Set<String> written = new TreeSet<>();
    for (String file : files) {
      for (Method method : MethodTokens.of(file)) {
        if (method.size() >= MIN_SIZE) {
          written.add(method.sequence());
        }
      }
    }
    return written;
  }
}
