package io.raftlessons.course.hunt;

import io.raftlessons.course.Bug;
import io.raftlessons.course.DoesNotCompileException;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.bugs.ZooJvm;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.compiler.MutantLoader;
import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.exercise.OwnRaftFiles;
import io.raftlessons.course.exercise.StudentPart;
import io.raftlessons.course.grading.AllowedInSubmissions;
import io.raftlessons.course.testrun.Outcome;
import io.raftlessons.course.testrun.Outcome.Colour;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Runs a student's tests against every bug of a lesson. The tests are in files named {@code
 * My...Test.java} beside the student's classes. A test counts only if it passes in every run on the
 * reference. A test that fails on the reference would also fail on every bug, and would detect none
 * of them. A test that repeats a public test does not count either.
 */
public final class Hunt {
  static final int BONUS = 20;

  /**
   * How often the tests run on the reference before they run on the bugs, and again afterwards.
   * Repeated runs reveal tests that fail at random.
   */
  private static final int REFERENCE_RUNS = 3;

  private static final String FAILS = " fails on the reference: ";
  private static final String FILES = "My\\w*Test\\.java";

  /**
   * The result of a hunt.
   *
   * @param counted the tests that pass on the reference
   * @param detected the bugs on which one of these tests fails
   * @param missed the bugs on which none of these tests fails
   * @param problems the files and tests that do not count, with the reason
   */
  public record Result(
      Set<String> counted, List<Bug> detected, List<Bug> missed, List<String> problems) {
    /**
     * Returns the bonus points for the share of detected bugs. The points are rounded up, so that
     * the first detected bug is worth a point.
     */
    public int points() {
      int all = detected.size() + missed.size();
      return all == 0 ? 0 : (BONUS * detected.size() + all - 1) / all;
    }

    /** Returns whether one of the student's tests has failed on the reference. */
    public boolean hasFailedTest() {
      return problems.stream().anyMatch(problem -> problem.contains(FAILS));
    }

    public List<String> lines() {
      List<String> lines = new ArrayList<>();
      lines.add(
          String.format(
              Locale.ROOT,
              "Hunt: %d of %d bugs detected by %d tests: %d/%d bonus points",
              detected.size(),
              detected.size() + missed.size(),
              counted.size(),
              points(),
              BONUS));
      problems.forEach(problem -> lines.add("  does not count: " + problem));
      if (!detected.isEmpty()) {
        lines.add("  detected: " + String.join(" ", detected.stream().map(Bug::id).toList()));
      }
      missed.stream()
          .limit(8)
          .forEach(bug -> lines.add("  not detected: " + bug.id() + " " + bug.title()));
      if (missed.size() > 8) {
        lines.add("  ... and " + (missed.size() - 8) + " more");
      }
      return lines;
    }
  }

  private final Lesson lesson;
  private final ZooJvm jvm;

  public Hunt(Lesson lesson, ZooJvm jvm) {
    this.lesson = lesson;
    this.jvm = jvm;
  }

  /** Returns the files with the student's tests below a source root. */
  public static List<Path> tests(Path exercises) throws IOException {
    if (!Files.isDirectory(exercises)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(exercises)) {
      return files
          .filter(file -> String.valueOf(file.getFileName()).matches(FILES))
          .filter(
              file ->
                  Stream.of(OwnClass.values())
                      .noneMatch(
                          own ->
                              file.resolveSibling("")
                                  .endsWith(own.packageName().replace('.', '/'))))
          .sorted()
          .toList();
    }
  }

