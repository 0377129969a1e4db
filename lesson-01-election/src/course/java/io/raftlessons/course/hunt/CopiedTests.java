package io.raftlessons.course.hunt;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.hunt.TestSteps.Test;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds the tests of a student that copy or call a public test. Class files are compared, because
 * the grader for Gradescope has no sources of tests.
 */
final class CopiedTests {
  /** The number of consecutive {@link TestSteps steps} that are compared as one piece. */
  private static final int PIECE = 4;

  /**
   * The share of the shorter test's pieces that a copy and its original have in common, in percent.
   */
  private static final int COPIED_PERCENT = 80;

  /**
   * A test with fewer pieces can be part of a longer test by chance. Only a test with the same
   * steps is a copy of such a test.
   */
  private static final int MIN_PIECES = 15;

  private CopiedTests() {}

  /**
   * Finds the student's tests that copy a test of the course, and returns the original of each.
   *
   * @param classes the class files of the student's tests, by the names of the classes
   */
  static Map<String, String> in(Lesson lesson, Map<String, byte[]> classes) throws IOException {
    TestSteps steps = publicTests(lesson);
    Map<String, Test> originals = steps.byName();
    classes.values().forEach(steps::add);
    Map<String, Test> students = steps.byName();
    students.keySet().removeAll(originals.keySet());
    Map<String, Set<List<String>>> pieces = new TreeMap<>();
    originals.forEach((name, original) -> pieces.put(name, pieces(original)));
    Map<String, String> copies = new TreeMap<>();
    students.forEach(
        (test, own) -> {
          Set<List<String>> ownPieces = pieces(own);
          Stream<String> called = own.called().stream().filter(originals::containsKey);
          Stream<String> equal =
              originals.entrySet().stream()
                  .filter(original -> original.getValue().equals(own))
                  .map(Map.Entry::getKey);
          Stream<String> similar =
              pieces.entrySet().stream()
                  .filter(original -> overlap(ownPieces, original.getValue()))
                  .map(Map.Entry::getKey);
          Stream.concat(called, Stream.concat(equal, similar))
              .findFirst()
              .ifPresent(original -> copies.put(test, original));
        });
    return copies;
  }

  /** Reads the tests of a lesson and of the lessons before it. */
  private static TestSteps publicTests(Lesson lesson) throws IOException {
    TestSteps steps = new TestSteps();
    for (Lesson each : Lesson.all()) {
      Path classes = each.directory().resolve("target/test-classes");
      if (each.number().compareTo(lesson.number()) <= 0 && Files.isDirectory(classes)) {
        try (Stream<Path> files = Files.walk(classes)) {
          for (Path file : files.filter(CopiedTests::isPublicTest).toList()) {
            steps.add(Files.readAllBytes(file));
          }
        }
      }
    }
    return steps;
  }

  /** An editor may have compiled the student's own tests into the same directory. */
  private static boolean isPublicTest(Path file) {
    return String.valueOf(file.getFileName()).matches("(?!My)\\w+(Test|Suite)(\\$.*)?\\.class");
  }

  /** Compares with the shorter test, because a copy may have added or removed statements. */
  private static boolean overlap(Set<List<String>> own, Set<List<String>> original) {
    long shorter = Math.min(own.size(), original.size());
    return shorter >= MIN_PIECES
        && 100 * own.stream().filter(original::contains).count() >= COPIED_PERCENT * shorter;
  }

  private static Set<List<String>> pieces(Test test) {
    List<String> steps = test.steps();
    Set<List<String>> pieces = new HashSet<>();
    for (int i = 0; i + PIECE <= steps.size(); i++) {
      pieces.add(steps.subList(i, i + PIECE));
    }
    return pieces;
  }
}
