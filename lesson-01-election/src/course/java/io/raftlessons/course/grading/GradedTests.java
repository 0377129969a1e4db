package io.raftlessons.course.grading;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.Points;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.UsageException;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/** Finds the tests that are worth points. */
public final class GradedTests {
  /**
   * The names of test classes. Those of the packages {@code browser} and {@code site} cannot be
   * loaded without the libraries of the Maven profiles of these names.
   */
  private static final Pattern TESTS =
      Pattern.compile("io\\.raftlessons\\.(?!browser\\.|site\\.).*Test(\\$.*)?");

  private GradedTests() {}

  /**
   * Returns the graded tests of a lesson, sorted by class, and then as in the source file. A file
   * has the ordinary case of a rule before its corner cases, so the first failure says best what is
   * wrong. The tests of the lesson must be compiled. Tests that the lesson inherits from an earlier
   * lesson are not graded again.
   */
  public static List<GradedTest> of(Lesson lesson) {
    List<GradedTest> tests = new ArrayList<>();
    for (Class<?> type :
        ReflectionSupport.findAllClassesInClasspathRoot(
            testClasses(lesson).toUri(),
            type -> !Modifier.isAbstract(type.getModifiers()),
            TESTS.asMatchPredicate())) {
      for (GradedTest test : in(type)) {
        if (test.lesson().equals(lesson.number())) {
          tests.add(test);
        }
      }
    }
    Map<String, String> sources = new HashMap<>();
    tests.sort(
        Comparator.comparing(GradedTests::className)
            .thenComparingInt(
                test ->
                    sources
                        .computeIfAbsent(className(test), name -> source(lesson, name))
                        .indexOf("void " + test.id().substring(test.id().indexOf('#') + 1) + "("))
            .thenComparing(GradedTest::id));
    return tests;
  }

  /** Returns the lesson's compiled tests. Eclipse and VS Code have a directory of their own. */
  private static Path testClasses(Lesson lesson) {
    Path target = lesson.directory().resolve("target");
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .map(entry -> new File(entry).toPath())
        .filter(entry -> entry.startsWith(target) && entry.endsWith("test-classes"))
        .findFirst()
        .orElse(target.resolve("test-classes"));
  }

  private static String className(GradedTest test) {
    return test.id().substring(0, test.id().indexOf('#'));
  }

  /** Returns the source of a test class, or "" if the lesson has only its class file. */
  private static String source(Lesson lesson, String className) {
    String path = "io/raftlessons/" + className.replace('.', '/') + ".java";
    try {
      for (Path root : lesson.sourceRoots()) {
        if (Files.isRegularFile(root.resolve(path))) {
          return TextFile.readString(root.resolve(path));
        }
      }
      return "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the tests that a command line names.
   *
   * @param names names separated by commas, each of the form {@code Class}, {@code method} or
   *     {@code Class#method}. {@code *} stands for any letters, and the name of a class also
   *     selects the tests in its nested classes
   * @throws UsageException if a name matches no test
   */
  static List<GradedTest> named(List<GradedTest> tests, String names) {
    Set<GradedTest> named = new LinkedHashSet<>();
    for (String name : names.split(",")) {
      Pattern pattern = Pattern.compile("\\Q" + name.strip().replace("*", "\\E.*\\Q") + "\\E");
      List<GradedTest> found =
          tests.stream()
              .filter(test -> names(test).stream().anyMatch(n -> pattern.matcher(n).matches()))
              .toList();
      if (found.isEmpty()) {
        Set<String> known = new TreeSet<>();
        tests.forEach(test -> known.addAll(names(test).subList(0, 3)));
        throw UsageException.unknown(
            "graded test",
            name.strip(),
            known,
            "./lab test NAME runs any other test, and ./lab help lists the commands");
      }
      named.addAll(found);
    }
    return List.copyOf(named);
  }

  private static List<String> names(GradedTest test) {
    String method = test.id().substring(test.id().indexOf('#') + 1);
    String type = test.id().replaceFirst("#.*", "").replaceFirst(".*\\.", "");
    String nested = test.selector().replaceFirst("#.*", "");
    return List.of(type + "#" + method, method, type, test.selector(), nested, test.id());
  }

  /**
   * Returns the graded tests of a class, including inherited ones, but without those in nested
   * classes.
   */
  static List<GradedTest> in(Class<?> type) {
    List<GradedTest> tests = new ArrayList<>();
    for (Method method :
        ReflectionSupport.findMethods(
            type,
            candidate -> AnnotationSupport.isAnnotated(candidate, Points.class),
            HierarchyTraversalMode.TOP_DOWN)) {
      GradedTest.of(type, method).ifPresent(tests::add);
    }
    return tests;
  }
}