  /**
   * Runs the student's tests.
   *
   * @param exercises the source root that contains the files
   * @param files the files with the tests
   * @param total the time limit for the whole hunt. Bugs that are not tried within this time count
   *     as missed
   */
  public Result run(Path exercises, List<Path> files, Duration total)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + total.toNanos();
    List<String> problems = new ArrayList<>();
    List<Bug> bugs = lesson.bugs();
    Map<String, byte[]> classes = compile(exercises, files, problems);
    Set<String> own = methods(classes, problems);
    CopiedTests.in(lesson, classes)
        .forEach(
            (copy, original) -> {
              if (own.remove(copy)) {
                problems.add(
                    copy + " repeats the public test " + original + ". Test a case of your own");
              }
            });
    long start = System.nanoTime();
    Set<String> counted = greenOnTheReference(classes, own, problems, deadline);
    long now = System.nanoTime();
    // The runs on the reference are repeated after the bugs, and no test counts without them.
    // The tenth is for the compiler, which may still work on a bug when the time for bugs ends.
    long reserve = 2 * (now - start) + total.toNanos() / 10;
    long bugsDeadline = deadline - Math.min(reserve, (deadline - now) / 2);
    List<Bug> detected = new ArrayList<>();
    try (MutantCompiler compiler = new MutantCompiler()) {
      for (Bug bug : bugs) {
        if (counted.isEmpty()) {
          break;
        }
        Map<String, byte[]> mutant = new TreeMap<>(compiler.compile(lesson, bug));
        mutant.putAll(classes);
        if (isRed(mutant, counted, bugsDeadline)) {
          detected.add(bug);
        } else if (System.nanoTime() >= bugsDeadline) {
          problems.add(
              "the bugs from " + bug.id() + " on, because the hunt exceeded its time limit");
          break;
        }
      }
    }
    Set<String> still = greenOnTheReference(classes, counted, problems, deadline);
    if (!still.equals(counted)) {
      detected.clear(); // a test that fails at random may have detected these bugs by chance
    }
    List<Bug> missed = new ArrayList<>(bugs);
    missed.removeAll(detected);
    return new Result(still, detected, missed, problems);
  }

  private boolean isRed(Map<String, byte[]> classes, Set<String> tests, long deadline)
      throws IOException, InterruptedException {
    for (String test : tests) {
      if (jvm.run(classes, List.of(test), deadline).stream()
          .anyMatch(outcome -> outcome.colour() == Colour.RED)) {
        return true;
      }
    }
    return false;
  }

  private Map<String, byte[]> compile(Path exercises, List<Path> files, List<String> problems)
      throws IOException {
    Map<String, byte[]> classes = new TreeMap<>();
    try (MutantCompiler compiler = new MutantCompiler()) {
      for (Path file : files) {
        String name = exercises.relativize(file).toString().replace('\\', '/');
        try {
          Map<String, byte[]> compiled =
              compiler.compile(
                  Map.of(name, TextFile.readString(file)), DoesNotCompileException::new);
          refused(compiled)
              .ifPresentOrElse(
                  what -> problems.add(name + " uses " + what + ", which is not allowed"),
                  () -> classes.putAll(compiled));
        } catch (DoesNotCompileException e) {
          problems.add(name + whyNotCompiled(String.valueOf(e.getMessage())));
        }
      }
    }
    return classes;
  }

  /** The hunt compiles a test without the student's classes, so a correct test may not compile. */
  private String whyNotCompiled(String errors) throws IOException {
    List<String> studentsClasses = new ArrayList<>(OwnRaftFiles.MAIN_CLASSES);
    StudentPart.of(lesson).forEach(part -> studentsClasses.add(part.name()));
    return Stream.of(errors.split("\\W+"))
        .filter(studentsClasses::contains)
        .findFirst()
        .map(
            type ->
                " tests your "
                    + type
                    + ", but the known bugs are in our server. Use the fixtures of this lesson's tests")
        .orElse(" does not compile: " + errors);
  }

  private static Optional<String> refused(Map<String, byte[]> classes) {
    for (Map.Entry<String, byte[]> type : classes.entrySet()) {
      if (!type.getKey().matches("io\\.raftlessons(\\.[a-z]\\w*)+\\.My\\w*Test(\\$.*)?")) {
        return Optional.of("the class name " + type.getKey());
      }
      Optional<String> refused =
          AllowedInSubmissions.TESTS.refused(type.getValue(), classes.keySet());
      if (refused.isPresent()) {
        return refused;
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the names of the test methods that the student has written, in the format that bugs
   * use. This method does not run any code of the classes.
   *
   * @param problems receives a line for each class that inherits public tests
   */
  private static Set<String> methods(Map<String, byte[]> classes, List<String> problems) {
    ClassLoader loader = new MutantLoader(classes, Hunt.class.getClassLoader());
    Set<String> tests = new TreeSet<>();
    for (String name : classes.keySet()) {
      try {
        String outer = name.replace("io.raftlessons.", "").replaceAll("\\$.*", "");
        boolean inherits = false;
        for (Method method :
            ReflectionSupport.findMethods(
                Class.forName(name, false, loader),
                candidate -> AnnotationSupport.isAnnotated(candidate, Testable.class),
                HierarchyTraversalMode.TOP_DOWN)) {
          if (classes.containsKey(method.getDeclaringClass().getName())) {
            tests.add(outer + "#" + method.getName());
          } else {
            inherits = true;
          }
        }
        if (inherits) {
          problems.add("the public tests that " + outer + " inherits");
        }
      } catch (ClassNotFoundException e) {
        throw new IllegalStateException(e);
      }
    }
    return tests;
  }

  private Set<String> greenOnTheReference(
      Map<String, byte[]> classes, Set<String> tests, List<String> problems, long deadline)
      throws IOException, InterruptedException {
    Set<String> green = new TreeSet<>(tests);
    for (int run = 0; run < REFERENCE_RUNS; run++) {
      List<String> tried = List.copyOf(green);
      List<Outcome> outcomes = jvm.run(classes, tried, deadline);
      for (String test : tried.subList(outcomes.size(), tried.size())) {
        green.remove(test);
        problems.add(test + " did not end on the reference within the time limit of the hunt");
      }
      for (Outcome outcome : outcomes) {
        if (outcome.colour() != Colour.GREEN) {
          green.remove(outcome.test());
          problems.add(outcome.test() + FAILS + outcome.why());
        }
      }
    }
    return green;
  }
}
