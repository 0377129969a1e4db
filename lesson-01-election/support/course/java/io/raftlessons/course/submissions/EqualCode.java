package io.raftlessons.course.submissions;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.exercise.StudentPart;
import io.raftlessons.course.grading.SeparateExercise;
import io.raftlessons.course.submissions.MethodTokens.Method;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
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

  /** The methods of the reference, as sequences of tokens. */
  private final Set<String> reference;

  /** The methods from which any student may start, as sequences of tokens. They do not count. */
  private final Set<String> given;

  /** The methods in each piece of work of each student, as sequences of tokens. */
  private final Map<String, List<Set<String>>> students = new TreeMap<>();

  public EqualCode(Lesson lesson) throws IOException {
    List<String> solutions = new ArrayList<>();
    for (StudentPart part : StudentPart.of(lesson)) {
      solutions.add(TextFile.readString(part.reference()));
    }
    List<String> starters = new ArrayList<>();
    for (SeparateExercise exercise : SeparateExercise.of(lesson)) {
      solutions.addAll(exercise.referenceCode());
      starters.addAll(exercise.givenCode(lesson));
    }
    reference = written(solutions);
    given = written(starters);
  }

  /**
   * Adds a submission.
   *
   * @param pieces the texts of the files in each piece of work. Each piece is compared alone, so
   *     that the student's own work in one piece does not hide a copy in another
   */
  void add(String student, Collection<List<String>> pieces) throws IOException {
    List<Set<String>> methods = new ArrayList<>();
    for (List<String> files : pieces) {
      Set<String> own = written(files);
      own.removeAll(given);
      methods.add(own);
    }
    students.put(student, methods);
  }

  /**
   * Returns the names of the students whose submissions also contain a piece of this student's
   * work, or "" if there are none. A piece that the reference contains adds only "the reference",
   * because all copies of the reference are equal to each other.
   */
  String of(String student) {
    Set<String> names = new LinkedHashSet<>();
    for (Set<String> own : students.getOrDefault(student, List.of())) {
      if (own.size() >= MIN_METHODS) {
        names.addAll(isIn(reference, own) ? List.of(REFERENCE) : othersWith(own, student));
      }
    }
    return String.join("; ", names);
  }

  private List<String> othersWith(Set<String> own, String student) {
    return students.entrySet().stream()
        .filter(other -> !other.getKey().equals(student))
        .filter(other -> other.getValue().stream().anyMatch(piece -> isIn(piece, own)))
        .map(Map.Entry::getKey)
        .toList();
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
