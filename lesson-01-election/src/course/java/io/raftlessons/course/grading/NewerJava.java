package io.raftlessons.course.grading;

import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.exercise.SourceFile;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import javax.tools.Diagnostic;
import javax.tools.JavaFileObject;

/** Finds the lines that compile with the student's JDK, but not with an older one. */
final class NewerJava {
  /** What to write instead, for the errors of javac that contain a pattern. */
  private record Advice(String pattern, String change) {}

  private static final List<Advice> ADVICE =
      List.of(
          new Advice("method getFirst\\(", "Replace getFirst() by get(0)"),
          new Advice("method getLast\\(", "Replace list.getLast() by list.get(list.size() - 1)"),
          new Advice("method removeFirst\\(", "Replace removeFirst() by remove(0)"),
          new Advice(
              "method removeLast\\(", "Replace list.removeLast() by list.remove(list.size() - 1)"),
          new Advice("method addFirst\\(", "Replace addFirst(x) by add(0, x)"),
          new Advice("method addLast\\(", "Replace addLast(x) by add(x)"),
          new Advice("method reversed\\(", "Replace reversed() by Collections.reverse on a copy"),
          new Advice("method clamp\\(", "Replace Math.clamp by Math.min and Math.max"),
          new Advice("(variable|class) IO\\b", "Replace IO by System.out"),
          new Advice("patterns in switch", "Replace the switch by if and instanceof"),
          new Advice("deconstruction patterns", "Name the whole record, and call its accessors"),
          new Advice("unnamed variables|'_'", "Replace _ by a name"));

  /** The compiler opens every jar that it sees, so it first gets only the usual ones. */
  private static final Pattern USUAL_LIBRARIES =
      Pattern.compile("classes|lesson-0|protobuf-java|jspecify|slf4j-api");

  private NewerJava() {}

  /**
   * Returns a warning for each line that needs a newer Java than a release.
   *
   * @param files files that this JDK compiles without an error
   */
  static List<String> in(List<SourceFile> files, int release) throws IOException {
    if (files.isEmpty() || Runtime.version().feature() <= release) {
      return List.of();
    }
    Map<String, String> texts = new TreeMap<>();
    files.forEach(file -> texts.put(file.pathInSources(), file.text()));
    List<Diagnostic<? extends JavaFileObject>> errors =
        errors(texts, release, USUAL_LIBRARIES.asPredicate());
    if (errors.stream().anyMatch(error -> error.getCode().equals("compiler.err.doesnt.exist"))) {
      errors = errors(texts, release, library -> true);
    }
    return errors.stream()
        .filter(error -> error.getSource() != null)
        .map(error -> warning(error, release))
        .distinct()
        .toList();
  }

  private static List<Diagnostic<? extends JavaFileObject>> errors(
      Map<String, String> texts, int release, Predicate<String> libraries) throws IOException {
    try (MutantCompiler compiler = new MutantCompiler(libraries)) {
      return compiler.errorsIn(release, texts);
    }
  }

  private static String warning(Diagnostic<? extends JavaFileObject> error, int release) {
    String message = error.getMessage(Locale.ROOT);
    String change =
        ADVICE.stream()
            .filter(advice -> Pattern.compile(advice.pattern()).matcher(message).find())
            .map(Advice::change)
            .findFirst()
            .orElse("Write the line without " + missingFeature(message));
    return String.format(
        Locale.ROOT,
        "warning: %s:%d needs a newer JDK, so a grader with Java %d gives 0 points. %s.",
        error.getSource().getName().replaceFirst(".*/", ""),
        error.getLineNumber(),
        release,
        change);
  }

  /** Returns the symbol or the feature that a message of javac names, or else its first line. */
  private static String missingFeature(String message) {
    String firstLine = message.lines().findFirst().orElse("");
    if (message.contains("symbol:")) {
      return message.replaceFirst("(?s).*symbol:\\s*([^\\r\\n]*).*", "the $1");
    }
    return firstLine.contains(" not supported in ")
        ? firstLine.replaceFirst(" (is|are) not supported in .*", "")
        : "the cause of the error \"" + firstLine + "\"";
  }
}
